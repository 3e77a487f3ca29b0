package apply

import "github.com/gitopsctr/gitopsctr/internal/state/selection"

// LeftOut returns the services that the Applier's candidates have left out so far, sorted. A build without documents releases no
// service, and passes on those that the promotion before it left out.
func (a *Applier) LeftOut() selection.Exclusions {
	if a.Documents().FromDesiredState {
		return a.Builder.Request.LeaveOut
	}
	return a.built.Excluded
}

// LeavesOut reports whether the Applier's candidates omit the document of a Unit.
func (a *Applier) LeavesOut(unit string) bool { return a.built.Excluded.Has(unit) }
