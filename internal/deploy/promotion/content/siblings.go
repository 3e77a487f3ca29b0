package content

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	releases "github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Sibling is another target of the promotion's source, such as a second region. Its rollbacks are evidence against a release that has
// passed in the source. Only content from the source is compared, because each target has its own documents and own files.
type Sibling struct {
	// View needs only the desired branch.
	View *environment.View
	// Rollbacks are its recent ones, newest first.
	Rollbacks []holds.Rollback
}

// A SiblingRollback is one rollback of a Sibling.
type SiblingRollback struct {
	holds.Rollback
	View *environment.View
}

// MayHaveFix returns the Units whose changes count as the fix of a service that an environment has rolled back: its own, the undeclared
// images that it runs, and the undeclared producers and consumers whose releases the same rollback took back. A consumer that only took the
// restored values is not among them, and neither is another consumer of its producers.
func (r *Release) MayHaveFix(ctx context.Context, files releases.FileComparer, environment string, service selection.Service,
	rollback holds.Rollback) []string {
	withdrawn := slices.DeleteFunc(r.Graph.Related(service.Units), func(name string) bool {
		return !slices.Contains(rollback.Units, name) || !releases.Withdrew(ctx, rollback, name, files, environment)
	})
	return r.Graph.WithUndeclaredImages(r.Graph.WholeServices(slices.Concat(service.Units, withdrawn)))
}

// A part is one piece of the content that a Unit takes from the source: its shared files, a promoted value or its template text.
type part struct {
	unit *unit
	// builds are the files from which the part is built, if it is an Artifact or the source of one.
	builds []sourceenv.Files
	// isIn reports whether a Unit of some state was given the part, even if it still waits for it.
	isIn func(state *sourceenv.EnvironmentState, name string) (bool, error)
}

// findSiblingRollbacks sets Service.RolledBack. It reads the siblings only if a service gets new content.
func (d *draft) findSiblingRollbacks(ctx context.Context) error {
	gained := map[string][]part{}
	for _, name := range d.result.Names() {
		parts, err := d.gainedParts(ctx, d.units[name])
		if err != nil {
			return err
		}
		gained[name] = parts
	}
	for i, service := range d.result.Services {
		if !slices.ContainsFunc(service.Units, func(name string) bool { return len(gained[name]) > 0 }) {
			continue
		}
		found, err := d.siblingRollbackOf(ctx, service.Service, gained)
		if err != nil {
			return err
		}
		d.result.Services[i].RolledBack = found
	}
	return nil
}

