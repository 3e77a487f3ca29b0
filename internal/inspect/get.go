package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Get answers gitopsctr get. It loads the selected environments, fetches only the branches that the query needs, and collects the matching
// documents. An unreadable document is listed in List.Errors beside the other results. A returned error means that the whole query failed.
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
		// Prefer a more specific error, if the Environment is not checked out or was removed while its Units are deployed.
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
	found := len(g.list.Items) > 0 || len(g.list.Errors) > 0 || g.noArtifacts
	if q.Name != "" && !found {
		return List{}, g.notFound(ctx, where)
	}
	if err := g.keepNamed(where); err != nil {
		return List{}, err
	}
	g.list.Sort()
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
		// If the list has errors, the document may exist but be unreadable.
		if !slices.Contains(known, name) && len(g.list.Errors) == 0 {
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
	// targets are the environments that the query reads. They have no leases.
	targets []*environment.Scope
	heads   map[string]*gitstate.Snapshot
	list    List
	// noArtifacts is set if the requested Receipt exists and has no artifacts.
	noArtifacts bool
	// forgeErr is the forge's first error, which applies to all environments.
	forgeErr error
}

// open loads the named Environments into g.targets. If several is set, an invalid one is added to the list's errors instead of failing
// the query.
func (g *getter) open(names []string, several bool) error {
	for _, name := range names {
		target, err := g.loadTarget(name)
		if err != nil {
			if !several {
				return err
			}
			g.list.addError(err)
			continue
		}
		g.targets = append(g.targets, target)
	}
	return nil
}

// loadTarget reads an Environment and determines its refs.
func (g *getter) loadTarget(name string) (*environment.Scope, error) {
	env, _, err := environment.Load(g.reader.Environments.Work, g.project, name)
	if err != nil {
		return nil, err
	}
	refs, err := g.project.Refs(env, g.overrides())
	if err != nil {
		return nil, err
	}
	return &environment.Scope{Target: environment.Target{Environment: env.Name}, Project: g.project, Configuration: env, Refs: refs}, nil
}

// collect runs the query on each environment and adds the results to g.list.
func (g *getter) collect(ctx context.Context) error {
	for _, t := range g.targets {
		scan, err := g.scan(ctx, t)
		if missing := (*environment.NotFetchedError)(nil); errors.As(err, &missing) && len(g.targets) > 1 {
			g.list.addError(err)
			continue
		}
		if err != nil {
			return err
		}
		if g.OfEnvironments() {
			g.list.Add(g.Authored(t.Configuration, scan))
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
func (g *getter) collectDocuments(ctx context.Context, t *environment.Scope, scan *observed.Scan) error {
	if g.ReadsDesired() && g.DesiredRevision == "" {
		g.list.addError(g.reader.Environments.CheckLost(ctx, t, g.heads))
	}
	leases, err := g.shownLeases(ctx, t)
	if err != nil {
		return err
	}
	list, err := g.Collect(t.Environment, scan, leases)
	if err != nil {
		return err
	}
	if g.Artifacts && len(list.Items)+len(list.Errors) == 0 {
		if r, err := scan.Receipt(g.Name); err == nil && r != nil {
			g.noArtifacts = true
		}
	}
	g.list.Add(list)
	return nil
}

// shownLeases returns the leases of an environment by Unit. It returns nil unless the output is a table of the current Units, and the
// leases can be read.
func (g *getter) shownLeases(ctx context.Context, t *environment.Scope) (map[string]LockedUnit, error) {
	desired := g.heads[t.Refs.Desired]
	showsCurrentUnits := g.ShowsUnitStates() && g.DesiredRevision == "" && desired != nil
	if !showsCurrentUnits || g.reader.Environments.Offline {
		return nil, nil
	}
	leases, err := g.reader.Environments.OpenLeases(g.project, t.Environment, t.Refs)
	if err != nil {
		return nil, nil //nolint:nilerr // commands that take leases report an invalid lease branch
	}
	s := new(*t)
	s.Leases = leases
	if s = g.reader.Environments.WithLeasesInForce(ctx, s); s.Leases == nil {
		return nil, nil
	}
	return g.reader.Leases(ctx, s, desired, cmp.Or(g.heads[t.Refs.Observed], gitstate.EmptySnapshot()))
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
	if err := all.collect(ctx); err != nil {
		return err
	}
	return &NotFoundError{Family: g.Family(), Name: g.Name, Where: where, Known: all.list.Names()}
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
			refs = append(refs, t.Refs.Desired)
		}
		if g.ReadsObserved() {
			refs = append(refs, t.Refs.Observed)
		}
	}
	var err error
	g.heads, err = g.reader.Environments.Heads(ctx, refs...)
	return err
}

// scan reads the documents on the desired and observed branches of one environment. It returns nil if the query needs neither branch.
func (g *getter) scan(ctx context.Context, t *environment.Scope) (*observed.Scan, error) {
	if !g.ReadsDesired() && !g.ReadsObserved() {
		return nil, nil
	}
	desired, err := g.plane(ctx, t, g.ReadsDesired(), t.Refs.Desired, g.DesiredRef != "", g.DesiredRevision)
	if err != nil {
		return nil, err
	}
	seen, err := g.plane(ctx, t, g.ReadsObserved(), t.Refs.Observed, g.ObservedRef != "", g.ObservedRevision)
	if err != nil {
		return nil, err
	}
	scan := observed.NewScan(desired, seen)
	if !g.ReadsObserved() || g.ObservedRevision != "" || g.DesiredRevision != "" {
		return scan, nil
	}
	s := &environment.Scope{Target: t.Target, Project: g.project}
	scan.State, err = g.reader.Environments.CheckInputs(ctx, s, scan.State, g.heads[t.Refs.Desired])
	return scan, err
}

// plane returns one branch of an environment at its head, or at revision if that is set. If read is false, the query does not need the
// branch, and the result is empty. named reports that the user gave the ref with a flag. A missing branch is an error if the user gave
// its ref or a revision, and otherwise counts as empty.
func (g *getter) plane(ctx context.Context, t *environment.Scope, read bool, ref string, named bool, revision string) (observed.Plane, error) {
	snapshot := g.heads[ref]
	// Offline, a missing branch may exist on the remote, which is an error. But if the clone has the desired branch, it is assumed
	// to lack the observed one only because nothing has been deployed yet.
	notFetched := g.reader.Environments.NotFetched(ref, snapshot)
	if ref == t.Refs.Observed && g.heads[t.Refs.Desired] != nil && !named {
		notFetched = nil
	}
	switch {
	case !read:
		return observed.PlaneOf(ref, nil), nil
	case notFetched != nil:
		return observed.Plane{}, notFetched
	case snapshot == nil && (named || revision != ""):
		return observed.Plane{}, &environment.MissingRefError{Ref: ref}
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
	return observed.PlaneOf(ref, snapshot), nil
}
