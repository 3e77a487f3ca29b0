package driver

import (
	"errors"
	"fmt"
	"slices"
	"strings"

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

// ResolveOverrides returns a Unit's variables and adds its secrets to mask. job is the environment that tools inherit, so
// secretEnv cannot reach a withheld variable. Variables that cannot be resolved are reported and left out.
func ResolveOverrides(s resource.Settings, job []string, mask *Masker) (Overrides, error) {
	if err := CheckOverrides(s); err != nil {
		return nil, err
	}
	var overrides Overrides
	for _, v := range s.Env {
		overrides = append(overrides, v.Name+"="+v.Value)
	}
	var missing []error
	for _, v := range s.SecretEnv {
		switch value, _ := Lookup(job, v.Value); {
		case value != "": // a CI secret that is not defined arrives as an empty variable
			mask.Add(value)
			overrides = append(overrides, v.Name+"="+value)
		case matches(Withheld(), v.Value):
			missing = append(missing, fmt.Errorf("spec.secretEnv.%s: the variable %s is withheld from drivers; allow it with driver-env",
				v.Name, v.Value))
		default:
			missing = append(missing, fmt.Errorf("spec.secretEnv.%s: the variable %s is unset or empty; set it in the job", v.Name, v.Value))
		}
	}
	return overrides, errors.Join(missing...)
}

// CheckOverrides refuses variables that no tool may have, whether as a name or as the source of a secret.
func CheckOverrides(s resource.Settings) error {
	refuse := func(pointer, name string) error {
		return &Error{Op: "spec" + pointer, Pointer: pointer, Detail: name + " is reserved for the runner and gitopsctr",
			Fix: "use a variable of another name"}
	}
	for _, v := range s.Env {
		if reserved(v.Name) {
			return refuse("/env/"+v.Name, v.Name)
		}
	}
	for _, v := range s.SecretEnv {
		for _, name := range []string{v.Name, v.Value} {
			if reserved(name) {
				return refuse("/secretEnv/"+v.Name, name)
			}
		}
	}
	return nil
}
