// Package ownership keeps two Units from managing the same resource, such as a Terraform state: each would destroy the other's work.
//
// Such a resource is a Unit's claim. Before publishing, the Analyzer finds claims by static analysis of the documents and of the
// desired Units of all environments. Before making changes, a driver checks its actual claim with the Guard.
package ownership

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A Claimant is a Unit that claims something.
type Claimant struct {
	Environment, Unit, Kind string
	// Where is the document: a file, or a file on a branch.
	Where string
	UID   string
	Claim driver.Claim
	// Desired reports that the Unit is on a desired branch, and Deleting that it is marked for deletion.
	Desired, Deleting bool
	// Authored is its document in this run, nil for others.
	Authored *resource.AuthoredUnit
	// Confirm looks again where the claim was read from the source of another revision than the Unit's own.
	Confirm func(context.Context) (*driver.Claim, error)
}

// Same reports whether both are the same Unit.
func (c *Claimant) Same(o *Claimant) bool { return c.Environment == o.Environment && c.Unit == o.Unit }

func (c *Claimant) String() string {
	return fmt.Sprintf("Unit %s of environment %s (%s)", c.Unit, c.Environment, c.Where)
}

// A SharedError refuses to run a Unit on something that another Unit manages.
type SharedError struct {
	Unit, Environment, Shown, Other string
	Fix                             string
}

func (e *SharedError) Error() string {
	return fmt.Sprintf("Unit %s of environment %s and %s both have %s, and each would destroy the other's resources; %s",
		e.Unit, e.Environment, e.Other, e.Shown, e.Fix)
}

// Conflict returns the first other Unit that is confirmed to have m's claim, or nil.
func Conflict(ctx context.Context, m *Claimant, all []*Claimant) (*Claimant, error) {
	for _, c := range all {
		if c == m || c.Same(m) {
			continue
		}
		if c.Confirm == nil {
			return c, nil
		}
		claim, err := c.Confirm(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s seems to have %s, as Unit %s has: %w", c, m.Claim.Shown, m.Unit, err)
		}
		if claim != nil && claim.Key == m.Claim.Key {
			return c, nil
		}
	}
	return nil, nil
}

// ConflictError returns the error for a Unit whose claim belongs to other.
func ConflictError(m, other *Claimant) error {
	message := fmt.Sprintf("%s also has %s: each would destroy the other's resources", other, m.Claim.Shown)
	fix := Remedy(m, other)
	if m.Authored == nil {
		return &SharedError{Unit: m.Unit, Environment: m.Environment, Shown: m.Claim.Shown, Other: other.String(), Fix: fix}
	}
	line, column := m.Authored.Spec.Locate(m.Claim.Pointer)
	return &document.Error{File: m.Authored.File, Line: line, Column: column,
		Pointer: m.Authored.At + "/spec" + m.Claim.Pointer, Message: message, Fix: fix}
}

// Remedy explains how to resolve a shared claim.
func Remedy(m, other *Claimant) string {
	own := "give Unit " + m.Unit + " one of its own"
	switch unauthored := other.Desired && other.UID != ""; {
	case unauthored && other.Environment == m.Environment:
		return fmt.Sprintf("if %s was renamed, %s; otherwise %s", other.Unit, renameRemedy(m, other), own)
	case unauthored:
		return fmt.Sprintf("if %s was moved from %s to %s, stop managing it there, which destroys nothing, and run this again: %s; otherwise %s",
			other.Unit, other.Environment, m.Environment, other.releaseCommand(), own)
	case other.Environment != m.Environment:
		return own + ": a copied document keeps the settings of the one that it was copied from"
	}
	return own
}

// renameRemedy explains how a Unit takes over the claim of its earlier name.
func renameRemedy(renamed, earlier *Claimant) string {
	remedy := fmt.Sprintf("add movedFrom: %s to the spec of %s", earlier.Unit, renamed.Unit)
	if from, to := resource.StackOf(earlier.Unit), resource.StackOf(renamed.Unit); from != "" && to != "" && from != to {
		remedy = fmt.Sprintf("add movedFrom: %s to the spec of the Stack %s", from, to)
	}
	if earlier.Deleting {
		return "remove its deletion mark with --cancel and " + remedy
	}
	return remedy
}

// releaseCommand returns the command that stops managing a desired Unit, or its Stack, and keeps the resources.
func (c *Claimant) releaseCommand() string {
	if stack := resource.StackOf(c.Unit); stack != "" {
		return fmt.Sprintf("gitopsctr delete stack --environment %s --name %s --keep-resources", c.Environment, stack)
	}
	return fmt.Sprintf("gitopsctr delete unit --environment %s --name %s --uid %s --keep-resources", c.Environment, c.Unit, c.UID)
}
