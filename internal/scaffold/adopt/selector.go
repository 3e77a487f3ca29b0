package adopt

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A selector is an environment variable with which one Terragrunt directory serves several environments. If the key of the state is
// "${get_env("TF_ENV")}/vpc.tfstate", the selector is TF_ENV. The unit then gets one instance per environment, and each Unit sets the
// variable in spec.env.

// selectorWords are the words in which the name of a selector usually ends.
var selectorWords = strings.Fields("env environment stage workspace")

func askSelector(name string) string {
	return fmt.Sprintf("skipped, because %s selects the environment and has no default. Pass its values with --environments", name)
}

func noteDefaultSelector(name string) string {
	return fmt.Sprintf("%s selects the environment, and only its default is adopted. Pass the values that you deploy with --environments", name)
}

func noteAssumedSelector(name string) string {
	return fmt.Sprintf("%s selects the state, and is assumed to be the name of the environment. Check env in the Units", name)
}

// findSelector sets the selector of a Terragrunt unit, if it has one. It tries the variables whose name or default suggests an
// environment, and takes the first for which dev and prod give different states. A selector takes precedence over a directory whose
// name is not a known environment, so root.dirEnvironment may be cleared.
func (a *adoption) findSelector(r *root) {
	if r.terragrunt == nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(r.terragrunt.Variables)) {
		if !suggestsSelector(name) && !a.isEnvironment(r.terragrunt.Variables[name]) {
			continue
		}
		devState := r.stateWith(name, "dev")
		prodState := r.stateWith(name, "prod")
		if devState != prodState {
			r.selector = name
			break
		}
		// The address is not fully known, so the variable may still select the state, for example through the account that owns the
		// bucket. Assume that it does, unless a directory names the environment.
		lacksEnvironment := r.dirEnvironment == "" || r.dirEnvironment == "live"
		if r.selector == "" && isUnknown(devState) && lacksEnvironment {
			r.selector = name
		}
	}
	if r.selector != "" && !a.isEnvironment(r.dirEnvironment) {
		r.dirEnvironment = ""
	}
}

// suggestsSelector reports whether the name of a variable ends like TF_ENV or STAGE_NAME.
func suggestsSelector(name string) bool {
	parts := scaffold.Words(name)
	if len(parts) > 0 && parts[len(parts)-1] == "name" {
		parts = parts[:len(parts)-1]
	}
	return len(parts) > 0 && oneOf(selectorWords, parts[len(parts)-1])
}

// stateWith returns a text that identifies the state of a Terragrunt unit if the environment variable name has the value.
func (r *root) stateWith(name, value string) string {
	u, err := r.reread(map[string]string{name: value})
	switch {
	case err != nil:
		return config.Unknown + value
	case u.Backend == nil:
		return ""
	}
	return strings.Join(newStateAddress(u.Backend.Type, u.Backend.Settings, "").parts(), "\n")
}

// selectorInstances returns one instance per value of the root's selector. The values are the environments that the user named, or
// else those of the existing Units that set the selector, or else its default.
func (finder instanceFinder) selectorInstances(r *root) []*instance {
	if len(finder.declared) > 0 {
		return finder.inEnvironments(r, finder.declared...)
	}
	if finder.answers.Environment != "" || finder.answers.environmentsOf(r) != nil {
		return finder.inEnvironments(r, finder.fallback)
	}
	var existing []string
	for _, u := range finder.existing {
		if u.Spec.Path("env", r.selector) != nil {
			existing = lists.AppendNew(existing, u.Environment)
		}
	}
	if len(existing) > 0 {
		return finder.inEnvironments(r, existing...)
	}
	fallback := r.terragrunt.Variables[r.selector]
	instances := finder.inEnvironments(r, fallback)
	if fallback == "" || isUnknown(fallback) {
		instances[0].skip(askSelector(r.selector), r.home)
	}
	instances[0].remarks.Add(noteDefaultSelector(r.selector), r.home)
	return instances
}

// selectEnvironment evaluates the Terragrunt unit again, with its selector set to the instance's environment.
func (in *instance) selectEnvironment() {
	if in.selection == "" {
		in.selection = in.environment
	}
	if in.dirEnvironment != "" {
		in.remarks.Add(noteAssumedSelector(in.selector), in.home)
	}
	if in.skipped() {
		return
	}
	u, err := in.reread(map[string]string{in.selector: in.selection})
	if err != nil {
		in.skip(askUnreadableUnit, err.Error())
		return
	}
	in.configuration = u
}

// setSelectorValues chooses the value that each instance gives its selector. The repository may spell the environment in a way that is
// not a valid name, such as Prod_EU for prod-eu, and the state's address depends on that spelling. It is taken from an existing Unit,
// or else from the directory, or else from the selector's default.
func (a *adoption) setSelectorValues() {
	for _, in := range filter(a.instances, func(in *instance) bool { return in.selector != "" }) {
		for _, name := range []string{in.terragrunt.Variables[in.selector], in.dirEnvironment} {
			if resourceName(name, "") == in.environment {
				in.selection = name
			}
		}
		for _, u := range a.Existing {
			if value := u.Spec.Path("env", in.selector).Str(); u.Environment == in.environment && value != "" {
				in.selection = value
			}
		}
	}
}
