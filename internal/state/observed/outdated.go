package observed

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Outdated holds the inputs that differ from their producers' current values, by consumer. Package freshness computes it.
type Outdated map[string][]OutdatedInput

// An OutdatedInput is a Receipt or Artifact that has changed in a way that concerns one consumer.
type OutdatedInput struct {
	// UnitBlob is the consumer's desired document that was checked.
	UnitBlob string
	// Producer is the present name, whereas References may have an earlier one. Artifact is "" for the producer's Receipt.
	Producer, Artifact string
	// Change describes the difference. It contains no values except image digests.
	Change string
	// References are the fields that read the input, nil if they are not known.
	References []*expression.Reference
	// Removed is set if the producer no longer has one of those values, so that the consumer's present document cannot get it.
	Removed bool
	Remedy  Remedy
}

// A Remedy is the step that brings an outdated input up to date.
type Remedy int

// The remedies.
const (
	ApplyDocuments Remedy = iota // the desired document needs the new value
	Rerun                        // the value is not recorded, so the driver reads it itself
	ResolveAgain                 // a rollback restored both Units; a converge needs no documents for this
	AwaitProducer                // the restored producer has to be resolved again first
	LiftHold                     // a hold pins the value, so it is not pending work
)

// WithOutdated returns a State whose Status reports these outdated inputs. Without any, a status only says whether a Unit's own
// document is deployed, which is all that matters for a past state.
func (s *State) WithOutdated(o Outdated) *State {
	next := *s
	next.outdated = o
	return &next
}

// OutdatedInputs returns the outdated inputs of a Unit that have one of the remedies.
func (s *State) OutdatedInputs(name string, remedies ...Remedy) []OutdatedInput {
	u := s.Unit(name)
	return slices.DeleteFunc(slices.Clone(s.outdated[name]), func(in OutdatedInput) bool {
		return u == nil || in.UnitBlob != u.Blob || !slices.Contains(remedies, in.Remedy)
	})
}

// outdatedRules say how outdated inputs change a status: a Unit whose condition is in from, and that has an input with one of the
// remedies, gets the condition to. The first match decides.
var outdatedRules = []struct {
	remedies []Remedy
	from     []Condition
	to       Condition
	advice   reason.List
}{
	{[]Remedy{ResolveAgain, AwaitProducer}, []Condition{Clean, Materialized, Ready}, Wait, nil},
	{[]Remedy{ApplyDocuments}, []Condition{Clean, Materialized}, Wait, reason.NeedsDocuments.List()},
	{[]Remedy{Rerun}, []Condition{Clean}, Ready, nil},
}

// withOutdated returns a status as the first matching rule changes it for the Unit's outdated inputs.
func withOutdated(s *State, status Status) Status {
	for _, rule := range outdatedRules {
		var changes []string
		for _, in := range s.OutdatedInputs(status.Unit, rule.remedies...) {
			changes = append(changes, in.Change)
		}
		if len(changes) > 0 && slices.Contains(rule.from, status.Condition) {
			return Status{Unit: status.Unit, Condition: rule.to, Outdated: true,
				Reason: reason.OutdatedInputs.With(strings.Join(changes, reason.Separator)).And(rule.advice)}
		}
	}
	return status
}
