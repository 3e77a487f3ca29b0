package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Get runs a query (docs/spec/inspection.md, section 2), reading only the branches that it needs. Unreadable documents are listed in
// Errors; an error means that the whole query failed.
func (r *Reader) Get(ctx context.Context, q Query) (List, error) {
	if err := q.Check(); err != nil {
		return List{}, err
	}
	p, err := environment.LoadProject(r.Environments.Work)
	if err != nil {
		return List{}, err
	}
	known, err := environment.Names(r.Environments.Work, p)
	if err != nil {
		return List{}, err
	}
	g := &getter{reader: r, Query: q, project: p}
	where := "environment " + q.Environment
	switch {
	case q.OfEnvironments():
		where = p.EnvironmentsPath
		err = g.open(known, true)
	case q.AllEnvironments:
		where = "all environments"
		err = g.open(known, true)
	case !slices.Contains(known, q.Environment):
		_, _, missing := environment.Load(r.Environments.Work, p, q.Environment)
		if failure := r.Environments.Missing(ctx, q.Environment, missing); !errors.Is(failure, missing) {
			return List{}, failure
		}
		return List{}, &NotFoundError{Family: EnvironmentFamily, Name: q.Environment, Where: p.EnvironmentsPath, Known: known}
	default:
		err = r.Environments.Missing(ctx, q.Environment, g.open([]string{q.Environment}, false))
	}
	if err != nil {
		return List{}, err
	}
	if err := g.fetch(ctx); err != nil {
		return List{}, err
	}
	if err := g.collect(ctx); err != nil {
		return List{}, err
	}
	if q.Artifacts && g.noArtifacts {
		return List{}, fmt.Errorf("the Receipt of %s describes no artifacts: a Unit of its kind makes none, or has made none yet", q.Name)
	}
	if q.Name != "" && len(g.list.Items) == 0 && len(g.list.Errors) == 0 {
		return List{}, g.notFound(ctx, where)
	}
	if err := g.keepNamed(where); err != nil {
		return List{}, err
	}
	g.list.Sort()
	if q.Overview {
		g.list.Overview = r.overview(ctx, g.list.Names())
	}
	return g.list, ctx.Err()
}

// keepNamed filters the list by Query.Names. It returns a NotFoundError for a name that matches nothing.
func (g *getter) keepNamed(where string) error {
	if g.Names == nil {
		return nil
	}
	nameOf := func(i Item) string { return i.Name }
	if g.Selector == "all" {
		nameOf = func(i Item) string { return string(i.Family) + "/" + i.Name }
	}
	var known []string
	for _, item := range g.list.Items {
		known = append(known, nameOf(item))
	}
	for _, name := range g.Names {
		if !slices.Contains(known, name) && len(g.list.Errors) == 0 { // a failure may be about this very document
			family := g.Family()
			if g.Selector == "all" {
				family = "document"
			}
			return &NotFoundError{Family: family, Name: name, Where: where, Known: known}
		}
	}
	g.list.Items = slices.DeleteFunc(g.list.Items, func(i Item) bool { return !slices.Contains(g.Names, nameOf(i)) })
	return nil
}

// A getter answers one query.
type getter struct {
	Query
	reader  *Reader
	project environment.Project
	targets []getTarget
	heads   map[string]*gitstate.Snapshot
	list    List
	// noArtifacts is set if the requested Receipt exists and has no artifacts.
	noArtifacts bool
	// forgeErr is the forge's first error, which applies to all environments.
	forgeErr error
}

// A getTarget is an environment that the query reads, with its refs.
type getTarget struct {
	environment *resource.Environment
	refs        resource.Refs
}

// open reads the Environments. If there are several, an invalid one does not fail the query.
func (g *getter) open(names []string, several bool) error {
	for _, name := range names {
		target, err := g.loadTarget(name)
		if err != nil {
			if !several {
				return err
			}
			g.list.Add(List{Errors: []error{err}})
			continue
		}
		g.targets = append(g.targets, target)
	}
	return nil
}

// loadTarget reads an Environment and determines its refs.
func (g *getter) loadTarget(name string) (getTarget, error) {
	env, _, err := environment.Load(g.reader.Environments.Work, g.project, name)
	if err != nil {
		return getTarget{}, err
	}
	refs, err := g.project.Refs(env, g.overrides())
	if err != nil {
		return getTarget{}, err
	}
	return getTarget{env, refs}, nil
}

// overrides returns the query's --desired-ref and --observed-ref, each only if the query reads that branch.
func (g *getter) overrides() resource.RefOverrides {
	var o resource.RefOverrides
	if g.ReadsDesired() {
		o.Desired = g.DesiredRef
	}
	if g.ReadsObserved() {
		o.Observed = g.ObservedRef
	}
	return o
}

// fetch reads all refs of all environments at once.
func (g *getter) fetch(ctx context.Context) error {
	var refs []string
	for _, t := range g.targets {
		if g.ReadsDesired() {
			refs = append(refs, t.refs.Desired)
		}
		if g.ReadsObserved() {
			refs = append(refs, t.refs.Observed)
		}
	}
	var err error
	g.heads, err = g.reader.Environments.Heads(ctx, refs...)
	return err
}

// collect runs the query on each environment and adds the results to g.list.
func (g *getter) collect(ctx context.Context) error {
	for _, t := range g.targets {
		scan, err := g.scan(ctx, t)
		if missing := (*environment.NotFetchedError)(nil); errors.As(err, &missing) && len(g.targets) > 1 {
			g.list.Add(List{Errors: []error{err}})
			continue
		}
		if err != nil {
			return err
		}
		if g.OfEnvironments() {
			g.list.Add(g.Authored(t.environment, scan))
			continue
		}
		if g.Family() == CandidateFamily {
			list, err := g.candidates(ctx, t)
			if err != nil {
				return err
			}
			g.list.Add(list)
			continue
		}
		if err := g.collectDocuments(ctx, t, scan); err != nil {
			return err
		}
	}
	return nil
}

