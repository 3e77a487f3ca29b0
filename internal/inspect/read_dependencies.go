package inspect

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A DependencySource says where dependencies are read from.
type DependencySource string

// The sources.
const (
	FromSource   DependencySource = "source"   // a commit
	FromWorktree DependencySource = "worktree" // the working tree, uncommitted changes included
	FromDesired  DependencySource = "desired"  // the resolved inputs on the desired branch
)

// DependencySources lists the sources.
func DependencySources() []string {
	return []string{string(FromSource), string(FromWorktree), string(FromDesired)}
}

// A DependenciesRequest asks which producers some Units need.
type DependenciesRequest struct {
	environment.Target
	// Units are the targets; none selects all.
	Units []string
	// Stacks add their Units to Units.
	Stacks []string
	From   DependencySource
	// SourceRevision is the commit to read with FromSource.
	SourceRevision string
	// Depth bounds how many edges are followed; graph.All is no bound.
	Depth int
}

// Dependencies reads the authored documents of one environment, or its desired ref, and writes nothing.
func (r *Reader) Dependencies(ctx context.Context, asked DependenciesRequest) (Dependencies, error) {
	d := Dependencies{Environment: asked.Environment}
	var all *graph.Graph
	var err error
	switch asked.From {
	case FromDesired:
		all, d.DesiredRevision, err = r.desiredDependencies(ctx, asked.Target)
	case FromWorktree:
		all, err = authoredDependencies(r.Environments.Work, asked)
	default:
		if d.SourceRevision, err = r.Environments.Store.Resolve(ctx, asked.SourceRevision); err != nil {
			return d, err
		}
		snapshot, snapshotErr := r.Environments.Store.SourceSnapshot(ctx, d.SourceRevision)
		if snapshotErr != nil {
			return d, snapshotErr
		}
		all, err = authoredDependencies(authored.Follow(snapshot).Of(r.Environments.Work.Home()), asked)
	}
	if err != nil {
		return d, err
	}
	members, err := environment.UnitsOfStacks(asked.Environment, asked.Stacks, all.Nodes())
	if err != nil {
		return d, err
	}
	asked.Units = slices.Concat(asked.Units, members)
	return d.Select(all, asked.Units, asked.Depth)
}

// desiredDependencies returns the dependency graph of the desired Units, and the desired commit. The edges come from
// resolved inputs and from the dependencies that Stacks declare.
func (r *Reader) desiredDependencies(ctx context.Context, t environment.Target) (*graph.Graph, string, error) {
	p, err := r.DesiredView(ctx, t)
	if err != nil {
		return nil, "", err
	}
	all := &graph.Graph{}
	for _, name := range p.State.Names() {
		u := p.State.Unit(name)
		addUnit(all, p.Environment, name, slices.Concat(u.Producers(), u.ExternalProducers(), p.State.Roots.TemplateDependencies(u)))
	}
	_, err = p.State.Roots.Stacks() // an unreadable Stack would hide edges
	return all, p.Desired.Revision(), err
}

// addUnit adds a Unit of an environment to a graph. Its producers in other environments become leaves.
func addUnit(all *graph.Graph, own, name string, producers []string) {
	all.Add(name)
	for _, producer := range producers {
		if from, unit := resource.SplitExternal(producer); from == own {
			producer = unit
		} else if from != "" {
			all.Add(producer)
		}
		all.Add(name, producer)
	}
}

// authoredDependencies builds the dependency graph of an environment from the documents in a source tree. It expands each Stack into
// its Units. That is not always possible, for example if the template is in another repository. Such a Stack is an error only if the
// request needs one of its Units.
func authoredDependencies(tree *authored.Tree, r DependenciesRequest) (*graph.Graph, error) {
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	env, _, err := environment.Load(tree, p, r.Environment)
	if err != nil {
		return nil, err
	}
	documents := environment.AuthoredReader{Tree: tree, Project: p}.Read(env)
	if documents.Invalid != nil {
		return nil, documents.Invalid
	}
	all := &graph.Graph{}
	for _, u := range documents.Units {
		producers := append(desired.Producers(u.AuthoredUnit), desired.ExternalProducers(u.AuthoredUnit)...)
		for _, sibling := range u.Siblings {
			producers = append(producers, u.Stack.Name+"/"+sibling)
		}
		addUnit(all, env.Name, u.QualifiedName(), producers)
	}
	return all, requireExpanded(all, r, documents.Unexpanded)
}

// requireExpanded returns the error of a Stack that could not be expanded, if the request needs one of its Units: because it selects
// all Units, names that Stack or Unit, or selects a Unit that depends on it. unexpanded holds the error of each such Stack.
func requireExpanded(all *graph.Graph, r DependenciesRequest, unexpanded map[string]error) error {
	if len(r.Units) == 0 && len(unexpanded) > 0 {
		return unexpanded[slices.Sorted(maps.Keys(unexpanded))[0]]
	}
	for _, u := range r.Units {
		if err := unexpanded[resource.StackOf(u)]; err != nil {
			return err
		}
	}
	for _, stack := range r.Stacks {
		if err := unexpanded[stack]; err != nil {
			return err
		}
	}
	known := slices.DeleteFunc(all.Nodes(), func(u string) bool {
		return !slices.Contains(r.Units, u) && !slices.Contains(r.Stacks, resource.StackOf(u))
	})
	scope, err := all.Closure(known, r.Depth)
	if err != nil {
		return err
	}
	if len(scope) == 0 {
		return nil
	}
	for _, missing := range all.Missing(scope...) {
		if err := unexpanded[resource.StackOf(missing.Producer)]; err != nil {
			return err
		}
	}
	return nil
}
