package terraform

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// selectsWorkspace matches text that may select a workspace, such as TF_WORKSPACE or "workspace select" in a hook. It does not match
// backend settings such as workspace_key_prefix.
var selectsWorkspace = regexp.MustCompile(`(?i)workspace\b`)

// backendClaim returns the claim on the unit's state, with which the controller detects two Units that share a state. It returns nil if
// the location of the state may depend on anything but the repository and the Unit's spec. The caller then uses directoryClaim.
func (t *terragruntAnalyzer) backendClaim(unit *tgconfig.Unit) *driver.Claim {
	b := unit.Backend
	if b == nil || unit.LocalState || unit.Assumed {
		return nil
	}
	if b.Settings["endpoints"] != "" || b.Settings["workspaces"] != "" { // nested settings are not evaluated
		return nil
	}
	for _, file := range append([]string{unit.Config}, unit.Includes...) {
		if text, err := t.subject.Tree.ReadFile(file); err != nil || selectsWorkspace.Match(text) {
			return nil
		}
	}
	// b was computed with the defaults of get_env for the variables that the Unit does not set. A job may set them differently for
	// each environment. So read the unit again with those variables unknown, and keep the claim only if it stays the same.
	unknown := map[string]string{}
	for name := range unit.Variables {
		unknown[name] = config.Unknown
	}
	maps.Copy(unknown, t.env)
	claim := t.claimOf(b)
	if claim == nil || maps.Equal(unknown, t.env) {
		return claim
	}
	if other := t.claimOf(t.read(t.dir, t.own, unknown).Backend); other == nil || other.Key != claim.Key {
		return nil
	}
	return claim
}

// claimOf returns the claim on the state of a backend, or nil if there is no backend or a setting is unknown.
func (t *terragruntAnalyzer) claimOf(b *config.Backend) *driver.Claim {
	if b == nil {
		return nil
	}
	st, known := t.state(b)
	claim := st.Claim(t.subject)
	if !known || claim == nil || strings.Contains(claim.Key, config.Unknown) {
		return nil
	}
	claim.Pointer = "/source/path"
	return claim
}

// directoryClaim returns the claim for a state that only Terragrunt can locate. Two Units certainly share a state if they have the same
// environment, directory and environment variables, so the claim consists of those.
func (t *terragruntAnalyzer) directoryClaim() *driver.Claim {
	env := slices.Sorted(slices.Values(t.spec.Terraform.withWorkspace(t.unitEnvironment())))
	return &driver.Claim{Key: fmt.Sprintf("terragrunt %q %q %q", t.subject.Environment, t.own, env),
		Shown: "the state of the Terragrunt unit " + t.own, Pointer: "/source/path"}
}
