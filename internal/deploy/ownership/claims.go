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

// A Claimant is a Unit with its claim.
type Claimant struct {
	Environment, Unit, Kind string
	// Where is the document: a file, or a file on a branch.
	Where string
	UID   string
	Claim driver.Claim
	// Desired reports that the Unit is on a desired branch, and Deleting that it is marked for deletion.
	Desired, Deleting bool
	// Authored is the Unit's authored document, or nil if this run does not have it.
	Authored *resource.AuthoredUnit
	// Confirm returns the claim at the Unit's own revision. It is set only if Claim was found in the source of another revision,
	// and may therefore be wrong.
	Confirm func(context.Context) (*driver.Claim, error)
}

// Same reports whether both are the same Unit.
func (c *Claimant) Same(o *Claimant) bool { return c.Environment == o.Environment && c.Unit == o.Unit }

func (c *Claimant) String() string {
	return fmt.Sprintf("Unit %s of environment %s (%s)", c.Unit, c.Environment, c.Where)
}

// A SharedError refuses to run a Unit on something that another Unit manages.
type SharedError struct {
	// Unit and Environment name the refused Unit. Shown describes the shared resource, and Other the Unit that also has it.
	Unit, Environment, Shown, Other string
	// Fix is the remedy.
	Fix string
}

func (e *SharedError) Error() string {
	return fmt.Sprintf("Unit %s of environment %s and %s both have %s, and each would destroy the other's resources; %s",
		e.Unit, e.Environment, e.Other, e.Shown, e.Fix)
}

// Conflict returns the first other Unit that has the same claim as claimant, or nil. all are the Units that seem to have it. Those with
// a Confirm function count only if their own revision has the claim too.
func Conflict(ctx context.Context, claimant *Claimant, all []*Claimant) (*Claimant, error) {
	for _, c := range all {
		if c == claimant || c.Same(claimant) {
			continue
		}
		if c.Confirm == nil {
			return c, nil
		}
		claim, err := c.Confirm(ctx)
		if err != nil {
			return nil, fmt.Errorf("%s seems to have %s, as Unit %s has: %w", c, claimant.Claim.Shown, claimant.Unit, err)
		}
		if claim != nil && claim.Key == claimant.Claim.Key {
			return c, nil
		}
	}
	return nil, nil
}

// ConflictError returns the error for a Unit whose claim belongs to other.
func ConflictError(claimant, other *Claimant) error {
	message := fmt.Sprintf("%s also has %s: each would destroy the other's resources", other, claimant.Claim.Shown)
	fix := Remedy(claimant, other)
	if claimant.Authored == nil {
		return &SharedError{Unit: claimant.Unit, Environment: claimant.Environment, Shown: claimant.Claim.Shown, Other: other.String(), Fix: fix}
	}
	line, column := claimant.Authored.Spec.Locate(claimant.Claim.Pointer)
	return &document.Error{File: claimant.Authored.File, Line: line, Column: column,
		Pointer: claimant.Authored.At + "/spec" + claimant.Claim.Pointer, Message: message, Fix: fix}
}

// Remedy explains how to resolve a shared claim.
func Remedy(claimant, other *Claimant) string {
	own := "give Unit " + claimant.Unit + " one of its own"
	switch isDesired := other.Desired && other.UID != ""; {
	case isDesired && other.Environment == claimant.Environment:
		return fmt.Sprintf("if %s was renamed, %s; otherwise %s", other.Unit, renameRemedy(claimant, other), own)
	case isDesired:
		return fmt.Sprintf("if %s was moved from %s to %s, stop managing it there, which destroys nothing, and run this again: %s; otherwise %s",
			other.Unit, other.Environment, claimant.Environment, other.releaseCommand(), own)
	case other.Environment != claimant.Environment:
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
