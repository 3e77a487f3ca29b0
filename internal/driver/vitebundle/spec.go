package vitebundle

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// nodeMajor is the only supported version of Node.js.
const nodeMajor = "24"

// A spec is the spec of a ViteOciBundle Unit (docs/spec/g-drivers.md, section 3.2).
type spec struct {
	Source resource.Source `json:"source"`
	Build  *struct {
		NodeVersion string `json:"nodeVersion"`
	} `json:"build"`
	Publish *struct {
		Repository  string                      `json:"repository"`
		Credentials registry.CredentialProvider `json:"credentialProvider"`
	} `json:"publish"`

	// Tag and Repository locate the bundle. parseSpec sets them.
	Tag        string
	Repository registry.Repository
}

// frontend is the payload of the Unit's Artifact. The result itself is empty.
type frontend struct {
	Bundle struct {
		URI          string `json:"uri"`
		ArtifactType string `json:"artifactType"`
	} `json:"bundle"`
}

// parseSpec returns the spec of a Unit that can be built.
func parseSpec(ctx context.Context, u driver.Unit) (s spec, err error) {
	s = document.As[spec](u.Spec)
	switch s.Tag, err = registry.InputTag(ctx, u, s.Source); {
	case err != nil:
		return s, err
	case !filepath.IsLocal(s.Source.Path):
		return s, driver.Invalid("/source/path", fmt.Sprintf("%q is outside the repository", s.Source.Path),
			"give the directory of package.json, relative to the root of the repository")
	case s.Build == nil:
		return s, driver.Invalid("/build", "is missing", `add build with nodeVersion: "24"`)
	case s.Publish == nil:
		return s, driver.Invalid("/publish", "is missing", "add publish with a repository")
	}
	err = s.check()
	return s, err
}

// check validates the parts of the spec that are present.
func (s *spec) check() (err error) {
	if s.Build != nil && s.Build.NodeVersion != nodeMajor {
		return driver.Invalid("/build/nodeVersion", fmt.Sprintf("%q is not a supported Node.js version", s.Build.NodeVersion), `write "24", in quotes`)
	}
	if s.Publish == nil {
		return nil
	}
	if s.Repository, err = registry.ParseRepository(s.Publish.Repository); err != nil {
		return driver.Invalid("/publish/repository", err.Error(), "write REGISTRY/PATH in lower case, without tag or digest")
	}
	if _, ok := registry.ECRRegion(s.Repository.Host); s.Publish.Credentials.ECR() && !ok {
		return driver.Invalid("/publish/repository", s.Repository.Host+" is not an ECR registry, but the credential provider is aws-ecr",
			"use ACCOUNT.dkr.ecr.REGION.amazonaws.com, or remove the credentialProvider")
	}
	return nil
}
