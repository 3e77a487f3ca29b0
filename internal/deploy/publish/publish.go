// Package publish pushes changes to desired branches: as one commit, or behind a change gate as a candidate for review. It also
// finds candidates, checks their merges, and reads and writes commit messages. A Maker supplies the content and the guards.
package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Change is one commit for the desired branch, or for a candidate branch behind a change gate
// (docs/spec/promotion-git-action.md, section 5).
type Change struct {
	// Operation and Context identify the change besides its content.
	Operation Operation
	Context   *document.Node
	// Message is the commit message. A candidate is reused only if it is identical.
	Message string
	Edits   []gitstate.Edit
	Units   []string // the Units whose files change, sorted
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

// A CandidateError refuses to publish a candidate: its ref is taken by another proposal.
type CandidateError struct{ Ref, Revision, Subject, Want string }

func (e *CandidateError) Error() string {
	return fmt.Sprintf("the candidate ref %s holds another proposal, %s %q, and this one is %q: merge or close that one and delete its branch, or name another ref with --candidate-ref",
		e.Ref, report.Abbreviate(e.Revision), e.Subject, e.Want)
}

// maxProposals limits the retries of a proposal whose base keeps moving.
const maxProposals = 5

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

	proposed string // the branch of the candidate that was published last, "" for none
}

// A Maker builds and guards a change.
type Maker struct {
	// Make builds the change for the current view. It is called again for each retry. A change without edits publishes nothing.
	Make func() (*Change, error)
	// Admit returns those edits of a change that no lease forbids. pinned holds the heads of the lease and hold branches, which
	// must not move before the push. Admit is not called for proposals.
	Admit func(ctx context.Context, pinned map[string]*gitstate.Snapshot, c *Change) ([]gitstate.Edit, error)
	// Approved lets an already reviewed change pass the gate.
	Approved bool
}

// Publish pushes or proposes a change and moves the view to the result. A direct push succeeds only if the desired, lease and hold
// branches are still as the Maker saw them. The publication is empty if nothing changed.
func (p *Publisher) Publish(ctx context.Context, view *environment.View, m Maker) (Publication, error) {
	if err := view.StoreImpliedHolds(ctx); err != nil {
		return Publication{}, err
	}
	if view.Configuration.ChangeGate == resource.PullRequestGate && !m.Approved {
		return p.propose(ctx, view, m.Make)
	}
	var c *Change
	withheld := false // set if Admit allows no edit, in which case it has reported why
	old := view.Desired.Revision()
	result, err := p.Environments.Store.Publisher.UpdatePinned(ctx, view.Refs.Desired, append(view.LeasePins(), view.HoldRef()),
		func(current *gitstate.Snapshot, pinned map[string]*gitstate.Snapshot) (_ []gitstate.Change, err error) {
			if current.Revision() != view.Desired.Revision() {
				p.emitMoved(view)
			}
			if !view.At(current, pinned[view.HoldRef()]) {
				if err := view.Refresh(ctx, current); err != nil {
					return nil, err
				}
			}
			old = current.Revision()
			if c, err = m.Make(); err != nil || len(c.Edits) == 0 {
				return nil, err
			}
			edits, err := m.Admit(ctx, pinned, c)
			withheld = len(edits) == 0
			if err != nil || withheld {
				return nil, err
			}
			return []gitstate.Change{{Message: c.messageBy(p.By), Edits: edits}}, nil
		})
	if err != nil {
		return Publication{}, err
	}
	if err := cmp.Or(view.SetDesired(result.After), view.CheckInputs(ctx)); err != nil {
		return Publication{}, err
	}
	if len(result.Commits) == 0 {
		if !withheld {
			p.Emit(report.RefKept{Ref: view.Refs.Desired})
		}
		return Publication{}, nil
	}
	p.Emit(report.RefUpdated{Plane: "desired", Ref: view.Refs.Desired, Old: old, New: view.Desired.Revision(),
		Message: c.Message})
	return Publication{Revision: view.Desired.Revision(), TargetRef: view.Refs.Desired, Status: "published", Units: c.Units}, nil
}

