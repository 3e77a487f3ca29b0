package inspect

import (
	"cmp"
	"context"
	"errors"
	"slices"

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
