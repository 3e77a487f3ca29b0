package ociimages

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// spec is a desired OciImages spec that can run (chapter G 3.1): the schema allows more.
type spec struct {
	// Path is source.path, Revision the commit of the source, InputHash "sha256:" and 64 digits.
	Path, Revision, InputHash string
	// Dockerfile is relative to the root of the source, which is the build context too.
	Dockerfile string
	Platform   string
	// Tag is made of the input hash, and so is Local: the image's name in local clusters and in the engine. Where the image is made from
	// more than the input hash covers, both name that too, and HashTag is the tag without it.
	Tag, HashTag, Local string
	// Registries and Locals are the targets, each in document order.
	Registries []registryTarget
	Locals     []localTarget
	// ECR tells that the credentials of all registries come from AWS.
	ECR bool
}

// A registryTarget is a registry that gets the image.
type registryTarget struct {
	Name       string
	Repository registry.Repository
}

// A localTarget is a cluster on this machine that gets the image.
type localTarget struct {
	Name string
	// Type is kind or minikube.
	Type string
	// Cluster is the kind cluster or the minikube profile.
	Cluster string
}

func (t localTarget) String() string {
	if t.Type == "minikube" {
		return "minikube profile " + t.Cluster
	}
	return "kind cluster " + t.Cluster
}

var digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// parseSpec reads the desired spec of a Unit. Its errors are *driver.Error with the pointer of the faulty field.
func parseSpec(u driver.Unit) (spec, error) {
	source, build, publish := u.Spec.Get("source"), u.Spec.Get("build"), u.Spec.Get("publish")
	hash := source.Get("inputHash").Str()
	s := spec{Path: source.Get("path").Str(), Revision: source.Get("revision").Str(), InputHash: hash}
	switch {
	case source.IsNull():
		return s, invalid("/source", "is missing", "give the Unit a source.path")
	case !digestPattern.MatchString(hash):
		return s, invalid("/source/inputHash", fmt.Sprintf("%q is not a sha256 digest", hash), "apply the Unit again")
	case build.IsNull():
		return s, invalid("/build", "is missing", "add build with dockerfile and platform")
	case publish.IsNull():
		return s, invalid("/publish", "is missing", "add publish with targets")
	}
	hex := strings.TrimPrefix(hash, "sha256:")
	s.Tag, s.Local = "input-"+hex, u.Name+":"+hex
	if err := s.parseBuild(build); err != nil {
		return s, err
	}
	return s, s.parsePublish(publish)
}

// shortContent is how many digits of what lies beside the source are in a tag.
const shortContent = 16

// specOf is parseSpec with the names that the image has by its content.
func specOf(ctx context.Context, u driver.Unit) (spec, error) {
	s, err := parseSpec(u)
	s.HashTag = s.Tag
	if err != nil || u.ExternalInputs == nil {
		return s, err
	}
	beside, err := u.ExternalInputs(ctx)
	if err != nil {
		return s, &driver.Error{Op: "read what the image is made from", Detail: err.Error(), Err: err}
	}
	if beside != "" {
		s.Tag += "-" + beside[:shortContent]
		s.Local += "-" + beside[:shortContent]
	}
	return s, nil
}

// check validates the parts of a spec that are present.
func check(authored *document.Node) error {
	s := spec{}
	if build := authored.Get("build"); !build.IsNull() {
		if err := s.parseBuild(build); err != nil {
			return err
		}
	}
	if publish := authored.Get("publish"); !publish.IsNull() {
		return s.parsePublish(publish)
	}
	return nil
}

func (s *spec) parseBuild(build *document.Node) error {
	s.Dockerfile, s.Platform = build.Get("dockerfile").Str(), build.Get("platform").Str()
	switch {
	case !filepath.IsLocal(s.Dockerfile):
		return invalid("/build/dockerfile", fmt.Sprintf("%q does not lead into the source", s.Dockerfile),
			"give the path of the Dockerfile, relative to the root of the repository")
	case s.Platform == "":
		return invalid("/build/platform", "is empty", "name the platform of the image, for example linux/amd64")
	}
	for platform := range strings.SplitSeq(s.Platform, ",") {
		if !platformPattern.MatchString(platform) {
			return invalid("/build/platform", fmt.Sprintf("%q is not a platform", platform),
				"write OS/ARCHITECTURE, for example linux/amd64; several, separated by commas, need docker buildx")
		}
	}
	return nil
}

// platformPattern is what the builders take: an operating system, an architecture, or both with a variant.
var platformPattern = regexp.MustCompile(`^[a-zA-Z0-9_.-]+(\([a-zA-Z0-9_.-]+\))?(/[a-zA-Z0-9_.-]+){0,2}$`)

func (s *spec) parsePublish(publish *document.Node) error {
	s.ECR = publish.Path("credentialProvider", "type").Str() == "aws-ecr"
	if err := s.parseTargets(publish.Get("targets")); err != nil {
		return err
	}
	if strings.Contains(s.Platform, ",") && len(s.Locals) > 0 {
		return invalid("/build/platform", fmt.Sprintf("%s are several platforms, but the %s takes an image for one", s.Platform, s.Locals[0]),
			"name one platform, or publish to local clusters with another Unit")
	}
	return nil
}

func (s *spec) parseTargets(targets *document.Node) error {
	if targets.IsNull() || len(targets.Fields()) == 0 {
		return invalid("/publish/targets", "is empty", "add a target, for example {type: registry, repository: ghcr.io/OWNER/IMAGE}")
	}
	for _, f := range targets.Fields() {
		at := "/publish/targets/" + document.PointerToken(f.Key)
		if f.Key == "" {
			return invalid(at, "has no name", "name the target")
		}
		switch kind := f.Value.Get("type").Str(); kind {
		case "registry":
			r, err := registry.ParseRepository(f.Value.Get("repository").Str())
			if err != nil {
				return invalid(at+"/repository", err.Error(), "write REGISTRY/PATH in lower case, without tag or digest")
			}
			if _, ok := registry.ECRRegion(r.Host); s.ECR && !ok {
				return invalid(at+"/repository",
					fmt.Sprintf("%s is not an ECR registry, but the credential provider aws-ecr serves all registries of the Unit", r.Host),
					"use ACCOUNT.dkr.ecr.REGION.amazonaws.com, or publish to other registries with another Unit")
			}
			s.Registries = append(s.Registries, registryTarget{f.Key, r})
		case "kind", "minikube":
			field := map[string]string{"kind": "cluster", "minikube": "profile"}[kind]
			name := f.Value.Get(field).Str()
			if name == "" || strings.HasPrefix(name, "-") {
				return invalid(at+"/"+field, fmt.Sprintf("%q is no name", name), "name the "+field)
			}
			s.Locals = append(s.Locals, localTarget{f.Key, kind, name})
		default:
			return invalid(at+"/type", fmt.Sprintf("%q is not a type of target", kind), "use registry, kind or minikube")
		}
	}
	if s.ECR && len(s.Registries) == 0 {
		return invalid("/publish/credentialProvider", "has no registry to log in to", "remove it, or add a registry target")
	}
	return nil
}

// invalid is a fault of the Unit's own document.
func invalid(pointer, detail, fix string) error {
	return &driver.Error{Op: "spec" + pointer, Detail: detail, Pointer: pointer, Fix: fix}
}