func (p *Publisher) emitMoved(view *environment.View) {
	p.Emit(report.Notef("RETRY", "%s moved; building the desired state again on its new head", view.Refs.Desired))
}

// propose publishes a change as a candidate. A missing desired branch is created first, because a pull request needs a base.
func (p *Publisher) propose(ctx context.Context, view *environment.View, build func() (*Change, error)) (Publication, error) {
	for range maxProposals {
		c, err := build()
		if err != nil {
			return Publication{}, err
		}
		if len(c.Edits) == 0 {
			p.Emit(report.RefKept{Ref: view.Refs.Desired})
			return Publication{}, nil
		}
		if view.Desired.Revision() == "" {
			if err := p.initialize(ctx, view); err != nil {
				return Publication{}, err
			}
			continue // build again on the first commit
		}
		if err := p.CheckChange(ctx, view, c); err != nil {
			return Publication{}, err
		}
		publication, err := p.publishCandidate(ctx, view, c)
		if !errors.Is(err, errBaseMoved) {
			return publication, err
		}
		p.emitMoved(view)
		if err := view.Refresh(ctx, nil); err != nil {
			return Publication{}, err
		}
	}
	return Publication{}, fmt.Errorf("%s moved each of the %d times that a candidate was built on it: find out who else publishes there, then run this again",
		view.Refs.Desired, maxProposals)
}

// errBaseMoved reports that a candidate was built on a head that is no longer the head.
var errBaseMoved = errors.New("the desired ref moved")

// initialize creates a gated desired branch, unless another run is faster (docs/spec/promotion-git-action.md, section 5.1).
func (p *Publisher) initialize(ctx context.Context, view *environment.View) error {
	data, err := resource.UnpromotedEnvironment(view.Environment, view.Project.WriteFormat)
	if err != nil {
		return err
	}
	message := fmt.Sprintf("Initialize desired %s state", view.Environment)
	result, err := p.Environments.Store.Publisher.Update(ctx, view.Refs.Desired, func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
		if current.Revision() != "" {
			return nil, nil
		}
		path := "environment" + view.Project.WriteFormat.Suffix()
		return []gitstate.Change{{Message: message, Edits: []gitstate.Edit{{Path: path, Content: data}}}}, nil
	})
	if err != nil {
		return err
	}
	if len(result.Commits) > 0 {
		p.Emit(report.Notef("INIT", "%s now exists, empty, at %s: the base of pull requests",
			view.Refs.Desired, report.Abbreviate(result.After.Revision())))
	}
	return view.Refresh(ctx, result.After)
}

// publishCandidate pushes one commit on top of the desired head to a candidate branch, unless it exists
// (docs/spec/promotion-git-action.md, section 5.2).
func (p *Publisher) publishCandidate(ctx context.Context, view *environment.View, c *Change) (Publication, error) {
	tree, err := p.Environments.Store.Committer.BuildTree(view.Desired, c.Edits)
	if err != nil {
		return Publication{}, err
	}
	commit, err := p.Environments.Store.Committer.Commit(ctx, tree, []string{view.Desired.Revision()}, c.Message)
	if err != nil {
		return Publication{}, err
	}
	id, err := CandidateID(view.Scope, view.Desired.Revision(), c, commit)
	if err != nil {
		return Publication{}, err
	}
	ref, err := view.ProposalRef(c.Operation.Token(), id)
	if err != nil {
		return Publication{}, err
	}
	heads, err := p.Environments.Store.Remote.Fetch(ctx, view.Refs.Desired, ref)
	if err != nil {
		return Publication{}, err
	}
	if h := heads[view.Refs.Desired]; h == nil || h.Revision() != view.Desired.Revision() {
		return Publication{}, errBaseMoved
	}
	var revision string
	if existing := heads[ref]; existing == nil {
		p.Environments.KeepPins(view.Scope, ref)
		if revision, err = p.Environments.Store.Publisher.Publish(ctx, ref, commit.Revision(), ""); err != nil {
			var push *transport.PushError
			if errors.As(err, &push) && push.Kind == transport.Moved {
				return Publication{}, errBaseMoved // another run is proposing too
			}
			return Publication{}, err
		}
		p.Emit(report.Notef("CANDIDATE", "%s is at %s: %s", ref, report.Abbreviate(revision), commit.Subject()))
	} else {
		candidate := []environment.RoleRef{{Environment: view.Environment, Role: resource.CandidateRole, Ref: ref}}
		if err := p.Environments.CheckHeads(candidate, heads); err != nil {
			return Publication{}, view.Placed(err)
		}
		if !p.sameProposal(existing, view.Desired, c) {
			return Publication{}, &CandidateError{Ref: ref, Revision: existing.Revision(),
				Subject: existing.Subject(), Want: commit.Subject()}
		}
		if err := p.Environments.KeepCandidatePins(ctx, view.Scope, ref, existing); err != nil {
			return Publication{}, err
		}
		revision = existing.Revision()
		p.Emit(report.Notef("KEEP", "%s proposes exactly this already, at %s: %s", ref, report.Abbreviate(revision), commit.Subject()))
	}
	p.proposed = ref
	publication := Publication{Revision: revision, TargetRef: view.Refs.Desired, CandidateRef: ref, Units: c.Units}
	publication.Status, publication.URL = p.review(ctx, view.Scope, c, ref)
	return publication, nil
}

