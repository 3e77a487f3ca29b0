package operation

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A question may wait for hours, and locks nothing meanwhile. So an answer counts only while its Units are as they were when it was asked.
// A Unit is overtaken if another run has since published or deployed it.

// Settle calls ask, reads the branches again after each answer, and repeats ask if they have moved. ask must write nothing, and uses
// Stands to decide whether to prompt again. Settle returns the last view that it has read, also after an error.
func (c *Confirmation) Settle(ctx context.Context, view *environment.View, ask func(*environment.View) error) (*environment.View, error) {
	begun := c.begun
	for {
		c.begun = begun // an outdated answer has led to nothing
		answers := c.answers
		if err := ask(view); err != nil {
			return view, err
		}
		if c.answers == answers {
			c.begun = c.begun || answers > 0
			return view, nil
		}
		next, err := view.Refresh(ctx, nil)
		if err != nil || HeadsOf(next).equal(HeadsOf(view)) {
			return next, err
		}
		view = next
	}
}

// Stands reports whether the user has answered, and none of the Units that the run would change in a view has been overtaken since.
// Otherwise the caller must ask about that view.
func (c *Confirmation) Stands(view *environment.View, units []string) bool {
	c.subjects = units
	if c.basis != nil && c.answers > 0 {
		overtaken := HeadsOf(view).Overtaken(*c.basis, units)
		if len(overtaken) == 0 {
			return true
		}
		c.Expire(overtaken)
	}
	c.basis = new(HeadsOf(view))
	return false
}

// Expire forgets the confirmed actions because some Units were overtaken.
func (c *Confirmation) Expire(overtaken []string) {
	c.confirmer.Emit(OvertakenNote(overtaken))
	clear(c.confirmed)
	c.basis = nil
}

// OvertakenNote explains why a question is repeated.
func OvertakenNote(units []string) report.Note {
	return report.Notef("WARN", "another run has changed %s meanwhile, so your answer no longer applies", wording.Some(units, 10))
}

// Heads are the desired and the observed commit of an environment at one moment.
type Heads struct{ Desired, Observed *gitstate.Snapshot }

// HeadsOf returns the commits of a view.
func HeadsOf(view *environment.View) Heads { return Heads{view.Desired, view.Observed} }

func (h Heads) equal(other Heads) bool {
	return h.Desired.Revision() == other.Desired.Revision() && h.Observed.Revision() == other.Observed.Revision()
}

// Overtaken returns those of the Units whose desired document or records of driver runs differ from the earlier ones, sorted.
func (h Heads) Overtaken(earlier Heads, units []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(units))), func(name string) bool {
		return slices.Equal(h.blobs(name), earlier.blobs(name))
	})
}

// blobs identifies a Unit's deployment and attempt records, its desired document and its Receipt.
func (h Heads) blobs(unit string) []string {
	ids := []string{h.Observed.BlobID(records.DeploymentPath(unit)), h.Observed.BlobID(records.AttemptPath(unit))}
	for _, path := range resource.Representations(resource.UnitsPath + "/" + unit) {
		ids = append(ids, h.Desired.BlobID(path), h.Observed.BlobID(path))
	}
	return ids
}
