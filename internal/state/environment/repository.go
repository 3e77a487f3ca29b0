// Package environment is one environment at one moment: what the checkout configures of it (Scope), the heads of its two
// branches and the Units as both together tell of them (View). It refuses branches that are something else, and it is the
// only room that moves a View on to newer heads. What is to be done about the Units, it does not know.
package environment

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// A Repository is where environments are configured, and where their branches are: the checkout and its remote.
type Repository struct {
	Store *gitstate.Store
	// Work are the files of the worktree, with the live configuration.
	Work *authored.Tree
	// Remote is the remote's name in the clone.
	Remote string
	// Offline takes the branches as the clone last saw them.
	Offline bool
	// LeaseOwner is written into effect leases, see lease.Owner.
	LeaseOwner string

	// LostPin is told of a source commit that a desired tree names and nobody has any more, see [pins.Keeper].
	LostPin func(pins.Pin)
	// OnRead, if set, receives the state of each environment that is read, before anything is reported about it.
	OnRead func(*observed.State)

	// seen is the last state that was read, nil before.
	seen atomic.Pointer[observed.State]
	// pinned are the desired branches that this run has published with pins.
	pinned sync.Map
	// reads caches externalReads by commit, because every teardown checks all other environments.
	reads sync.Map
	// loaded is the desired state that LoadDesired read last.
	loaded struct {
		mu    sync.Mutex
		state *observed.State
	}
}

// Open reads the configuration from the live worktree, as the chapters say for deployment refs, or from the commit that the
// Target names, and resolves the refs.
func (r *Repository) Open(ctx context.Context, t Target) (*Scope, error) {
	tree, err := r.configured(ctx, t)
	if err != nil {
		return nil, err
	}
	p, err := LoadProject(tree)
	if err != nil {
		return nil, err
	}
	env, _, err := Load(tree, p, t.Environment)
	if err != nil {
		return nil, r.Missing(ctx, t.Environment, err)
	}
	refs, err := p.Refs(env, resource.RefOverrides{Desired: t.DesiredRef, Observed: t.ObservedRef})
	if err != nil {
		return nil, err
	}
	leases, err := r.OpenLeases(p, t.Environment, refs)
	if err != nil {
		return nil, err
	}
	s := &Scope{Target: t, Tree: tree, Project: p, Configuration: env, Refs: refs, Leases: leases}
	r.KeepPins(s, refs.Desired)
	return s, s.Placed(r.CheckScope(ctx, tree, s))
}

// configured is the tree that configuration is read from.
func (r *Repository) configured(ctx context.Context, t Target) (*authored.Tree, error) {
	if t.Revision == "" {
		return r.Work, nil
	}
	id, err := r.Store.Resolve(ctx, t.Revision)
	if err != nil {
		return nil, err
	}
	snapshot, err := r.Store.SourceSnapshot(ctx, id)
	if err != nil {
		return nil, err
	}
	return authored.Follow(snapshot).Of(r.Work.Home()), nil
}

// OpenLeases returns the environment's lease store, nil when the Project has leases off (chapter D, 6.1).
func (r *Repository) OpenLeases(p Project, environment string, refs resource.Refs) (*lease.Store, error) {
	ref, err := p.LeaseRef(environment)
	if err != nil || ref == "" {
		return nil, err
	}
	return lease.New(r.Store, ref, refs, r.LeaseOwner)
}

// Heads reads the present heads of branches; offline, those that the clone last saw.
func (r *Repository) Heads(ctx context.Context, refs ...string) (map[string]*gitstate.Snapshot, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	if !r.Offline {
		return r.Store.Remote.Fetch(ctx, refs...)
	}
	out := map[string]*gitstate.Snapshot{}
	for _, ref := range refs {
		revision, err := r.Store.Resolve(ctx, "refs/remotes/"+r.Remote+"/"+ref)
		if err != nil {
			continue // never fetched: as if it did not exist
		}
		if out[ref], err = r.Store.SourceSnapshot(ctx, revision); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// SourceRepositories are the other repositories that a source commit of the environment at hand may be from, the likeliest first.
func (r *Repository) SourceRepositories(revision string) []string {
	state := r.seen.Load()
	if state == nil {
		return nil
	}
	roots, err := state.Roots()
	if err != nil {
		return nil
	}
	var exact, others []string
	for _, root := range roots {
		switch from := root.Spec.Get("sourceContext"); {
		case from.IsNull() || from.Get("repository").Str() == ".":
		case from.Get("revision").Str() == revision:
			exact = append(exact, from.Get("repository").Str())
		default:
			others = append(others, from.Get("repository").Str())
		}
	}
	slices.Sort(exact)
	slices.Sort(others)
	return slices.Concat(slices.Compact(exact), slices.Compact(others))
}

// LoadDesired reads a desired tree; of one that is like the last one only what differs.
func (r *Repository) LoadDesired(s *Scope, tree *gitstate.Snapshot) (*observed.State, error) {
	r.loaded.mu.Lock()
	defer r.loaded.mu.Unlock()
	plane := observed.Plane{Ref: s.Refs.Desired, Revision: tree.Revision(), Tree: tree}
	none := observed.Plane{Tree: gitstate.EmptySnapshot()}
	var err error
	if r.loaded.state == nil {
		r.loaded.state, err = observed.Load(plane, none, nil)
	} else {
		var next *observed.State
		if next, err = observed.Next(r.loaded.state, plane, none); err == nil {
			r.loaded.state = next
		}
	}
	if err != nil {
		return nil, err
	}
	return r.loaded.state, nil
}

// A NotFetchedError tells that --offline was asked about a branch that the clone has not: whether it exists, and what it
// holds, only the remote knows.
type NotFetchedError struct{ Ref, Remote string }

func (e *NotFetchedError) Error() string {
	return fmt.Sprintf("%s is not fetched: this clone has no copy of it, and --offline asks no remote; run %s, or leave out --offline", e.Ref, e.fetch())
}

func (e *NotFetchedError) fetch() string {
	return fmt.Sprintf("git fetch %s +refs/heads/%s:refs/remotes/%s/%s", e.Remote, e.Ref, e.Remote, e.Ref)
}

// NotFetched is the error about a branch that is not known, nil when that is the remote's own word.
func (r *Repository) NotFetched(ref string, head *gitstate.Snapshot) error {
	if !r.Offline || head != nil && head.Revision() != "" {
		return nil
	}
	return &NotFetchedError{Ref: ref, Remote: r.Remote}
}

// A MissingRefError tells that a branch does not exist on the remote.
type MissingRefError struct{ Ref string }

func (e *MissingRefError) Error() string {
	return fmt.Sprintf("the branch %s does not exist on the remote", e.Ref)
}
