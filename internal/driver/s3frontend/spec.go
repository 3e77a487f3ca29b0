package s3frontend

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A spec is a desired spec that can be worked on.
type spec struct {
	// URI is REPOSITORY@DIGEST.
	URI, Digest string
	Repository  registry.Repository
	// ECR tells that the credentials for the bundle come from AWS.
	ECR                       bool
	Bucket, Distribution, URL string
	// Runtime is the content of runtime-config.json.
	Runtime []byte
}

var digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// parseSpec reads the desired spec of a Unit. Its errors are *driver.Error with the pointer of the faulty field.
func parseSpec(u driver.Unit) (spec, error) {
	inputs := u.Spec.Get("inputs")
	s := spec{
		ECR:    u.Spec.Path("pull", "credentialProvider", "type").Str() == "aws-ecr",
		Bucket: inputs.Get("bucket").Str(), Distribution: inputs.Get("distributionId").Str(), URL: inputs.Get("url").Str(),
	}
	if err := s.setBundle(inputs.Get("bundle").Str()); err != nil {
		return s, err
	}
	for name, value := range map[string]string{"bucket": s.Bucket, "distributionId": s.Distribution} {
		if value == "" {
			return s, invalid("/inputs/"+name, "is empty", "give it a value")
		}
	}
	if err := checkURL(s.URL); err != nil {
		return s, err
	}
	runtime := inputs.Get("runtimeConfig")
	if runtime.IsNull() {
		return s, invalid("/inputs/runtimeConfig", "is missing", "add it")
	}
	s.Runtime = document.EncodeJSON(runtime)
	return s, nil
}

func (s *spec) setBundle(uri string) (err error) {
	at := strings.LastIndex(uri, "@")
	if at < 0 || !digestPattern.MatchString(uri[at+1:]) {
		return invalid("/inputs/bundle", fmt.Sprintf("%q names no bundle by digest", uri),
			"write REPOSITORY@sha256:DIGEST, or read it from the artifact of a ViteOciBundle Unit")
	}
	if s.Repository, err = registry.ParseRepository(uri[:at]); err != nil {
		return invalid("/inputs/bundle", err.Error(), "write REPOSITORY@sha256:DIGEST, without a tag")
	}
	if _, ok := registry.ECRRegion(s.Repository.Host); s.ECR && !ok {
		return invalid("/inputs/bundle", s.Repository.Host+" is not an ECR registry, but the credential provider is aws-ecr",
			"remove pull.credentialProvider, or take a bundle from ECR")
	}
	s.URI, s.Digest = uri, uri[at+1:]
	return nil
}

func checkURL(text string) error {
	if u, err := url.Parse(text); err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.User != nil ||
		u.RawQuery != "" || u.Fragment != "" {
		return invalid("/inputs/url", fmt.Sprintf("%q is not a site URL", text),
			"write https://HOST, without a user, a query or a fragment")
	}
	return nil
}

// check validates the parts of a spec that are present.
func check(authored *document.Node) error {
	inputs := authored.Get("inputs")
	s := spec{ECR: authored.Path("pull", "credentialProvider", "type").Str() == "aws-ecr"}
	for name, check := range map[string]func(string) error{
		"bundle": s.setBundle, "url": checkURL,
		"bucket": func(string) error { return nil }, "distributionId": func(string) error { return nil },
	} {
		n := inputs.Get(name)
		if n.IsNull() || n.Kind != document.String {
			continue
		}
		if n.Str() == "" {
			return invalid("/inputs/"+name, "is empty", "give it a value")
		}
		if err := check(n.Str()); err != nil {
			return err
		}
	}
	return nil
}

// Analyze implements driver.Driver.
func (d *Driver) Analyze(s driver.Subject) driver.Analysis {
	analysis := driver.Analysis{Invalid: check(s.Spec), ManualTeardown: !d.Destroys(s.Spec)}
	if bucket := s.Spec.Path("inputs", "bucket").Str(); bucket != "" {
		analysis.Claim = new(spec{Bucket: bucket}.claim())
	}
	return analysis
}

func (s spec) claim() driver.Claim {
	return driver.Claim{Key: "s3 bucket " + s.Bucket, Shown: "the S3 bucket " + s.Bucket, Pointer: "/inputs/bucket"}
}

func (s spec) runtimeHash() string {
	sum := sha256.Sum256(s.Runtime)
	return "sha256:" + hex.EncodeToString(sum[:])
}

// invalid is a fault of the Unit's own document.
func invalid(pointer, detail, fix string) error {
	return &driver.Error{Op: "spec" + pointer, Detail: detail, Pointer: pointer, Fix: fix}
}
