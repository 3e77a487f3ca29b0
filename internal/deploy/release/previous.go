package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Previous is the name of the state that Search.Previous finds.
const Previous = "previous"

// Previous returns the newest desired commit at which the selection was deployed in another version than the present one, and that was
// not rolled back.
//
// While a rollback of the selection is not deployed, it returns that rollback's target. Repeating the command, for example with an
// approval code, then finishes the rollback instead of going back further.
func (s Search) Previous(ctx context.Context) (revision string, err error) {
	h := s.newHistory()
	now := s.present()
	selected := h.scope.named(now.State)
	var pending []string // the Units that are not deployed in the present version
	var oldest *state    // the state since which the selection has had that version
	var left bool        // the walk has passed that state
	var undo *rollback   // the rollback that produced that state, if any
	err = h.walk(ctx, func(at *state) (more bool, err error) {
		named := h.scope.named(at.State)
		if len(named) == 0 && len(selected) > 0 { // the service did not exist yet
			return false, nil
		}
		if oldest == nil {
			if pending, err = h.undeployed(ctx, at, selected); err != nil {
				return false, err
			}
		}
		if undo != nil && undo.Restores(at.commit) { // it has kept the newer Units, and so would a second rollback
			selected = slices.DeleteFunc(selected, func(name string) bool { return h.unitIn(at, name) == nil })
		}
		if len(h.changed(ctx, at, now, union(named, selected))) == 0 {
			oldest = at
			return true, nil
		}
		if !left {
			left = true
			undo = h.rollbackThatProduced(oldest)
			if undo != nil && slices.ContainsFunc(undo.Units, func(name string) bool { return slices.Contains(pending, name) }) {
				revision = undo.Target
				return false, nil
			}
		}
		if rollback, _ := h.withdrawal(ctx, at, named); rollback != nil {
			return true, nil
		}
		undeployed, err := h.undeployed(ctx, at, named)
		if len(undeployed) == 0 {
			revision = at.commit.Revision()
		}
		return revision == "", err
	})
	if err != nil {
		return "", err
	}
	subject := cmp.Or(wording.All(s.Names), "its Units")
	if revision == "" {
		return "", fmt.Errorf("%s has no previous state of %s that was deployed and not rolled back; history --complete lists all deployed states",
			s.View.Environment, subject)
	}
	s.Reader.Emit(report.Notef("RELEASE", "the previous state is the desired commit %s", report.Abbreviate(revision)))
	return revision, nil
}

// rollbackThatProduced returns the visited rollback whose result is the given state, or nil.
func (h *history) rollbackThatProduced(result *state) *rollback {
	for _, r := range h.rollbacks {
		if r.result == result {
			return &r
		}
	}
	return nil
}

// changed returns the present names of those of some Units that have different versions in two states. A new output is no new version
// of its consumer if the producer is compared too, or belongs to another service.
func (h *history) changed(ctx context.Context, a, b *state, units []string) (names []string) {
	for _, name := range units {
		name = h.renames.Of(name)
		was, is := h.unitIn(a, name), h.unitIn(b, name)
		isOutput := func(ref *expression.Reference) bool {
			return ref.Kind == expression.FromReceipt && (slices.Contains(units, ref.Unit) || !b.graph.SameService(is.Name, ref.Unit))
		}
		same := was == is
		if was != nil && is != nil {
			same = was.Blob == is.Blob ||
				(b.origins.Recorded(is).EqualExcept(h.settings(was), h.settings(is), isOutput) && h.sameFiles(ctx, was, is))
		}
		if !same {
			names = append(names, name)
		}
	}
	return union(names)
}

// unitIn returns the Unit of a state that now has the given name, or nil if it is missing or being deleted.
func (h *history) unitIn(at *state, name string) *observed.Unit {
	for _, candidate := range append([]string{name}, h.View.State.FormerNames(name)...) {
		if u := at.Unit(candidate); u != nil && u.Metadata.Deletion == nil {
			return u
		}
	}
	return nil
}

// settings returns a Unit's spec with the present names of its producers, and without the commit and hash of its files.
func (h *history) settings(u *observed.Unit) *document.Node {
	spec := h.renames.Spec(u.Kind, u.Spec)
	if u.SourceRevision() == "" {
		return spec
	}
	return spec.With("source", spec.Get("source").Without("revision").Without("inputHash"))
}

func (h *history) sameFiles(ctx context.Context, a, b *observed.Unit) bool {
	return h.files.Same(ctx, inputs.OfDesired(h.View.Environment, a.Unit), a.SourceRevision(), b.SourceRevision())
}