// sameProposal reports whether an existing candidate has the tree, base and message of a change.
func (p *Publisher) sameProposal(existing, base *gitstate.Snapshot, c *Change) bool {
	tree, err := p.Environments.Store.Committer.BuildTree(base, Comparable(c.Edits, base, existing))
	if err != nil {
		return false
	}
	return existing.TreeID() == tree.ID() && slices.Equal(existing.Parents(), []string{base.Revision()}) &&
		strings.TrimRight(existing.Message(), "\n") == strings.TrimRight(c.Message, "\n")
}

// Comparable adjusts edits of base so that their result can be compared with a candidate. Earlier releases write no
// reference records, so a record that the candidate lacks or leaves unchanged is treated the same way in the edits.
func Comparable(edits []gitstate.Edit, base, candidate *gitstate.Snapshot) []gitstate.Edit {
	edits = slices.DeleteFunc(slices.Clone(edits), func(e gitstate.Edit) bool {
		return references.IsPath(e.Path) && (candidate.BlobID(e.Path) == "" || candidate.BlobID(e.Path) == base.BlobID(e.Path))
	})
	for _, f := range base.Files(references.Dir) {
		if candidate.BlobID(f.Path) == "" {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	return edits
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
	state, err := observed.Load(observed.Plane{Ref: view.Refs.Desired, Revision: commit.Revision(), Tree: commit},
		observed.Plane{Ref: view.Refs.Observed, Tree: gitstate.EmptySnapshot()}, view.Cache)
	if err != nil {
		return fmt.Errorf("the desired state that would be published cannot be read: %w", err)
	}
	if err := state.CheckGraph(); err != nil {
		return fmt.Errorf("the desired state that would be published cannot be read: %w", err)
	}
	return nil
}

// CandidateID returns the id of a candidate: it covers the content and the base, so a rerun finds its own candidate again.
func CandidateID(s *environment.Scope, base string, c *Change, tree *gitstate.Snapshot) (string, error) {
	if c.Operation.Token() == "" {
		return "", fmt.Errorf("cannot propose the operation %q: check-candidate does not know it", c.Operation)
	}
	identity := resource.CandidateIdentity{Operation: c.Operation.Token(), Environment: s.Environment, TargetRef: s.Refs.Desired,
		TargetRevision: base, Context: c.Context}
	for _, f := range tree.Files("") {
		if references.IsPath(f.Path) {
			continue
		}
		data, err := tree.ReadFile(f.Path)
		if err != nil {
			return "", err
		}
		identity.Files = append(identity.Files, resource.InputFile{Path: f.Path, SHA256: document.SHA256Hex(data)})
	}
	return identity.ID(), nil
}
