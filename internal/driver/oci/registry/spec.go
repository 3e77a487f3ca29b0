package registry

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A CredentialProvider is the credentialProvider field of a spec.
type CredentialProvider struct {
	Type string `json:"type"`
}

// ECR reports whether the credentials come from AWS.
func (p CredentialProvider) ECR() bool { return p.Type == "aws-ecr" }

var sha256Pattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// IsDigest reports whether s is a SHA-256 digest.
func IsDigest(s string) bool { return sha256Pattern.MatchString(s) }

// InputTag returns the tag that identifies a build by its inputs: the input hash, followed by a hash of the external inputs
// if the Unit has any.
func InputTag(ctx context.Context, u driver.Unit, source resource.Source) (string, error) {
	switch {
	case source.Path == "":
		return "", driver.Invalid("/source", "is missing", "give the Unit a source.path")
	case !IsDigest(source.InputHash):
		return "", driver.Invalid("/source/inputHash", fmt.Sprintf("%q is not a sha256 digest", source.InputHash), "apply the Unit again")
	}
	tag := HashTag(source)
	external, err := u.Source.ExternalInputs(ctx)
	if err != nil {
		return "", &driver.Error{Op: "read the external inputs", Err: err}
	}
	if external != "" {
		tag += "-" + external[:16]
	}
	return tag, nil
}

// HashTag returns InputTag without the external inputs.
func HashTag(source resource.Source) string {
	return "input-" + strings.TrimPrefix(source.InputHash, "sha256:")
}