// siblingRollbackOf returns a rollback that has withdrawn the release which a service gets, or nil.
func (d *draft) siblingRollbackOf(ctx context.Context, service selection.Service, gained map[string][]part) (*SiblingRollback, error) {
	siblings, err := d.Siblings()
	if err != nil {
		return nil, err
	}
	for _, sibling := range siblings {
		for _, rollback := range sibling.Rollbacks {
			r := SiblingRollback{Rollback: rollback, View: sibling.View}
			withdrew, err := d.withdrewRelease(ctx, r, service, gained)
			if withdrew && err == nil {
				return &r, nil
			}
			if err := gitstate.UnlessLost(ctx, err); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// withdrewRelease reports whether a rollback has withdrawn a part that a service gains, and the service gains nothing that may be the fix.
func (d *draft) withdrewRelease(ctx context.Context, r SiblingRollback, service selection.Service, gained map[string][]part) (withdrew bool, _ error) {
	before, err := d.tracer.At(r.View.Environment, r.Before)
	if err != nil {
		return false, err
	}
	isRestored := func(name string) bool {
		return d.units[name] != nil && slices.Contains(r.Units, d.nameInSibling(before, r, d.units[name]))
	}
	if !slices.ContainsFunc(service.Units, isRestored) {
		return false, nil
	}
	for _, name := range d.result.MayHaveFix(ctx, d.files, r.View.Environment, service, r.Rollback) {
		for _, p := range gained[name] {
			v, err := d.judgePart(ctx, r, before, p)
			if v == possibleFix || err != nil {
				return false, err
			}
			withdrew = withdrew || (v == withdrawn && slices.Contains(service.Units, name))
		}
	}
	return withdrew, nil
}

// A verdict says what the rollback of a sibling means for a part.
type verdict int

const (
	accepted    verdict = iota // the sibling has kept it, or has taken it again
	withdrawn                  // the rollback took it away, and the sibling lacks it now
	possibleFix                // the sibling did not have it before the rollback
)

// judgePart returns the verdict on a part. before is the sibling before its rollback.
func (d *draft) judgePart(ctx context.Context, r SiblingRollback, before *sourceenv.EnvironmentState, p part) (verdict, error) {
	name := d.nameInSibling(before, r, p.unit)
	had, err := p.isIn(before, name)
	if err != nil {
		return accepted, err
	}
	if !had {
		return d.judgeRebuild(ctx, r, name, p)
	}
	for _, later := range []*gitstate.Snapshot{r.Commit, r.View.Desired} {
		state, err := d.tracer.At(r.View.Environment, later)
		if err != nil {
			return accepted, err
		}
		if has, err := p.isIn(state, name); has || err != nil {
			return accepted, err
		}
	}
	return withdrawn, nil
}

// judgeRebuild returns the verdict on a part that the sibling's Unit did not have. It may be another build of the same code.
func (d *draft) judgeRebuild(ctx context.Context, r SiblingRollback, name string, p part) (verdict, error) {
	theirs := sourceenv.Recall{Tracer: d.tracer, Files: d.files, View: r.View, Rollback: r.Rollback, Unit: name}
	if isNoFix, err := theirs.AreNoFix(ctx, p.builds...); !isNoFix || err != nil {
		return possibleFix, err
	}
	ours := theirs
	ours.View = d.Target
	for _, recall := range []sourceenv.Recall{theirs, ours} {
		if lacksCode, err := recall.Rebuilds(ctx, p.builds); !lacksCode || err != nil {
			return accepted, err
		}
	}
	return withdrawn, nil
}

// nameInSibling returns the name of the sibling's Unit that deploys the same thing as u. Among several, it prefers a rolled-back one.
func (d *draft) nameInSibling(before *sourceenv.EnvironmentState, r SiblingRollback, u *unit) string {
	closest := d.finder.Counterparts(before.State, observed.CounterpartKeyOf(u.Name(), u.Unit.Kind, u.Unit.Spec))
	if len(closest) == 0 {
		return u.Name() // it may wait for its first document
	}
	isRestored := func(theirs *observed.Unit) bool { return slices.Contains(r.Units, theirs.Name) }
	return closest[max(0, slices.IndexFunc(closest, isRestored))].Name
}

// gainedParts returns the parts that a released Unit gets, and lacks now.
func (d *draft) gainedParts(ctx context.Context, u *unit) (gained []part, _ error) {
	values, err := d.valueParts(ctx, u)
	if err != nil {
		return nil, err
	}
	target, err := d.tracer.At(d.Target.Environment, d.Target.Desired)
	if err != nil {
		return nil, err
	}
	for _, p := range slices.Concat(d.fileParts(ctx, u), values, d.textParts(ctx, u)) {
		has, err := p.isIn(target, u.formerName())
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return nil, err
		}
		if !has || err != nil { // a lost commit counts as another version
			gained = append(gained, p)
		}
	}
	return gained, nil
}

// fileParts returns the part with the shared files of a Unit, if it has any.
func (d *draft) fileParts(ctx context.Context, u *unit) []part {
	if u.choice.Revision == "" || u.FixedSource || u.counterpart == nil {
		return nil
	}
	isIn := func(state *sourceenv.EnvironmentState, name string) (bool, error) {
		has := state.RevisionOf(name)
		if has == "" {
			return false, nil
		}
		changed, err := d.sharedChanges(ctx, u, has, u.choice.Revision)
		return len(changed) == 0, err
	}
	return []part{{unit: u, builds: []sourceenv.Files{{Name: u.Name(), Inputs: d.inputsOf(u).At(u.choice.Revision)}}, isIn: isIn}}
}

// valueParts returns a part for each value and Artifact that a Unit takes from the promotion.
func (d *draft) valueParts(ctx context.Context, u *unit) (parts []part, _ error) {
	source, err := d.tracer.At(d.From.Environment, d.Source.Desired)
	if err != nil {
		return nil, err
	}
	for _, read := range d.promotedReads(u) {
		builds, err := d.tracer.BuildsOf(ctx, source, read)
		if err != nil {
			return nil, err
		}
		isIn := func(state *sourceenv.EnvironmentState, name string) (bool, error) {
			value := sourceenv.PromotedContent{Unit: name, Reads: []desired.PromotedRead{read}, From: d.Trial.Promoting.From}
			lacks, err := d.tracer.Exceeds(ctx, d.files, value, state)
			return !lacks, err
		}
		parts = append(parts, part{unit: u, builds: builds, isIn: isIn})
	}
	return parts, nil
}

// textParts returns the part with the template text of a Unit, if that comes from the source.
func (d *draft) textParts(ctx context.Context, u *unit) []part {
	t := d.templateOf(u)
	if t == nil || u.counterpart == nil || resource.StackOf(u.counterpart.Name) == "" {
		return nil
	}
	if isOwn := d.shared[t.Name] == nil && !t.Spec.Get("source").Has("fromPromotion"); isOwn {
		return nil
	}
	isIn := func(state *sourceenv.EnvironmentState, name string) (bool, error) {
		supplied, err := d.textOf(ctx, d.source, u.counterpart.Name)
		if err != nil {
			return false, err
		}
		own, err := d.textOf(ctx, state.State, name)
		environment := *d.Target.Configuration
		environment.Name = state.Environment // sameWith reads the rest from the state
		return sameWith(state.State, &environment, name, own, supplied), err
	}
	return []part{{unit: u, isIn: isIn}}
}
