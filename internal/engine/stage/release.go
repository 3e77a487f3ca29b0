package stage

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A target is the job's environment, or one of an earlier stage.
type target struct {
	op        *Operation
	name      string
	view      *environment.View
	policy    *environment.Policy
	documents apply.Request
	history   *history.History
	releases  map[string]*release // by commit
}

func (op *Operation) newTarget(view *environment.View, documents apply.Request) (*target, error) {
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, err
	}
	return &target{op: op, name: view.Environment, view: view, policy: policy, documents: documents,
		history: history.New(op.Environments.Store, view.State, observed.NewCache()), releases: map[string]*release{}}, nil
}

// A release holds the versions that the documents of one commit give the Units of an environment, regardless of holds.
type release struct {
	// units are sorted by name. They include the Units that the documents delete.
	units []releasedUnit
	graph *selection.Graph
	// candidate has all their edits. It is nil if the commit lacks the environment.
	candidate *desired.Candidate
	// pending caches builder.Pending.
	pending []string
	// producers are the Units of other environments that the documents read, sorted.
	producers []string
	// finder finds the counterparts of its Units.
	finder observed.CounterpartFinder
}

// A releasedUnit is one Unit of a release.
type releasedUnit struct {
	history.Version
	// name is its name in the documents, and current that on the desired branch. They differ for a rename.
	name, current string
	// references are the fields that it reads from other Units.
	references references.Record
}

// find returns the Unit with a name on the desired branch. A nil release has none.
func (r *release) find(current string) (releasedUnit, bool) {
	if r == nil {
		return releasedUnit{}, false
	}
	i := slices.IndexFunc(r.units, func(u releasedUnit) bool { return u.current == current })
	if i < 0 {
		return releasedUnit{}, false
	}
	return r.units[i], true
}

// releaseAt returns the release of a commit. It is nil for "", for invalid documents, and if a converge would read no documents.
func (t *target) releaseAt(ctx context.Context, commit string) (*release, error) {
	selectsDocuments := t.documents.Authored || len(t.documents.Files) > 0
	promoted := t.documents.Default && t.policy.ByPromotion()
	if commit == "" || !selectsDocuments || promoted {
		return nil, nil
	}
	if known, built := t.releases[commit]; built {
		return known, nil
	}
	r, err := t.build(ctx, commit)
	if errors.As(err, new(*transport.FetchError)) {
		return nil, err
	}
	t.releases[commit] = r
	return r, ctx.Err()
}

func (t *target) build(ctx context.Context, commit string) (*release, error) {
	if exists, err := t.existsAt(ctx, commit); err != nil {
		return nil, err
	} else if !exists {
		return &release{graph: selection.OfState(t.view.State)}, nil
	}
	a, err := t.applierAt(ctx, commit)
	if err != nil {
		return nil, err
	}
	candidate, err := a.WithLastValues(ctx, t.view.WithHolds(nil))
	if err != nil {
		return nil, err
	}
	r := &release{graph: workset.Set{State: t.view.State, Documents: a.Documents()}.Graph(), candidate: candidate,
		producers: slices.Sorted(maps.Keys(candidate.External.Producers)), finder: t.op.Apply.Builder.NewCounterpartFinder(ctx, commit)}
	for _, d := range candidate.Decisions {
		deletes := d.Disposition == desired.Marked && d.Changed
		if d.Declaration != nil || deletes {
			r.units = append(r.units, releasedUnitOf(candidate, d))
		}
	}
	return r, nil
}

// applierAt reads the documents of a commit.
func (t *target) applierAt(ctx context.Context, commit string) (*apply.Applier, error) {
	request := t.documents
	request.Revision = commit
	request.SourceRevision = commit
	request.Deploys = true
	scope, err := t.op.Environments.Open(ctx, request.Target)
	if err != nil {
		return nil, err
	}
	documents, err := t.op.Apply.ReadDocuments(ctx, scope, request)
	if err != nil {
		return nil, err
	}
	return t.op.Apply.New(scope, request, documents, apply.Purpose{}), nil
}

func (t *target) existsAt(ctx context.Context, commit string) (bool, error) {
	tree, err := t.op.Environments.TreeAt(ctx, commit)
	if err != nil {
		return false, err
	}
	project, err := environment.LoadProject(tree)
	if err != nil {
		return false, err
	}
	names, err := environment.Names(tree, project)
	return slices.Contains(names, t.name), err
}

func releasedUnitOf(c *desired.Candidate, d desired.Decision) releasedUnit {
	u := releasedUnit{name: d.Unit, current: cmp.Or(d.MovedFrom, d.Unit)}
	u.Version, u.references = history.Declared(c, d)
	return u
}

// externalProducers returns the Units of other environments whose values the Unit reads, sorted.
func (u releasedUnit) externalProducers() (names []string) {
	for _, ref := range u.references {
		if resource.IsExternal(ref.Unit) {
			names = append(names, ref.Unit)
		}
	}
	return lists.Union(names)
}
