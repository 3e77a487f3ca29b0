// Package publish pushes changes to desired branches: as one commit, or behind a change gate as a candidate for review. It also
// finds candidates, checks their merges, and reads and writes commit messages. A ChangeBuilder supplies the content and the guards.
package publish

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Change is one commit for the desired branch, or for a candidate branch behind a change gate.
type Change struct {
	// Operation and Context are part of the candidate's ID, together with its content and its base (see CandidateID).
	Operation Operation
	Context   *document.Node
	// Message is the commit message. A candidate is reused only if it is identical.
	Message string
	Edits   []gitstate.Edit
	Units   []string // the Units whose files change, sorted
	// Considered, if set, reports whether the change would include a Unit if that had anything to propose.
	Considered func(unit string) bool
	// Actions are listed below the publication when the user is asked to confirm it.
	Actions []report.PlannedAction
	// Review is the pull request to open; nil leaves that to the calling workflow. Head and Base are filled in here.
	Review *forge.PullRequest
}

// A Publication describes a published or proposed commit.
type Publication struct {
	// Revision is the published commit, "" when nothing was published.
	Revision string
	// TargetRef is the desired ref, CandidateRef the candidate ref behind a change gate ("" without one).
	TargetRef, CandidateRef string
	// Status is "published" or "manual".
	Status string
	// URL is the pull request, "" when there is none.
	URL string
	// Units are the changed Units, sorted.
	Units []string
}

// Result returns the result of a run that ends with this publication.
func (p Publication) Result() report.Result {
	if p.CandidateRef != "" {
		return report.RunProposed
	}
	return report.RunPublished
}

// A Publisher publishes or proposes changes.
type Publisher struct {
	Environments *environment.Repository
	Emit         func(report.Event)
	// Mask redacts text that is sent to or received from a forge.
	Mask func(string) string
	// By names the user of this run, and is "" if that is unknown.
	By string
	// OpenForge returns the forge for the remote's server and repository; both are "" for a local path. Without a forge, the user opens
	// pull requests.
	OpenForge func(server, repository string) (Forge, error)

	proposed   string                 // the branch of the candidate that was published last, "" for none
	considered func(unit string) bool // see Change.Considered
}

// A ChangeBuilder builds and guards a change.
type ChangeBuilder struct {
	// Make builds the change for a view. It is called again for each retry. A change without edits publishes nothing.
	Make func(*environment.View) (*Change, error)
	// Moved, if set, runs before Make once a branch has moved, and returns the view to go on with.
	Moved func(*environment.View) (*environment.View, error)
	// Admit returns those edits of a change that no lease forbids. pinned holds the heads of the lease and hold branches, which
	// must not move before the push. Admit is not called for proposals.
	Admit func(view *environment.View, pinned map[string]*gitstate.Snapshot, c *Change) ([]gitstate.Edit, error)
	// Approved lets an already reviewed change pass the gate.
	Approved bool
}

// A Result is a publication, which is empty if nothing changed, and the view after it.
type Result struct {
	Publication
	View *environment.View
}

// An attempt is a publication in progress.
type attempt struct {
	ChangeBuilder
	view *environment.View
	// moved is set from a refresh until ChangeBuilder.Moved has succeeded.
	moved bool
}

// refresh reads the branches again. desired is the head of the desired branch, or nil if that is unknown.
func (a *attempt) refresh(ctx context.Context, desired *gitstate.Snapshot) (err error) {
	a.moved = true
	a.view, err = a.view.Refresh(ctx, desired)
	return err
}

// change builds the change for the present view.
func (a *attempt) change() (_ *Change, err error) {
	if a.moved && a.Moved != nil {
		if a.view, err = a.Moved(a.view); err != nil {
			return nil, err
		}
	}
	a.moved = false
	return a.Make(a.view)
}

// Publish pushes or proposes a change. A direct push succeeds only if the desired, lease and hold branches are still as the ChangeBuilder saw
// them. After an error, the Result has the last view that was read.
func (p *Publisher) Publish(ctx context.Context, view *environment.View, m ChangeBuilder) (Result, error) {
	if err := view.Rules.CheckWritable(); err != nil {
		return Result{View: view}, err
	}
	view, err := view.StoreImpliedHolds(ctx)
	if err != nil {
		return Result{View: view}, err
	}
	publish := p.push
	if view.Gated() && !m.Approved {
		publish = p.propose
	}
	a := &attempt{ChangeBuilder: m, view: view}
	publication, err := publish(ctx, a)
	return Result{Publication: publication, View: a.view}, err
}

// push publishes a change on the desired branch.
func (p *Publisher) push(ctx context.Context, a *attempt) (Publication, error) {
	var c *Change
	withheld := false // set if Admit allows no edit, in which case it has reported why
	ref, holdRef := a.view.Refs.Desired, a.view.HoldRef()
	old := a.view.Desired.Revision()
	result, err := p.Environments.Queue.UpdatePinned(ctx, ref, append(a.view.LeasePins(), holdRef),
		func(current *gitstate.Snapshot, pinned map[string]*gitstate.Snapshot) (_ []push.Change, err error) {
			if current.Revision() != a.view.Desired.Revision() {
				p.emitMoved(a.view)
			}
			if !a.view.At(current, pinned[holdRef]) {
				if err := a.refresh(ctx, current); err != nil {
					return nil, err
				}
			}
			old = current.Revision()
			if c, err = a.change(); err != nil || len(c.Edits) == 0 {
				return nil, err
			}
			edits, err := a.Admit(a.view, pinned, c)
			withheld = len(edits) == 0
			if err != nil || withheld {
				return nil, err
			}
			return []push.Change{{Message: c.messageBy(p.By), Edits: edits}}, nil
		})
	if err != nil {
		return Publication{}, err
	}
	if a.view, err = a.view.AfterPublishing(ctx, result.After); err != nil {
		return Publication{}, err
	}
	if len(result.Commits) == 0 {
		if !withheld {
			p.Emit(report.RefKept{Ref: ref})
		}
		return Publication{}, nil
	}
	revision := a.view.Desired.Revision()
	p.Emit(report.RefUpdated{Plane: "desired", Ref: ref, Old: old, New: revision, Message: c.Message})
	return Publication{Revision: revision, TargetRef: ref, Status: "published", Units: c.Units}, nil
}

func (p *Publisher) emitMoved(view *environment.View) {
	p.Emit(report.Notef("RETRY", "%s moved; building the desired state again on its new head", view.Refs.Desired))
}

// CheckChange loads the state that a change would produce, so that nothing unreadable is published.
func (p *Publisher) CheckChange(ctx context.Context, view *environment.View, c *Change) error {
	if len(c.Edits) == 0 {
		return nil
	}
	commit, err := p.Environments.Store.Committer.Draft(ctx, view.Desired, c.Edits)
	if err != nil {
		return err
	}
	state, err := observed.Load(observed.PlaneOf(view.Refs.Desired, commit),
		observed.PlaneOf(view.Refs.Observed, nil), view.Cache)
	if err != nil {
		return fmt.Errorf("the desired state that would be published cannot be read: %w", err)
	}
	if err := state.CheckGraph(); err != nil {
		return fmt.Errorf("the desired state that would be published cannot be read: %w", err)
	}
	return p.Environments.CheckKinds(state)
}
