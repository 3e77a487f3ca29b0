// Package ownership keeps two Units from managing the same resource, such as a Terraform state: each would destroy the other's work.
//
// Such a resource is a Unit's claim. Before publishing, the Analyzer finds claims by static analysis of the documents and of the
// desired Units of all environments. Before making changes, a driver checks its actual claim with the Guard.
package ownership

import (
	"context"
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Claimant is a Unit with its claim.
type Claimant struct {
	Environment, Unit string
	// Where is the document: a file, or a file on a branch.
	Where string
	UID   string
	Claim driver.Claim
	// Desired reports that the Unit is on a desired branch, and Deleting that it is marked for deletion.
	Desired, Deleting bool
	// cancel is the operation that cancels its deletion, if that is still possible. In sets it.
	cancel []remedy.Remedy
	// Authored is the Unit's authored document, or nil if this run does not have it.
	Authored *resource.AuthoredUnit
	// Confirm returns the claim at the Unit's own revision. It is set only if Claim was found in the source of another revision,
	// and may therefore be wrong.
	Confirm func(context.Context) (*driver.Claim, error)
}

// Same reports whether both are the same Unit.
func (c *Claimant) Same(o *Claimant) bool { return c.Environment == o.Environment && c.Unit == o.Unit }

// In returns the Claimant with the facts of an environment's state that advice needs. It changes none of another environment.
func (c *Claimant) In(state *observed.State) *Claimant {
	if !c.Deleting || c.Environment != state.Environment {
		return c
	}
	marked := *c
	marked.cancel = finalizer.CancelRemedy(state, c.Unit)
	return &marked
}

func (c *Claimant) String() string {
	return fmt.Sprintf("Unit %s of environment %s (%s)", c.Unit, c.Environment, c.Where)
}

// A SharedError refuses to run a Unit on something that another Unit manages.
type SharedError struct {
	// Unit and Environment name the refused Unit. Shown describes the shared resource, and Other the Unit that also has it.
	Unit, Environment, Shown, Other string
	advice
}

// An advice says how to resolve a shared claim. The remedies are the operations that its text names.
type advice struct {
	text     string
	remedies []remedy.Remedy
}

// Offered implements remedy.Offerer.
func (e *SharedError) Offered() []remedy.Remedy { return e.remedies }

func (e *SharedError) Error() string {
	return fmt.Sprintf("Unit %s of environment %s and %s both have %s, and each would destroy the other's resources; %s",
		e.Unit, e.Environment, e.Other, e.Shown, e.text)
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
	fix := adviceFor(claimant, other)
	if claimant.Authored == nil {
		return &SharedError{Unit: claimant.Unit, Environment: claimant.Environment, Shown: claimant.Claim.Shown, Other: other.String(), advice: fix}
	}
	finding := claimant.Authored.ErrorAt(claimant.Claim.Pointer, message, fix.text)
	if len(fix.remedies) == 0 {
		return finding
	}
	return offeringFinding{finding, fix.remedies}
}

// An offeringFinding is an error in a document whose Fix names operations. Pages keep that Fix, because it says when they are right.
type offeringFinding struct {
	finding  *document.Error
	remedies []remedy.Remedy
}

func (e offeringFinding) Error() string { return e.finding.Error() }
func (e offeringFinding) Unwrap() error { return e.finding }

// Explain implements report.Explainer.
func (e offeringFinding) Explain() *report.Explanation {
	return report.Explain("two Units would destroy each other's resources").Quoting(e.finding.Message, e.finding.Fix).Offering(e.remedies...)
}

// adviceFor explains how to resolve a shared claim.
func adviceFor(claimant, other *Claimant) advice {
	own := "give Unit " + claimant.Unit + " one of its own"
	switch isDesired := other.Desired && other.UID != ""; {
	case isDesired && other.Environment == claimant.Environment:
		rename := renameAdvice(claimant, other)
		return advice{fmt.Sprintf("if %s was renamed, %s; otherwise %s", other.Unit, rename.text, own), rename.remedies}
	case isDesired:
		release := other.remedy(remedy.StopManaging)
		return advice{fmt.Sprintf("if %s was moved from %s to %s, stop managing it there, which destroys nothing, and run this again: %s; otherwise %s",
			other.Unit, other.Environment, claimant.Environment, release.Command(), own), []remedy.Remedy{release}}
	case other.Environment != claimant.Environment:
		return advice{text: own + ": a copied document keeps the settings of the one that it was copied from"}
	}
	return advice{text: own}
}

// teardownAdvice explains how to finish or cancel the deletion of a Unit whose claim another Unit has.
func teardownAdvice(deleted, other *Claimant) advice {
	if !other.Desired && other.Environment == deleted.Environment {
		rename := renameAdvice(other, deleted)
		return advice{fmt.Sprintf("nothing was destroyed. If %s was renamed, %s", deleted.Unit, rename.text), rename.remedies}
	}
	release := deleted.remedy(remedy.StopManaging)
	return advice{fmt.Sprintf("nothing was destroyed. To stop managing %s and leave everything to %s: %s", deleted.Unit, other.Unit, release.Command()),
		[]remedy.Remedy{release}}
}

// renameAdvice explains how a Unit takes over the claim of its earlier name.
func renameAdvice(renamed, earlier *Claimant) advice {
	text := fmt.Sprintf("add movedFrom: %s to the spec of %s", earlier.Unit, renamed.Unit)
	switch from, to := resource.StackOf(earlier.Unit), resource.StackOf(renamed.Unit); {
	case from == "" || to == "":
	case from == to: // every Stack of the template would claim a qualified name
		text = fmt.Sprintf("add movedFrom: %s to the spec of %s in the template", path.Base(earlier.Unit), path.Base(renamed.Unit))
	default:
		text = fmt.Sprintf("add movedFrom: %s to the spec of the Stack %s", from, to)
	}
	switch {
	case !earlier.Deleting:
		return advice{text: text}
	case earlier.cancel != nil:
		return advice{text + ", and remove its deletion mark with " + earlier.cancel[0].Command(), earlier.cancel}
	}
	release := earlier.remedy(remedy.StopManaging) // it is too late to cancel the deletion
	return advice{"stop managing it, which destroys nothing more, and run this again: " + release.Command(), []remedy.Remedy{release}}
}

// remedy returns an operation on the deletion of a desired Unit, or of its Stack.
func (c *Claimant) remedy(op remedy.Operation) remedy.Remedy {
	if stack := resource.StackOf(c.Unit); stack != "" {
		return remedy.Remedy{Operation: op, Environment: c.Environment, Kind: "stack", Name: stack}
	}
	return remedy.Remedy{Operation: op}.About(c.Environment, c.Unit, c.UID)
}
