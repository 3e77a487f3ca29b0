// Package ownership knows what a Unit alone may manage, and says when two Units would destroy each other's work. Its Analyzer reads the sources
// of Units, at any revision, without running anything.
//
// What a Unit alone may manage, a Terraform state for example, is its claim. Two Units with one claim destroy each other's
// resources: each takes what the other made for something that its own source does not have any more. So a claim is looked for
// among the documents of a run, the desired Units of its environment and those of all other environments of the Project,
// before anything is published or run, and again by the driver, which knows it for certain, before it does anything.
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
	// Desired tells that the Unit is on a desired ref; Deleting that it is marked there.
	Desired, Deleting bool
	// Authored is its document in this run, nil for others.
	Authored *resource.AuthoredUnit
	// Confirm looks again where the claim was read from the source of another revision than the Unit's own.
	Confirm func(context.Context) (*driver.Claim, error)
}

// Same tells whether both are one Unit.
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

// Conflict is a Unit that really claims what m claims, nil when there is none. A Unit of this run comes first: its document is
// the one at hand.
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

// Fault is that of a document that claims what another Unit has.
func Fault(m, other *Claimant) error {
	message := fmt.Sprintf("%s also has %s: each would destroy the other's resources", other, m.Claim.Shown)
	fix := Remedy(m, other)
	if m.Authored == nil {
		return &SharedError{Unit: m.Unit, Environment: m.Environment, Shown: m.Claim.Shown, Other: other.String(), Fix: fix}
	}
	line, column := m.Authored.Spec.Locate(m.Claim.Pointer)
	return &document.Error{File: m.Authored.File, Line: line, Column: column,
		Pointer: m.Authored.At + "/spec" + m.Claim.Pointer, Message: message, Fix: fix}
}

// Remedy says what to do about a shared claim.
func Remedy(m, other *Claimant) string {
	own := "give Unit " + m.Unit + " one of its own"
	if other.Desired && other.Authored == nil && other.UID != "" {
		command := fmt.Sprintf("gitopsctr delete unit --environment %s --name %s --uid %s --keep-resources",
			other.Environment, other.Unit, other.UID)
		moved := fmt.Sprintf("%s was renamed to %s, stop managing the old name", other.Unit, m.Unit)
		if other.Environment != m.Environment {
			moved = fmt.Sprintf("%s was moved from %s to %s, stop managing it there", other.Unit, other.Environment, m.Environment)
		}
		return fmt.Sprintf("if %s, which destroys nothing, and run this again: %s; otherwise %s", moved, command, own)
	}
	if other.Environment != m.Environment {
		return own + ": a copied document keeps the settings of the one that it was copied from"
	}
	return own
}
