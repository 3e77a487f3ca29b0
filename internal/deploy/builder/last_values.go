package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// PlannedBlob is the placeholder fingerprint of outputs that are planned but have no Receipt yet. No Git blob has
// this ID.
const PlannedBlob = "0000000000000000000000000000000000000000"

// LastValues returns the Predictions with which consumers do not wait for their changed producers, but take their last values.
func LastValues(state *observed.State) Predictions {
	return Predictions{Assumed: func(string) expression.Assumer { return lastValues{state} }}
}

// lastValues assumes the values in the last Receipts and Artifacts.
type lastValues struct{ state *observed.State }

// Assume implements expression.Assumer. An unreadable record has no values.
func (l lastValues) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	value := l.state.LastValue(ref)
	return expression.Evidence{Document: value, Fingerprint: PlannedBlob}, value != nil
}
