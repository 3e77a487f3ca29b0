package command

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// spec is the spec of a Command Unit. Only Inputs can hold references.
type spec struct {
	resource.Settings
	Source         *resource.Source               `json:"source"`
	Inputs         document.Table[*document.Node] `json:"inputs"`
	Commands       commands                       `json:"commands"`
	Observe        []string                       `json:"observeOutputs"`
	RollbackPolicy rollbackPolicy                 `json:"rollbackPolicy"`
}

// commands are the scripts of spec.commands. A script that is not set is "".
type commands struct {
	Apply   string `json:"apply"`
	Plan    string `json:"plan"`
	Verify  string `json:"verify"`
	Destroy string `json:"destroy"`
}

type rollbackPolicy string

// skipRollback is the rollbackPolicy of a Unit whose commands do not run for a rollback.
const skipRollback rollbackPolicy = "skip"

// result is status.result of a Receipt.
type result struct {
	Applied appliedSource  `json:"applied"`
	Outputs *document.Node `json:"outputs"`
}

type appliedSource struct {
	Revision string `json:"sourceRevision"`
}

// validate checks the rules that the schema cannot express.
func (s spec) validate() (problems []*driver.Error) {
	add := func(pointer, detail, fix string) {
		problems = append(problems, driver.Invalid(pointer, detail, fix))
	}
	settings := slices.Concat(names(s.Env), names(s.SecretEnv))
	for _, input := range s.Inputs {
		switch {
		case driver.CheckAllowed([]string{input.Name}) != nil:
			add(inputPointer(input.Name), "is not a variable name that a command may get",
				"use letters, digits and underscores, and no name that is reserved for the runner or gitopsctr")
		case slices.Contains(settings, input.Name):
			add(inputPointer(input.Name), "is also set in spec.env or spec.secretEnv", "remove one of them")
		}
	}
	if s.Source == nil && len(s.Prepare) > 0 {
		add("/prepare", "needs a source to run in", "add source.path, or move these commands into spec.commands")
	}
	return problems
}

func names[T any](table document.Table[T]) (all []string) {
	for _, entry := range table {
		all = append(all, entry.Name)
	}
	return all
}

func inputPointer(name string) string { return "/inputs/" + document.PointerToken(name) }

// unknownVariables returns the variables that have no value until another Unit is applied.
func (s spec) unknownVariables(u driver.Unit) (unknown []string) {
	for _, input := range s.Inputs {
		if len(expression.Placeholders(input.Value)) > 0 {
			unknown = append(unknown, input.Name)
		}
	}
	for _, v := range s.SecretEnv {
		if secret := u.Secrets[v.Value]; secret.Unknown && secret.Text() == expression.Placeholder {
			unknown = append(unknown, v.Name)
		}
	}
	return unknown
}

// skipRollbackState is the driver.Result.State of a Unit that was last deployed with "rollbackPolicy: skip". A rollback may restore a
// document from before that setting was added. The recorded state then still shows that the commands must not run.
const skipRollbackState = "rollbackPolicy=skip"

// skipsRollback reports whether a rollback has restored the Unit and its commands must not run.
func (s spec) skipsRollback(u driver.Unit) bool {
	return u.Mode.RolledBack && u.Previous.Result != nil && s.optsOutOfRollback(u.Previous.State)
}

// optsOutOfRollback reports whether the restored document, or the state of the last deployment, has "rollbackPolicy: skip".
func (s spec) optsOutOfRollback(state string) bool {
	return s.RollbackPolicy == skipRollback || state == skipRollbackState
}

// state returns driver.Result.State for a run of the apply command.
func (s spec) state(u driver.Unit) string {
	if s.RollbackPolicy == skipRollback || s.skipsRollback(u) {
		return skipRollbackState
	}
	return ""
}
