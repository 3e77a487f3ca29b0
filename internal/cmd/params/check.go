package params

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// An Error is a usage error about one option.
type Error struct {
	Kind   ErrorKind
	Option string
	// Problem completes a sentence that starts with the option's name. It is empty if Kind is Missing.
	Problem string
}

// An ErrorKind classifies an Error.
type ErrorKind int

// The kinds of usage errors.
const (
	Invalid ErrorKind = iota // a wrong value
	Missing
	Conflict // a wrong combination of options
)

// unusable returns an Invalid error that gives err as the reason why an option cannot be used, or nil if err is nil.
func unusable(option string, err error) *Error {
	if err == nil {
		return nil
	}
	return &Error{Invalid, option, "cannot be used: " + err.Error()}
}

// Values returns the text that the user gave for an option, or "".
type Values func(option string) string

// CheckFlags validates the flags of a CLI command. Only here is an option without effect an error, because a step of the Action has the same
// inputs in all its runs.
func CheckFlags(op Operation, value Values) *Error {
	c := &checker{value: value, spell: func(name string) string { return "--" + Named(name).FlagName() }}
	if op == Reconcile {
		c.needs("build-images", "plan")
		c.needs("refresh", "plan")
		c.needs("accept-new-result", "reapply")
		c.exclusive("accept-new-result", "plan")
		c.exclusive("rebuild", "plan")
	}
	c.common(op)
	if op == Apply && !c.has("partition") { // with a partition, an apply without documents is valid and empties it
		c.requireDocuments(op)
	}
	return c.err
}

// CheckInputs validates the inputs of an Action step, which has other defaults than a command, and no arguments.
func CheckInputs(op Operation, value Values) *Error {
	c := &checker{value: value, spell: func(name string) string { return name }}
	if op.NeedsEnvironment() { // the CLI can infer it
		c.require("environment")
	}
	c.common(op)
	partitionWithoutFiles := c.has("partition") && !c.has("files")
	switch {
	case op == Comment:
		c.require("plan-json")
	case op == Delete && value("kind") == "removed":
		for _, name := range []string{"name", "uid", "cancel", "keep-resources", "torn-down-by-hand"} {
			if c.has(name) {
				c.fail(Conflict, name, "cannot be used with the kind removed; delete that resource with its own kind")
			}
		}
	case op == Delete:
		c.require("name")
	case op == Apply, op == Plan && value("authored") == "false":
		c.requireDocuments(op)
	case op == Converge && partitionWithoutFiles && value("authored") == "":
		c.fail(Conflict, "authored", `must be set if partition is set without files; use "true" if the environment's documents `+
			`are the whole partition, or "false" to deploy it from the desired branch`)
	}
	return c.err
}

// A checker applies rules and keeps the first error.
type checker struct {
	value Values
	// spell returns an option's name as the user writes it: as a flag or as an input.
	spell func(option string) string
	err   *Error
}

// common applies the rules of both entry points.
func (c *checker) common(op Operation) {
	c.exclusive("terraform", "terraform-version", "opentofu-version")
	c.exclusive("authored", "files")
	switch op {
	case Plan:
		c.excludes("partition", "unit", "stacks", "service")
		c.excludes("replace", "stacks", "service")
	case Converge:
		c.excludes("partition", "unit", "stacks", "service")
		if c.value("authored") == "false" || c.has("partition") {
			c.needs("source-revision", "authored", "files")
		}
	case Reconcile:
		c.exclusive("unit", "services")
		if !c.has("services") {
			c.require("unit")
		}
	case PushUnsavedState:
		c.require("unit")
	case UnlockState:
		c.require("unit", "id")
	case Promote:
		c.require("to-environment")
		c.excludes("partition", "unit", "stacks", "service", "services")
		c.exclusive("source-revision", "source-desired-revision")
		c.exclusive("settings", "source-desired-revision")
		c.exclusive("settings", "specification-revision")
		c.exclusive("plan", "reviewed")
		c.needs("plan-out", "plan")
		if c.has("partition") || c.value("authored") == "false" { // no default here: a partition deletes the Units that its documents lack
			c.requireDocuments(op)
		}
	case Rollback:
		if c.has("rollback-revision") { // without one, the engine lists the possible revisions
			c.require("reason")
		}
	case Hold:
		c.require("reason")
	case Delete:
		c.exclusive("cancel", "keep-resources", "torn-down-by-hand")
	case Recover:
		c.excludes("confirm-dealt-with", "stacks", "service") // each Unit has its own state to recover
		selects := c.has("unit") || c.has("stacks") || c.has("service")
		if !selects && (c.has("confirm-stopped") || c.has("confirm-dealt-with")) {
			c.fail(Invalid, "unit", "must name the Units that the confirmation applies to")
		}
	}
	for _, o := range Options {
		if value := c.value(o.Name); value != "" && o.Choices != nil && !slices.Contains(o.Choices, value) {
			c.fail(Invalid, o.Name, fmt.Sprintf("is %q; use %s", value, wording.Either(o.Choices)))
		}
	}
}

// has reports whether an option is set to something other than its default. authored has no fixed default, so it counts only if
// it is "true".
func (c *checker) has(name string) bool {
	value := c.value(name)
	if name == "authored" {
		return value == "true"
	}
	return value != "" && value != Named(name).Default
}

func (c *checker) require(names ...string) {
	for _, name := range names {
		if !c.has(name) {
			c.fail(Missing, name, "")
		}
	}
}

func (c *checker) requireDocuments(op Operation) {
	if c.has("files") || c.has("authored") {
		return
	}
	problem := "is required; set it, or enable " + c.spell("authored") + " to use the environment's own documents"
	if op == Apply { // users of other tools expect it to deploy
		problem += "; to deploy them too, use converge"
	}
	c.fail(Conflict, "files", problem)
}

// needs refuses an option unless one of the others is set too.
func (c *checker) needs(name string, others ...string) {
	if c.has(name) && !slices.ContainsFunc(others, c.has) {
		for i := range others {
			others[i] = c.spell(others[i])
		}
		c.fail(Conflict, name, "requires "+wording.Either(others))
	}
}

// exclusive refuses a combination in which more than one of the options is set.
func (c *checker) exclusive(names ...string) {
	if set := slices.DeleteFunc(names, func(name string) bool { return !c.has(name) }); len(set) > 1 {
		c.fail(Conflict, set[0], "cannot be used together with "+c.spell(set[1])+"; remove one of them")
	}
}

// excludes refuses an option together with any of the others, which may be combined among themselves.
func (c *checker) excludes(name string, others ...string) {
	for _, other := range others {
		c.exclusive(name, other)
	}
}

func (c *checker) fail(kind ErrorKind, option, problem string) {
	c.err = cmp.Or(c.err, &Error{kind, option, problem})
}