// collectDocuments adds the matching documents on one environment's branches to g.list.
func (g *getter) collectDocuments(ctx context.Context, t getTarget, scan *observed.Scan) error {
	if g.ReadsDesired() && g.DesiredRevision == "" {
		s := &environment.Scope{Target: environment.Target{Environment: t.environment.Name}, Project: g.project,
			Configuration: t.environment, Refs: t.refs}
		if err := g.reader.Environments.CheckLost(ctx, s, g.heads); err != nil {
			g.list.Add(List{Errors: []error{err}})
		}
	}
	query := g.Query
	var err error
	if query.Lease, err = g.leaseStates(ctx, t); err != nil {
		return err
	}
	list, err := query.Collect(t.environment.Name, scan)
	if err != nil {
		return err
	}
	if query.Artifacts && len(list.Items)+len(list.Errors) == 0 {
		if r, err := scan.Receipt(query.Name); err == nil && r != nil {
			g.noArtifacts = true
		}
	}
	g.list.Add(list)
	return nil
}

// leaseStates returns the lease states for a table of Units, and nil for other outputs. See heldUnits.
func (g *getter) leaseStates(ctx context.Context, t getTarget) (func(unit string) (word, reason string), error) {
	desired := g.heads[t.refs.Desired]
	showsCurrentUnits := g.ShowsUnitStates() && g.DesiredRevision == "" && desired != nil
	if !showsCurrentUnits || g.reader.Runner == nil || g.reader.Environments.Offline {
		return nil, nil
	}
	leases, err := g.reader.Environments.OpenLeases(g.project, t.environment.Name, t.refs)
	if err != nil || leases == nil {
		return nil, nil //nolint:nilerr // commands that take leases report an invalid lease branch
	}
	s := &environment.Scope{Target: environment.Target{Environment: t.environment.Name}, Project: g.project,
		Configuration: t.environment, Refs: t.refs, Leases: leases}
	observed := g.heads[t.refs.Observed]
	if observed == nil {
		observed = gitstate.EmptySnapshot()
	}
	return g.reader.heldUnits(ctx, s, desired, observed)
}

// scan reads the planes of one environment; nil when the query reads none.
func (g *getter) scan(ctx context.Context, t getTarget) (*observed.Scan, error) {
	if !g.ReadsDesired() && !g.ReadsObserved() {
		return nil, nil
	}
	desired, err := g.plane(ctx, t, g.ReadsDesired(), t.refs.Desired, g.DesiredRef != "", g.DesiredRevision)
	if err != nil {
		return nil, err
	}
	seen, err := g.plane(ctx, t, g.ReadsObserved(), t.refs.Observed, g.ObservedRef != "", g.ObservedRevision)
	if err != nil {
		return nil, err
	}
	scan := observed.NewScan(desired, seen)
	if !g.ReadsObserved() || g.ObservedRevision != "" || g.DesiredRevision != "" {
		return scan, nil
	}
	s := &environment.Scope{Target: environment.Target{Environment: t.environment.Name}, Project: g.project}
	return scan, g.reader.Environments.CheckInputs(ctx, s, scan.State, g.heads[t.refs.Desired])
}

// plane returns the tree of a ref at its head, or at revision if that is set. The tree is empty unless read is set.
// named means that the user specified the ref. A missing ref is an error if it is named or has a revision, and otherwise empty.
func (g *getter) plane(ctx context.Context, t getTarget, read bool, ref string, named bool, revision string) (observed.Plane, error) {
	snapshot := g.heads[ref]
	unknown := g.reader.Environments.NotFetched(ref, snapshot)
	if ref == t.refs.Observed && g.heads[t.refs.Desired] != nil && !named {
		unknown = nil // a clone that has the desired branch lacks this one because there is none yet
	}
	switch {
	case !read:
		snapshot = gitstate.EmptySnapshot()
	case unknown != nil:
		return observed.Plane{}, unknown
	case snapshot == nil && (named || revision != ""):
		return observed.Plane{}, &environment.MissingRefError{Ref: ref}
	case snapshot == nil:
		snapshot = gitstate.EmptySnapshot()
	case revision != "":
		full, err := g.reader.Environments.Store.ResolveIn(ctx, snapshot.Revision(), revision)
		if err != nil {
			return observed.Plane{}, fmt.Errorf("%s: %w", ref, err)
		}
		if full != snapshot.Revision() {
			if snapshot, err = g.reader.Environments.Store.SourceSnapshot(ctx, full); err != nil {
				return observed.Plane{}, err
			}
		}
	}
	return observed.Plane{Ref: ref, Revision: snapshot.Revision(), Tree: snapshot}, nil
}

// notFound returns the error for an unknown name. It repeats the query without the name, to suggest existing ones.
func (g *getter) notFound(ctx context.Context, where string) error {
	all := *g
	all.Name = ""
	all.Output = Name
	all.Artifact = ""
	all.Artifacts = false
	all.Labels = nil
	all.list = List{}
	if g.OfEnvironments() {
		for _, t := range g.targets {
			all.list.Add(all.Authored(t.environment, nil))
		}
	} else if err := all.collect(ctx); err != nil {
		return err
	}
	return &NotFoundError{Family: g.Family(), Name: g.Name, Where: where, Known: all.list.Names()}
}
