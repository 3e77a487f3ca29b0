package stage

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A heldUnit is the counterpart of a change in an earlier stage that holds its service, or an undeclared producer or consumer.
// Teams place such a hold to halt a suspect release, so it stops every change that may be a part of one.
type heldUnit struct {
	releasedUnit
	in *target
	// graph has the Units of that stage.
	graph *selection.Graph
	// holds are oldest first, and not empty.
	holds holds.List
}

func (u heldUnit) lastHold() holds.Hold { return u.holds[len(u.holds)-1] }

// explain says which service is on hold.
func (u heldUnit) explain() *report.Explanation {
	origins := u.in.view.Origins()
	if len(origins.Freezing(u.graph.ServiceOf(u.name).Units)) > 0 {
		return u.holds.Explain("it is on hold in `%s`", u.in.name)
	}
	frozen := slices.DeleteFunc(u.graph.Related([]string{u.name}), func(name string) bool { return !origins.Hold(name).Frozen() })
	return u.holds.Explain("its change goes with %s, on hold in `%s`", report.Names(u.graph.ServiceNames(frozen)), u.in.name)
}

// versionBefore returns the version that the Unit had when a hold was placed.
func (u heldUnit) versionBefore(ctx context.Context, h holds.Hold) history.Version {
	return history.VersionOf(u.in.op.Environments.UnitAt(ctx, h.From, u.current))
}

// followHolds leaves out the service of a change whose counterpart is held. It reports whether the change is unrelated to the held
// release, in which case that release need not have passed either.
func (c *check) followHolds(ctx context.Context, own *release, ch change, u heldUnit) (unrelated bool, err error) {
	if c.isRestored(ctx, ch, u) {
		return false, nil
	}
	if unrelated, err := c.isOwnSetting(ctx, ch, u); unrelated || err != nil {
		return unrelated, err
	}
	c.leaveOut(own, ch.name, selection.Obstacle{Cause: selection.HeldUpstream, Remedy: new(u.holds.Remedy()), Because: u.explain()})
	return false, nil
}

// isRestored reports whether a change brings the version that a rollback has restored and deployed. A manual hold that follows the
// rollback makes that version suspect too.
func (c *check) isRestored(ctx context.Context, ch change, u heldUnit) bool {
	covered := u.lastHold().IsRollback() && u.in.view.Origins().Hold(u.current).Restored()
	if !covered || u.Waits() {
		return false
	}
	if status, err := u.in.view.State.Status(u.current); err != nil || !history.CleanOrPublished.Accepts(status) {
		return false
	}
	compare := c.comparer(u.in, u.releasedUnit)
	restored := u.in.history.Current(u.current)
	if !compare.Same(ctx, restored, u.Version) || len(compare.NewValues(restored, u.Version)) > 0 {
		return false
	}
	// If each environment names its version in its own document, this one may still be given the withdrawn version.
	return !slices.ContainsFunc(ch.fields(), func(field string) bool {
		return !history.SameValue(field, ch.Version, restored) && u.hadValue(ctx, field, ch.Version)
	})
}

// isOwnSetting reports whether a change consists of fields and files that only the job's environment gets.
func (c *check) isOwnSetting(ctx context.Context, ch change, u heldUnit) (bool, error) {
	complete := ch.Spec != nil && ch.running.Spec != nil && u.Spec != nil
	sameUnit := ch.Kind == ch.running.Kind && ch.name == ch.current
	if !complete || !sameUnit || len(ch.values) > 0 || c.sharesFiles(ctx, ch, u) {
		return false, nil
	}
	fields := ch.fields()
	if len(fields) == 0 {
		return true, nil
	}
	isShared := func(field string) bool {
		return history.SameValue(field, ch.Version, u.Version) || u.hadValue(ctx, field, ch.Version)
	}
	if slices.ContainsFunc(fields, isShared) {
		return false, nil
	}
	// A template may give each environment another value, so also compare what the same commits do to the counterpart.
	base, err := c.commitBefore(ctx, ch)
	if err != nil {
		return false, err
	}
	theirs, err := u.in.releaseAt(ctx, base)
	before, declared := theirs.find(u.current)
	if !declared || before.Waits() || before.Kind != u.Kind {
		return false, err
	}
	return !overlap(fields, c.comparer(u.in, u.releasedUnit).Edits(ctx, before.Version, u.Version)), nil
}

// sharesFiles reports whether a change may bring new files that the counterpart gets too.
func (c *check) sharesFiles(ctx context.Context, ch change, u heldUnit) bool {
	switch {
	case slices.Contains(ch.edits, "/source"): // the files are not known
		return true
	case len(ch.fields()) == len(ch.edits), u.Source == nil:
		return false
	}
	files, err := c.files.Changed(ctx, inputs.OfSpec(u.in.name, u.Kind, u.Spec), ch.running.Source.Revision, ch.Source.Revision)
	return err != nil || len(files) > 0
}

// commitBefore returns an applied source commit that gives the Unit of a change its running version, or "".
func (c *check) commitBefore(ctx context.Context, ch change) (string, error) {
	revisions := []string{c.own.view.Desired.Revision()}
	if receipt, _ := c.own.view.State.Receipt(ch.current); receipt != nil && receipt.DesiredRevision != "" { // an invalid one names none
		revisions = append(revisions, receipt.DesiredRevision)
	}
	for _, revision := range revisions {
		commit, err := c.appliedCommit(ctx, revision)
		if err != nil {
			return "", err
		}
		r, err := c.own.releaseAt(ctx, commit)
		if err != nil {
			return "", err
		}
		if u, declared := r.find(ch.current); declared && !u.Waits() && c.comparer(c.own, u).Same(ctx, ch.running, u.Version) {
			return commit, nil
		}
	}
	return "", nil
}

// hadValue reports whether the Unit had a version's value in a field when one of its holds was placed.
func (u heldUnit) hadValue(ctx context.Context, field string, v history.Version) bool {
	return slices.ContainsFunc(u.holds, func(h holds.Hold) bool { return history.SameValue(field, v, u.versionBefore(ctx, h)) })
}

// fields returns the edits that are JSON Pointers, not files.
func (ch change) fields() []string {
	return slices.DeleteFunc(slices.Clone(ch.edits), func(edit string) bool { return !strings.HasPrefix(edit, "/") })
}

// overlap reports whether a JSON Pointer of one list equals or contains one of the other.
func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(x string) bool {
		return slices.ContainsFunc(b, func(y string) bool { return strings.HasPrefix(x+"/", y+"/") || strings.HasPrefix(y+"/", x+"/") })
	})
}
