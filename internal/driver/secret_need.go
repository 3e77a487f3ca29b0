package driver

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An Operation is the purpose of a driver call.
type Operation int

// The operations.
const (
	OpApply Operation = iota
	OpPlan
	OpVerify
	OpPlanTeardown
	OpTeardown
)

// TearsDown reports whether the operation is a teardown or its plan.
func (o Operation) TearsDown() bool { return o == OpPlanTeardown || o == OpTeardown }

// A SecretNeed says whether a call reads a secret.
type SecretNeed int

// The needs, from the least to the greatest.
const (
	// SecretUnused is not read.
	SecretUnused SecretNeed = iota
	// SecretOptional is read if the job has access to it. The call might not use it, and fails safely if it does and the secret
	// is missing.
	SecretOptional
	SecretRequired
)

// A SecretSelector is a driver with operations that do not use every secret of a Unit. Jobs for pull requests and drift checks
// then need not hold those secrets.
type SecretSelector interface {
	// SecretNeed judges the secret source at a JSON Pointer below spec. u has neither secrets nor variables yet.
	SecretNeed(op Operation, u Unit, pointer string) SecretNeed
}

// BuildNeed implements SecretNeed for a driver that builds for a registry and deletes nothing in a teardown. A build
// requires every secret. Without a build, only the registry login may use one, from spec.secretEnv. plansBuild reports that
// a plan builds too, which it does only if Unit.MissingSecrets is empty.
func BuildNeed(op Operation, pointer string, plansBuild bool) SecretNeed {
	switch {
	case op == OpApply:
		return SecretRequired
	case op == OpPlan && plansBuild, !op.TearsDown() && strings.HasPrefix(pointer, "/secretEnv/"):
		return SecretOptional
	}
	return SecretUnused
}

// MissingSecrets names the secret sources of the Unit that were not read.
func (u Unit) MissingSecrets() (missing []string) {
	for _, use := range resource.SecretsOf(u.Kind, u.Spec) {
		if _, read := u.Secrets[use.SecretSource]; !read && !slices.Contains(missing, use.String()) {
			missing = append(missing, use.String())
		}
	}
	return missing
}
