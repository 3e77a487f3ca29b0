package inspect

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A CompareRequest selects the two states that gitopsctr diff compares. By default, each desired Unit is compared with its last
// deployed version.
type CompareRequest struct {
	environment.Target
	// Units are those to compare, nil for all.
	Units []string
	// From and To are commits of the desired ref; an empty To is its head.
	From, To string
	// With names another environment, whose Units become the old side of the comparison.
	With string
}

// A Difference is how the desired document of one Unit differs.
type Difference struct {
	Unit string `json:"unit"`
	// Change is "added", "removed" or "changed".
	Change string `json:"change"`
	// Diff is the unified diff of the documents.
	Diff string `json:"diff"`
}

// A side is one of the compared states: the printed desired documents by name.
type side struct {
	name  string
	files map[string]string
}

// Compare returns the differences, sorted by Unit.
func (r *Reader) Compare(ctx context.Context, q CompareRequest) ([]Difference, error) {
	view, err := r.DesiredView(ctx, q.Target)
	if err != nil {
		return nil, err
	}
	from, to, err := r.sides(ctx, q, view.Scope, view)
	if err != nil {
		return nil, err
	}
	names := slices.Concat(slices.Collect(maps.Keys(from.files)), slices.Collect(maps.Keys(to.files)))
	for _, name := range q.Units {
		_, waits := view.State.Blocks[name]
		if !waits && !slices.Contains(names, name) && view.State.Unit(name) == nil {
			return nil, r.UnknownUnit(ctx, view, name)
		}
	}
	if q.Units != nil {
		names = slices.Clone(q.Units)
	}
	slices.Sort(names)
	out := []Difference{}
	for _, name := range slices.Compact(names) {
		if d := diffUnit(name, from, to); d.Diff != "" {
			out = append(out, d)
		}
	}
	return out, nil
}

// diffUnit compares one Unit's documents on the two sides. Diff is "" if they are equal.
func diffUnit(unit string, from, to side) Difference {
	d := Difference{Unit: unit, Change: "changed"}
	before, was := from.files[unit]
	after, is := to.files[unit]
	old := from.name + "/" + unit
	current := to.name + "/" + unit
	switch {
	case !was:
		d.Change = "added"
		old = "/dev/null"
	case !is:
		d.Change = "removed"
		current = "/dev/null"
	}
	_, d.Diff, _ = strings.Cut(string(diff.Diff(old, []byte(before), current, []byte(after))), "\n") // without diff's own headline
	return d
}

// sides reads the old and the new state that the request selects.
func (r *Reader) sides(ctx context.Context, q CompareRequest, s *environment.Scope, view *environment.View) (from, to side, err error) {
	switch {
	case q.With != "":
		there, err := r.DesiredView(ctx, environment.Target{Environment: q.With})
		if err != nil {
			return from, to, err
		}
		if from, err = desiredSide(there, q.With, portable); err != nil {
			return from, to, err
		}
		to, err = desiredSide(view, s.Environment, portable)
		return from, to, err
	case q.From != "":
		if from, err = r.sideAt(ctx, s, view.Desired, q.From); err != nil {
			return from, to, err
		}
	default:
		if from, err = r.appliedSide(ctx, view); err != nil {
			return from, to, err
		}
	}
	if q.To != "" {
		to, err = r.sideAt(ctx, s, view.Desired, q.To)
	} else {
		to, err = desiredSide(view, s.Environment, whole)
	}
	return from, to, err
}

// whole is the filter for formatDocument that keeps all of a document.
func whole(n *document.Node) *document.Node { return n }

// portable is the filter for comparing two environments. It removes the fields that always differ between them: UIDs, owner references
// and resolved inputs.
func portable(n *document.Node) *document.Node {
	m, spec := n.Get("metadata"), n.Get("spec")
	if m != nil {
		n = n.With("metadata", m.Without("uid").Without("ownerReferences"))
	}
	if spec != nil {
		n = n.With("spec", resource.SpecEffect(spec))
	}
	return n
}

// formatDocument decodes a stored document, filters it with part, and formats it as get does.
func formatDocument(path string, data []byte, part func(*document.Node) *document.Node) (string, error) {
	n, err := document.DecodeLenient(path, data)
	if err != nil {
		return "", err
	}
	return string(document.InspectionYAML(part(n))), nil
}

// desiredSide returns the desired documents of a view, filtered with part, as a side with that name.
func desiredSide(view *environment.View, name string, part func(*document.Node) *document.Node) (side, error) {
	out := side{name: name, files: map[string]string{}}
	for _, unit := range view.State.Names() {
		path := view.State.Unit(unit).Path
		data, err := view.Desired.ReadFile(path)
		if err != nil {
			return out, err
		}
		if out.files[unit], err = formatDocument(path, data, part); err != nil {
			return out, err
		}
	}
	return out, nil
}

// sideAt returns the desired state at a commit of the desired branch.
func (r *Reader) sideAt(ctx context.Context, s *environment.Scope, head *gitstate.Snapshot, revision string) (side, error) {
	full, err := r.Environments.Store.ResolveIn(ctx, head.Revision(), revision)
	if err != nil {
		return side{}, fmt.Errorf("%s: %w; its commits are listed by: gitopsctr history --environment %s",
			s.Refs.Desired, err, s.Environment)
	}
	tree, err := r.Environments.Store.SourceSnapshot(ctx, full)
	if err != nil {
		return side{}, err
	}
	view, err := r.Environments.ReadAt(s, tree, gitstate.EmptySnapshot())
	if err != nil {
		return side{}, err
	}
	return desiredSide(view, full[:12], whole)
}

// appliedSide returns each Unit's document in the version that its Receipt records.
func (r *Reader) appliedSide(ctx context.Context, view *environment.View) (side, error) {
	out := side{name: "applied", files: map[string]string{}}
	trees := map[string]*gitstate.Snapshot{}
	for _, name := range view.State.Names() {
		receipt, err := view.State.Receipt(name)
		if err != nil {
			return out, err
		}
		if receipt == nil || receipt.DesiredRevision == "" {
			continue
		}
		u := view.State.Unit(name)
		if receipt.UnitBlob == u.Blob {
			data, err := view.Desired.ReadFile(u.Path)
			if err != nil {
				return out, err
			}
			if out.files[name], err = formatDocument(u.Path, data, whole); err != nil {
				return out, err
			}
			continue
		}
		if trees[receipt.DesiredRevision] == nil {
			tree, err := r.Environments.Store.SourceSnapshot(ctx, receipt.DesiredRevision)
			if err != nil {
				return out, fmt.Errorf("read the deployed document of %s: %w", name, err)
			}
			trees[receipt.DesiredRevision] = tree
		}
		data, err := trees[receipt.DesiredRevision].ReadBlob(receipt.UnitBlob)
		if err != nil {
			return out, fmt.Errorf("read the deployed document of %s: %w", name, err)
		}
		if out.files[name], err = formatDocument(u.Path, data, whole); err != nil {
			return out, fmt.Errorf("read the deployed document of %s: %w", name, err)
		}
	}
	return out, nil
}
