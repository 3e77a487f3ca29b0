// Package params holds the names, defaults and texts of what operations take and give: inputs of the Action, flags of the
// command line, outputs. action.yml, the help of the commands and docs/action.md are made of it, so that a name means the same
// everywhere. It does not know what an operation does with a value.
package params

import "slices"

// An Operation is what a step of the Action does (chapter F, 8.1; several are ours), and the command of the same name.
type Operation string

// The operations.
const (
	Prepare   Operation = "prepare"
	Apply     Operation = "apply"
	Converge  Operation = "converge"
	Reconcile Operation = "reconcile"
	Promote   Operation = "promote"
	Rollback  Operation = "rollback"
	Plan      Operation = "plan"
	Verify    Operation = "verify"
	// Comment posts a plan that another run made.
	Comment Operation = "comment"
	// CheckCandidate checks that a pull request or a merge group merges exactly one reviewed candidate.
	CheckCandidate Operation = "check-candidate"
	// LiftHold lets documents change again what a rollback brought back.
	LiftHold Operation = "lift-hold"
	// Delete marks a resource for deletion, and tears it down.
	Delete Operation = "delete"
	// Recover releases Units that a run which is over still holds.
	Recover Operation = "recover"
	// Status and Get only read.
	Status Operation = "status"
	Get    Operation = "get"
	// Validate checks the documents of the checkout.
	Validate Operation = "validate"
)

// Operations are all of them, in the order in which they are told.
var Operations = []Operation{Prepare, Apply, Converge, Reconcile, Promote, Rollback, Plan, Verify, Comment, CheckCandidate,
	LiftHold, Delete, Recover, Status, Get, Validate}

// Operations that share inputs.
var (
	authoring  = []Operation{Apply, Converge, Promote, Plan}
	driving    = []Operation{Converge, Reconcile, Rollback, Plan, Verify, Delete}
	deploying  = []Operation{Converge, Reconcile, Rollback, Delete}
	reviewing  = []Operation{Converge, Reconcile, Rollback, Plan, Delete}
	selecting  = []Operation{Converge, Reconcile, Rollback, Plan, Verify, Recover, Status}
	targeting  = []Operation{Prepare, Apply, Converge, Reconcile, Rollback, Plan, Verify, LiftHold, Delete, Recover, Status, Get}
	ending     = []Operation{Apply, Converge, Reconcile, Promote, Rollback, Plan, Verify, Delete, Recover}
	publishing = []Operation{Apply, Converge, Promote, Rollback, Delete}
)

// An Input is an input of the Action. Where the command line has the same, the flag of Flag, or of the input's own name, is it.
type Input struct {
	Name string
	// Default is the one in action.yml.
	Default string
	// Users are the operations that look at it; none: it is only accepted.
	Users []Operation
	// Strict marks what narrows, selects or forbids something: an operation that does not use it would do more than was asked
	// for, or something else, so it is an error there.
	Strict bool
	// IgnoredBy lists operations that only warn about a Strict input, because released workflows pass it to them.
	IgnoredBy []Operation
	// Flag is the flag's name where it is not the input's, "-" where the command line has none.
	Flag string
	// Text says what it is, in action.yml and the docs; Help says it in the help of commands, "" leaves that to each command.
	Text, Help string
}

// FlagName is the name of the flag, "" when there is none.
func (i Input) FlagName() string {
	switch i.Flag {
	case "-":
		return ""
	case "":
		return i.Name
	}
	return i.Flag
}

// UsedBy tells whether one of the operations looks at the input.
func (i Input) UsedBy(operations []Operation) bool {
	return slices.ContainsFunc(operations, func(op Operation) bool { return slices.Contains(i.Users, op) })
}

// RefusedBy reports whether setting the input is an error in a step with these operations.
func (i Input) RefusedBy(operations []Operation) bool {
	return i.Strict && !i.UsedBy(operations) &&
		!slices.ContainsFunc(operations, func(op Operation) bool { return slices.Contains(i.IgnoredBy, op) })
}

// An Output is an output of the Action.
type Output struct{ Name, Text string }

// IsOperation tells whether a command is one of the operations.
func IsOperation(name string) bool { return slices.Contains(Operations, Operation(name)) }

// OfFlag finds the input that a flag is.
func OfFlag(flag string) (Input, bool) {
	i := slices.IndexFunc(Inputs, func(in Input) bool { return in.FlagName() == flag })
	if i < 0 {
		return Input{}, false
	}
	return Inputs[i], true
}

// OfName finds an input.
func OfName(name string) (Input, bool) {
	i := slices.IndexFunc(Inputs, func(in Input) bool { return in.Name == name })
	if i < 0 {
		return Input{}, false
	}
	return Inputs[i], true
}
