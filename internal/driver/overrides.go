package driver

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Overrides are the environment variables ("NAME=value") that a Unit sets with spec.env and spec.secretEnv.
type Overrides []string

// Apply returns a copy of base in which the overrides replace variables of the same name.
func (o Overrides) Apply(base []string) []string {
	kept := slices.DeleteFunc(slices.Clone(base), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, replaced := Lookup(o, name)
		return replaced
	})
	return append(kept, o...)
}

// NewOverrides returns a Unit's variables. Those whose secrets are not resolved are left out.
func NewOverrides(s resource.Settings, secrets Secrets) Overrides {
	var overrides Overrides
	for _, v := range s.Env {
		overrides = append(overrides, v.Name+"="+v.Value)
	}
	for _, v := range s.SecretEnv {
		if secret, ok := secrets[v.Value]; ok {
			overrides = append(overrides, v.Name+"="+secret.Text())
		}
	}
	return overrides
}

// ResolveOverrides returns the variables of a Unit that need no tool run, for rendering and static analysis. Missing variables of
// the job are reported and left out.
func ResolveOverrides(s resource.Settings, job []string, mask *Masker) (Overrides, error) {
	if err := CheckOverrides(s); err != nil {
		return nil, err
	}
	secrets := Secrets{}
	var missing []error
	for _, v := range s.SecretEnv {
		if v.Value.Variable == "" {
			continue
		}
		if secret, err := JobSecret(job, v.Value.Variable, mask); err != nil {
			missing = append(missing, fmt.Errorf("spec.secretEnv.%s: %w", v.Name, err))
		} else {
			secrets[v.Value] = secret
		}
	}
	return NewOverrides(s, secrets), errors.Join(missing...)
}

// JobSecret returns a variable of the job and adds it to mask. job is the environment that tools inherit, so a secret source
// cannot reach a withheld variable.
func JobSecret(job []string, name string, mask *Masker) (Secret, error) {
	switch value, _ := Lookup(job, name); {
	case value != "": // a CI secret that is not defined arrives as an empty variable
		mask.Add(value)
		return Secret{Value: document.NewString(value)}, nil
	case reserved(name):
		return Secret{}, fmt.Errorf("%s is reserved for the runner and gitopsctr; use a variable of another name", name)
	case matches(Withheld(), name):
		return Secret{}, fmt.Errorf("the variable %s is withheld from drivers; allow it with driver-env", name)
	}
	fix := "export it, or, if only your workflow has that secret, let a manual run finish the work"
	if inJob(job) {
		fix = "set it in the job; if the generated workflow lacks it, run " + UpdateCommand
	}
	return Secret{}, fmt.Errorf("the variable %s is unset or empty; %s", name, fix)
}

// CheckOverrides refuses variables that no tool may have, whether as a name or as the source of a secret.
func CheckOverrides(s resource.Settings) error {
	refuse := func(pointer, name string) error {
		return Invalid(pointer, name+" is reserved for the runner and gitopsctr", "use a variable of another name")
	}
	for _, v := range s.Env {
		if reserved(v.Name) {
			return refuse("/env/"+v.Name, v.Name)
		}
	}
	for _, v := range s.SecretEnv {
		for _, name := range []string{v.Name, v.Value.Variable} {
			if reserved(name) {
				return refuse("/secretEnv/"+v.Name, name)
			}
		}
	}
	return nil
}
