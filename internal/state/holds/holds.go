// Package holds stores the holds of an environment. A hold stops documents from changing some Units until an operator lifts it. A rollback
// places one, and so does the hold command.
//
// Holds are on a branch of their own, so that placing one changes no desired state and needs no review. This package knows which
// Units a hold lists. Package origin decides how the holds affect each Unit.
package holds

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Hold is the effect of one rollback or one hold command. All lists are sorted.
type Hold struct {
	Environment string `json:"environment"`
	// DesiredRef is the environment's desired branch.
	DesiredRef string `json:"desiredRef"`
	// From is the desired commit at which the hold was placed. Target is the commit that a rollback restored, and "" for a manual hold.
	From   string `json:"fromDesiredRevision"`
	Target string `json:"targetDesiredRevision"`
	Reason string `json:"reason"`
	// Units are frozen: documents may not change them.
	Units []string `json:"units"`
	// Unchanged are the other Units that a rollback covered. They already had the earlier documents, and are not frozen.
	Unchanged []string `json:"unchangedUnits"`
	// AddedProducers has, for each restored Unit, the producers of its Artifacts that the rollback added. They are lifted with that Unit.
	AddedProducers map[string][]string `json:"addedProducers,omitzero"`
	// Waiting are the Units of a manual hold whose published change still waited for values.
	Waiting []string `json:"waitingUnits,omitzero"`
	// All extends a manual hold to Units that do not exist yet, apart from those in Except.
	All    bool     `json:"allUnits,omitzero"`
	Except []string `json:"exceptUnits,omitzero"`
	// Tree is set for a rollback behind a change gate: it is the Git tree ID of the proposed commit. The hold is in force only once
	// a commit with that tree is on the desired branch. Tree is "" for any other hold.
	Tree string `json:"candidateTree"`
	// At is when the hold was placed, and By the user or run that placed it.
	At time.Time `json:"at"`
	By string    `json:"by"`
	// Nonce distinguishes holds that one user places within a second. A run for a stage sets it to the SharedID.
	Nonce string `json:"nonce,omitzero"`
}

// IsRollback reports whether a rollback placed the hold.
func (h Hold) IsRollback() bool { return h.Target != "" }

// Freezes reports whether documents may not change or create a Unit.
func (h Hold) Freezes(unit string) bool {
	return contains(h.Units, unit) || (h.All && !contains(h.Except, unit))
}

// Restores reports whether the hold's rollback covered a Unit, with or without a change.
func (h Hold) Restores(unit string) bool {
	return h.IsRollback() && (contains(h.Units, unit) || contains(h.Unchanged, unit))
}

// Waits reports whether a Unit had a published change that waited for values when the hold was placed.
func (h Hold) Waits(unit string) bool { return contains(h.Waiting, unit) }

const idLength = 16

// ID identifies a hold. It stays the same when single Units are lifted, and when the same rollback is proposed again.
func (h Hold) ID() string {
	parts := []string{h.From, h.Target, h.Tree}
	if h.Tree == "" {
		parts = append(parts, h.Reason, h.By, h.At.UTC().Format(time.RFC3339), h.Nonce)
	}
	return idOf(parts)
}

// SharedID returns the ID that the hold shares with those which the same run has placed in the other members of a stage, or "". The
// members run in parallel, so none can know the others' own IDs.
func (h Hold) SharedID() string {
	if !IsID(h.Nonce) {
		return ""
	}
	return h.Nonce
}

// NewSharedID returns the SharedID for the run that some facts identify.
func NewSharedID(facts ...string) string { return idOf(facts) }

func idOf(parts []string) string {
	return document.SHA256Hex([]byte(strings.Join(parts, "\x00")))[:idLength]
}

// IsID reports whether a string has the form of a hold's ID.
func IsID(id string) bool { return len(id) == idLength && strings.Trim(id, "0123456789abcdef") == "" }

// LiftCommand returns the command line that lifts this hold and no other.
func (h Hold) LiftCommand() string { return List{h}.LiftCommand() }

// Text returns a message that says who placed the hold, when and why, and which Units it freezes.
func (h Hold) Text() string {
	event := h.Environment + " was put on hold"
	if h.IsRollback() {
		event = fmt.Sprintf("%s was rolled back to %.12s", h.Environment, h.Target)
	}
	return fmt.Sprintf("%s by %s on %s (%s): until the hold is lifted nothing is applied that changes %s",
		event, cmp.Or(h.By, "an unknown user"), h.At.UTC().Format("2006-01-02 15:04 UTC"), h.Reason, h.Scope())
}

// Scope names the frozen Units for a message.
func (h Hold) Scope() string {
	switch {
	case !h.All:
		return wording.Some(h.Units, 5)
	case len(h.Except) > 0:
		return "any Unit except " + wording.Some(h.Except, 5)
	}
	return "any Unit"
}

// FreedBy returns the frozen Units that a lift of some Units frees from the hold, sorted.
func (h Hold) FreedBy(units []string) []string {
	return slices.DeleteFunc(h.withAddedProducers(units), func(unit string) bool { return !h.Freezes(unit) })
}

// withAddedProducers returns some Units and, transitively, the producers that the rollback added for them, sorted.
func (h Hold) withAddedProducers(units []string) []string {
	return graph.Reachable(units, func(unit string) []string { return h.AddedProducers[unit] })
}

// without returns the hold after some of its Units were lifted.
func (h Hold) without(units []string) Hold {
	units = h.withAddedProducers(units)
	lifted := func(unit string) bool { return slices.Contains(units, unit) }
	h.Units = slices.DeleteFunc(slices.Clone(h.Units), lifted)
	h.Unchanged = slices.DeleteFunc(slices.Clone(h.Unchanged), lifted)
	if h.All {
		h.Except = lists.Union(h.Except, units)
	}
	return h
}

func contains(sorted []string, unit string) bool {
	_, found := slices.BinarySearch(sorted, unit)
	return found
}
