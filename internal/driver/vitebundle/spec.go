package vitebundle

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// nodeMajor is the version of Node.js that the kind has (chapter G 3.2).
const nodeMajor = "24"

// A spec is a desired spec that can be worked on.
type spec struct {
	// Path is the directory of package.json in the source.
	Path string
	// Tag is made of the input hash.
	Tag        string
	Origin     bundle.Origin
	Repository registry.Repository
	// ECR tells that the credentials come from AWS.
	ECR bool
}

var digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// parseSpec reads the desired spec of a Unit. Its errors are *driver.Error with the pointer of the faulty field.
func parseSpec(ctx context.Context, u driver.Unit) (spec, error) {
	source, build, publish := u.Spec.Get("source"), u.Spec.Get("build"), u.Spec.Get("publish")
	s := spec{
		Path:   source.Get("path").Str(),
		Origin: bundle.Origin{Revision: source.Get("revision").Str(), InputHash: source.Get("inputHash").Str()},
	}
	switch {
	case source.IsNull():
		return s, invalid("/source", "is missing", "give the Unit a source.path")
	case !digestPattern.MatchString(s.Origin.InputHash):
		return s, invalid("/source/inputHash", fmt.Sprintf("%q is not a sha256 digest", s.Origin.InputHash), "apply the Unit again")
	case !filepath.IsLocal(s.Path):
		return s, invalid("/source/path", fmt.Sprintf("%q does not lead into the source", s.Path),
			"give the directory of package.json, relative to the root of the repository")
	case build.IsNull():
		return s, invalid("/build", "is missing", `add build with nodeVersion: "24"`)
	case publish.IsNull():
		return s, invalid("/publish", "is missing", "add publish with a repository")
	}
	s.Tag = "input-" + strings.TrimPrefix(s.Origin.InputHash, "sha256:")
	if u.ExternalInputs != nil { // content that the input hash does not cover needs a tag of its own
		external, err := u.ExternalInputs(ctx)
		if err != nil {
			return s, &driver.Error{Op: "read the inputs of the bundle", Err: err}
		}
		if external != "" {
			s.Tag += "-" + external[:16]
		}
	}
	if err := checkBuild(build); err != nil {
		return s, err
	}
	return s, s.parsePublish(publish)
}

// check validates the parts of a spec that are present.
func check(authored *document.Node) error {
	if build := authored.Get("build"); !build.IsNull() {
		if err := checkBuild(build); err != nil {
			return err
		}
	}
	if publish := authored.Get("publish"); !publish.IsNull() {
		return (&spec{}).parsePublish(publish)
	}
	return nil
}

func checkBuild(build *document.Node) error {
	if version := build.Get("nodeVersion").Str(); version != nodeMajor {
		return invalid("/build/nodeVersion", fmt.Sprintf("%q is not a supported Node.js version", version), `write "24", in quotes`)
	}
	return nil
}

func (s *spec) parsePublish(publish *document.Node) (err error) {
	s.ECR = publish.Path("credentialProvider", "type").Str() == "aws-ecr"
	if s.Repository, err = registry.ParseRepository(publish.Get("repository").Str()); err != nil {
		return invalid("/publish/repository", err.Error(), "write REGISTRY/PATH in lower case, without tag or digest")
	}
	if _, ok := registry.ECRRegion(s.Repository.Host); s.ECR && !ok {
		return invalid("/publish/repository", s.Repository.Host+" is not an ECR registry, but the credential provider is aws-ecr",
			"use ACCOUNT.dkr.ecr.REGION.amazonaws.com, or remove the credentialProvider")
	}
	return nil
}

// invalid is a fault of the Unit's own document.
func invalid(pointer, detail, fix string) error {
	return &driver.Error{Op: "spec" + pointer, Detail: detail, Pointer: pointer, Fix: fix}
}
