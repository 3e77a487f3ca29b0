package environment

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// A Repository is a checkout and its remote.
type Repository struct {
	Store *gitstate.Store
	// Queue publishes changes to the branches of Store. It may be nil in a Repository that is only read.
	Queue *push.Queue
	// Work is the worktree.
	Work *authored.Tree
	// Remote is the remote's name in the clone.
	Remote string
	Job
	// Offline reads remote-tracking refs instead of the remote.
	Offline bool
	// By names the user of this run, and is "" if that is unknown.
	By string
	// LeaseOwner is written into effect leases, see lease.Owner.
	LeaseOwner string

	// LostPin is called for a pinned source commit that no longer exists; see [pins.Keeper].
	LostPin func(pins.Pin)
	// OnInvalid, if set, is called once for each environment whose rules cannot be read at the head of the default or the source branch.
	OnInvalid func(environment, branch string, problem error)
	// OnRead, if set, receives the state of each environment that is read, before anything is reported about it.
	OnRead func(*observed.State)
	// CheckKind, if set, returns an error for a Unit kind that this program cannot handle. An environment with such a Unit is not read.
	CheckKind func(kind string) error

	// lastState is the last state that was read, nil before.
	lastState atomic.Pointer[observed.State]
	// current has the state that was last read from the heads of each environment, by its name.
	current sync.Map
	// publishedWithPins are the desired branches that this run has published with pins.
	publishedWithPins sync.Map
	// reportedInvalid are the environments and branches that OnInvalid has had.
	reportedInvalid sync.Map
	// reads caches externalReads by commit, because every teardown checks all other environments.
	reads sync.Map
	// loaded is the desired state that LoadDesired read last.
	loaded struct {
		mu    sync.Mutex
		state *observed.State
	}
}

// A Job is what a CI job knows about its run before it opens the repository. The zero value stands for a run on the command line.
type Job struct {
	// SourceBranch is the branch that the run deploys or that its pull request targets, "" if unknown.
	SourceBranch string
	// SourceBranchNamed is set if the workflow names that branch. Otherwise it is just the one that the job runs on, and may be a feature branch.
	SourceBranchNamed bool
	// FixedProducers are Units of other environments that are read as they were with these Receipts, whatever has been deployed since.
	FixedProducers records.ExternalReceipts
}

// Open reads the configuration from the worktree or from Target.Revision, and resolves the refs.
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
	if err := r.checkAuthoredKinds(s); err != nil {
		return nil, err
	}
	return s, s.Placed(r.CheckScope(ctx, s))
}

// configured returns the tree that holds the configuration.
func (r *Repository) configured(ctx context.Context, t Target) (*authored.Tree, error) {
	if t.Revision == "" {
		return r.Work, nil
	}
	return r.TreeAt(ctx, t.Revision)
}

// TreeAt returns the authored documents at a Git revision.
func (r *Repository) TreeAt(ctx context.Context, revision string) (*authored.Tree, error) {
	id, err := r.Store.Resolve(ctx, revision)
	if err != nil {
		return nil, err
	}
	snapshot, err := r.Store.SourceSnapshot(ctx, id)
	if err != nil {
		return nil, err
	}
	return authored.Follow(snapshot).Of(r.Work.Home()), nil
}

// OpenLeases returns the environment's lease store, or nil if leases are disabled.
func (r *Repository) OpenLeases(p Project, environment string, refs resource.Refs) (*lease.Store, error) {
	ref, err := p.LeaseRef(environment)
	if err != nil || ref == "" {
		return nil, err
	}
	return lease.New(r.Store, r.Queue, ref, refs, r.LeaseOwner)
}

// Heads fetches the heads of branches. Offline it reads the remote-tracking refs.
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

// SourceRepositories returns the external repositories that may hold a source commit, the likeliest first.
func (r *Repository) SourceRepositories(revision string) []string {
	state := r.lastState.Load()
	if state == nil {
		return nil
	}
	roots, err := state.Roots.All()
	if err != nil {
		return nil
	}
	var exact, others []string
	for _, root := range roots {
		switch from := root.SourceContext(); {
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

// LoadDesired reads a desired tree. It decodes only the changes since the last call, because it is called for each Unit.
func (r *Repository) LoadDesired(s *Scope, tree *gitstate.Snapshot) (*observed.State, error) {
	r.loaded.mu.Lock()
	defer r.loaded.mu.Unlock()
	plane := observed.PlaneOf(s.Refs.Desired, tree)
	none := observed.PlaneOf("", nil)
	var state *observed.State
	var err error
	if r.loaded.state == nil {
		state, err = observed.Load(plane, none, nil)
	} else {
		state, err = observed.Next(r.loaded.state, plane, none)
	}
	if err != nil {
		return nil, err
	}
	r.loaded.state = state
	return state, nil
}

// A NotFetchedError reports that --offline needs a branch that the clone does not have.
type NotFetchedError struct{ Ref, Remote string }

func (e *NotFetchedError) Error() string {
	return fmt.Sprintf("%s is not fetched: this clone has no copy of it, and --offline does not contact the remote; run %s, or leave out --offline", e.Ref, e.fetch())
}

func (e *NotFetchedError) fetch() string {
	return fmt.Sprintf("git fetch %s +refs/heads/%s:refs/remotes/%s/%s", e.Remote, e.Ref, e.Remote, e.Ref)
}

// NotFetched returns a *NotFetchedError if a branch is missing offline.
func (r *Repository) NotFetched(ref string, head *gitstate.Snapshot) error {
	if !r.Offline || (head != nil && head.Revision() != "") {
		return nil
	}
	return &NotFetchedError{Ref: ref, Remote: r.Remote}
}

// A MissingRefError reports that a branch does not exist on the remote.
type MissingRefError struct{ Ref string }

func (e *MissingRefError) Error() string {
	return fmt.Sprintf("the branch %s does not exist on the remote", e.Ref)
}
