// Package params defines the options of every operation once: names, defaults and descriptions (Options), the request fields
// that they set (Fields), and validation (check.go). The CLI binds them to flags and the Action to inputs.
// Where the two differ, the difference is stated here.
package params

import (
	"cmp"
	"slices"
)

// An Operation is a value of the Action's operation input. Most are also CLI commands.
type Operation string

// The operations.
const (
	Prepare          Operation = "prepare"
	Apply            Operation = "apply"
	Converge         Operation = "converge"
	Reconcile        Operation = "reconcile"
	Promote          Operation = "promote"
	Rollback         Operation = "rollback"
	Plan             Operation = "plan"
	Verify           Operation = "verify"
	Comment          Operation = "comment"
	CheckCandidate   Operation = "check-candidate"
	Hold             Operation = "hold"
	LiftHold         Operation = "lift-hold"
	Delete           Operation = "delete"
	Recover          Operation = "recover"
	UnlockState      Operation = "unlock-state"
	PushUnsavedState Operation = "push-unsaved-state"
	Status           Operation = "status"
	Get              Operation = "get"
	Validate         Operation = "validate"
)

// Route and Deliver are the steps of the generated workflow. They run other operations, depending on the event.
const (
	Route   Operation = "route"
	Deliver Operation = "deliver"
)

// Operations lists all operations except Route and Deliver.
var Operations = ops{Prepare, Apply, Converge, Reconcile, Promote, Rollback, Plan, Verify, Comment, CheckCandidate,
	Hold, LiftHold, Delete, Recover, UnlockState, PushUnsavedState, Status, Get, Validate}

// NeedsEnvironment reports whether the operation cannot run without the environment option.
func (op Operation) NeedsEnvironment() bool {
	return !slices.Contains(ops{Promote, CheckCandidate, Status, Get, Validate}, op)
}

type ops = []Operation

// Groups of operations that share options.
var (
	// authoring operations build desired state from documents.
	authoring = ops{Apply, Converge, Promote, Plan}
	// driving operations can run drivers.
	driving = ops{Converge, Reconcile, Plan, Verify, Rollback, Promote, UnlockState, PushUnsavedState}
	// reviewing operations check plans against the review options.
	reviewing = ops{Converge, Reconcile, Rollback, Plan, Delete}
	// selecting operations can be limited to some Units.
	selecting = ops{Converge, Reconcile, Promote, Rollback, Plan, Verify, Hold, LiftHold, Recover, UnlockState, PushUnsavedState, Status}
	// targeting operations take an environment and the names of its branches.
	targeting = ops{Prepare, Apply, Converge, Reconcile, Rollback, Plan, Verify, Hold, LiftHold, Delete, Recover, UnlockState, PushUnsavedState,
		Status, Get}
	// deploying operations have a command that can deploy Units.
	deploying = ops{Converge, Reconcile, Promote, Rollback}
	// publishing operations write to the desired branch.
	publishing = ops{Apply, Converge, Promote, Rollback, Delete}
	// delegated operations are those that Route and Deliver run, with the step's inputs.
	delegated = ops{Converge, Reconcile, Promote, Rollback, Hold, LiftHold, Delete, Recover, UnlockState, PushUnsavedState, Status}
	// thenConverging are the operations that are followed by a converge in the Action, but not in the CLI.
	thenConverging = ops{Rollback, Delete}
)

// An Option is an Action input, a CLI flag, or both.
type Option struct {
	// Name is the input's name. Flag is the flag's name if it differs, and Short its one-letter form.
	Name, Flag, Short string
	// LongFlag is a second name of the flag, which the help lists too.
	LongFlag string
	// Group is its section in the help and the manual.
	Group string
	// Default is the value of an option that is not set. A repeatable flag has none, even if its input does.
	Default string
	// InPolicy marks an option that the Environment's policy can also set. Its field stays empty unless the user sets it, so
	// that the policy takes precedence over Default.
	InPolicy bool
	// Choices are the valid values; nil allows any.
	Choices []string
	List    List
	// For lists the operations that take the option in both entry points. ActionOnly and CLIOnly list those
	// that take it in only one.
	For, ActionOnly, CLIOnly []Operation
	// Strict marks an input that limits what an operation does, such as unit or dry. Ignoring it could change more than the user meant,
	// so an operation that does not use it fails. For other unused inputs, it only warns.
	Strict bool
	// Guards marks an input that adds a check. Like that of a Strict input, a misspelling of its name is an error.
	Guards bool
	// NotDelegated marks an input that Route and Deliver do not use, because the form decides it or their converge lacks it.
	NotDelegated bool
	// IgnoredBy lists operations that only warn about a Strict input, because workflows for the Python implementation pass it to them.
	IgnoredBy []Operation
	// Text describes the input, and Help the flag.
	Text, Help string
}

// A List is the syntax of an option with several values. Its flag can always be repeated.
type List int

// The list syntaxes.
const (
	Lines List = iota // one value per line; values may contain commas
	Names             // separated by commas; an empty name is an error
	Words             // separated by commas or, in an input, by white space
)

// Common is the group that is shown first.
const Common = "Common"

func group(name string, options []Option) []Option {
	for i := range options {
		options[i].Group = name
	}
	return options
}

// Inputs are the options that action.yml declares.
var Inputs = slices.DeleteFunc(slices.Clone(Options), func(o Option) bool { return o.Text == "" })

// Named returns the option with a name, or the zero Option.
func Named(name string) Option {
	for i := range Options { // by index, because an Option is large, and each start looks up hundreds
		if Options[i].Name == name {
			return Options[i]
		}
	}
	return Option{}
}

// FlagName returns the option's name in the CLI.
func (o Option) FlagName() string { return cmp.Or(o.Flag, o.Name) }

// FlagOf reports whether the operation's command has the option.
func (o Option) FlagOf(op Operation) bool {
	return slices.Contains(o.For, op) || slices.Contains(o.CLIOnly, op)
}

// InputOf reports whether one of the operations uses the option in the Action.
func (o Option) InputOf(operations ...Operation) bool {
	return overlap(o.For, operations) || overlap(o.ActionOnly, operations)
}

// UsedBy is InputOf for the operations of a whole step. Route and Deliver also use the inputs that they pass to other operations.
func (o Option) UsedBy(operations ...Operation) bool {
	delegates := overlap(ops{Route, Deliver}, operations) && !o.NotDelegated
	return o.InputOf(operations...) || (delegates && o.InputOf(delegated...))
}

// IsSetTo reports whether the value of an input is the user's. The runner passes the default for any other.
func (o Option) IsSetTo(value string) bool { return value != "" && value != o.Default }

// RefusedBy reports whether setting the input is an error in a step with these operations.
func (o Option) RefusedBy(operations ...Operation) bool {
	return o.Strict && !o.UsedBy(operations...) && !overlap(o.IgnoredBy, operations)
}

func overlap(a, b []Operation) bool {
	return slices.ContainsFunc(a, func(op Operation) bool { return slices.Contains(b, op) })
}
