package publish

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// maxProposals limits the retries of a proposal whose base keeps moving.
const maxProposals = 5

// propose publishes a change as a candidate. A missing desired branch is created first, because a pull request needs a base.
func (p *Publisher) propose(ctx context.Context, a *attempt) (Publication, error) {
	for range maxProposals {
		c, err := a.change()
		if err != nil {
			return Publication{}, err
		}
		view := a.view
		if len(c.Edits) == 0 {
			p.Emit(report.RefKept{Ref: view.Refs.Desired})
			return Publication{}, nil
		}
		if view.Desired.Revision() == "" {
			if err := p.initialize(ctx, a); err != nil {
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
		if err := a.refresh(ctx, nil); err != nil {
			return Publication{}, err
		}
	}
	return Publication{}, fmt.Errorf("%s moved each of the %d times that a candidate was built on it: find out who else publishes there, then run this again",
		a.view.Refs.Desired, maxProposals)
}

// errBaseMoved reports that a candidate was built on a head that is no longer the head.
var errBaseMoved = errors.New("the desired ref moved")

// initialize creates a gated desired branch, unless another run is faster.
func (p *Publisher) initialize(ctx context.Context, a *attempt) error {
	view := a.view
	data, err := resource.UnpromotedEnvironment(view.Environment, view.Project.WriteFormat)
	if err != nil {
		return err
	}
	message := fmt.Sprintf("Initialize desired %s state", view.Environment)
	result, err := p.Environments.Queue.Update(ctx, view.Refs.Desired, func(current *gitstate.Snapshot) ([]push.Change, error) {
		if current.Revision() != "" {
			return nil, nil
		}
		path := "environment" + view.Project.WriteFormat.Suffix()
		return []push.Change{{Message: message, Edits: []gitstate.Edit{{Path: path, Content: data}}}}, nil
	})
	if err != nil {
		return err
	}
	if len(result.Commits) > 0 {
		p.Emit(report.Notef("INIT", "%s now exists, empty, at %s: the base of pull requests",
			view.Refs.Desired, report.Abbreviate(result.After.Revision())).AsRoutine())
	}
	return a.refresh(ctx, result.After)
}

// publishCandidate pushes one commit on top of the desired head to a candidate branch, unless it exists.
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
	names, err := proposalRefs(view.Scope, c.Operation, id)
	if err != nil {
		return Publication{}, err
	}
	heads, err := p.Environments.Store.Remote.Fetch(ctx, append([]string{view.Refs.Desired}, names...)...)
	if err != nil {
		return Publication{}, err
	}
	if h := heads[view.Refs.Desired]; h == nil || h.Revision() != view.Desired.Revision() {
		return Publication{}, errBaseMoved
	}
	ref, reusable := p.chooseRef(names, heads, view, c, id)
	var revision string
	if existing := heads[ref]; existing == nil {
		p.Environments.KeepPins(view.Rules, ref)
		if revision, err = p.Environments.Store.Publisher.Publish(ctx, ref, commit.Revision(), ""); err != nil {
			var push *transport.PushError
			if errors.As(err, &push) && push.Kind == transport.Moved {
				return Publication{}, errBaseMoved // another run is proposing too
			}
			return Publication{}, err
		}
		if branch := view.Rules.GateBranch(); branch != "" {
			p.Emit(report.Notef("GATE", "%s gives %s a change gate, which also applies to commits without it", branch, view.Environment))
		}
		p.Emit(report.Notef("CANDIDATE", "%s is at %s: %s", ref, report.Abbreviate(revision), report.PlainSubject(commit.Subject())))
	} else {
		candidate := []environment.RoleRef{{Environment: view.Environment, Role: resource.CandidateRole, Ref: ref}}
		if err := p.Environments.CheckHeads(candidate, heads); err != nil {
			return Publication{}, view.Placed(err)
		}
		if !reusable {
			return Publication{}, &CandidateError{Ref: ref, Revision: existing.Revision(),
				Subject: report.PlainSubject(existing.Subject()), Want: report.PlainSubject(commit.Subject())}
		}
		if err := p.Environments.KeepCandidatePins(ctx, view.Rules, ref, existing); err != nil {
			return Publication{}, err
		}
		revision = existing.Revision()
		p.Emit(report.Notef("KEEP", "%s proposes exactly this already, at %s: %s", ref, report.Abbreviate(revision), report.PlainSubject(commit.Subject())))
	}
	p.proposed = ref
	p.considered = c.Considered
	publication := Publication{Revision: revision, TargetRef: view.Refs.Desired, CandidateRef: ref, Units: c.Units}
	publication.Status, publication.URL = p.review(ctx, view.Scope, c, ref)
	return publication, nil
}

// maxNames limits the branches of one candidate ID. Tidy deletes superseded candidates, so few exist at once.
const maxNames = 9

// proposalRefs returns the branches that a candidate may use, in order of preference: those for ID, ID-2, ID-3 and so on. Different
// proposals can have one ID, because its specified input omits the message, the reference records and the modes of files. There is only
// one branch if the user has named it, with --candidate-ref or with a template without {id}.
func proposalRefs(s *environment.Scope, operation Operation, id string) ([]string, error) {
	var refs []string
	for n := 1; n <= maxNames; n++ {
		numbered := id
		if n > 1 {
			numbered = fmt.Sprintf("%s-%d", id, n)
		}
		ref, err := s.ProposalRef(operation.Token(), numbered)
		if err != nil {
			return nil, err
		}
		refs = append(refs, ref)
	}
	return slices.Compact(refs), nil
}

// chooseRef returns the branch that has the change already, which is reusable, or else the first one that has no proposal with that ID.
// Reuse comes first, so that a rerun keeps its pull request after an earlier name has become free. A branch whose files a user has
// edited is not passed over, because Tidy would then remove it as superseded.
func (p *Publisher) chooseRef(refs []string, heads map[string]*gitstate.Snapshot, view *environment.View, c *Change,
	id string) (ref string, reusable bool) {
	for _, ref := range refs {
		if heads[ref] != nil && p.sameProposal(heads[ref], view.Desired, c) {
			return ref, true
		}
	}
	for _, ref := range refs {
		if heads[ref] == nil {
			return ref, false
		}
		if other, err := CandidateID(view.Scope, view.Desired.Revision(), c, heads[ref]); err != nil || other != id {
			return ref, false
		}
	}
	return refs[0], false
}

// A CandidateError refuses to publish a candidate: its ref is taken by another proposal.
type CandidateError struct{ Ref, Revision, Subject, Want string }

func (e *CandidateError) Error() string {
	return fmt.Sprintf("the candidate ref %s holds another proposal, %s %q, and this one is %q: merge or close that one and delete its branch, or name another ref with --candidate-ref",
		e.Ref, report.Abbreviate(e.Revision), e.Subject, e.Want)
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

// Comparable returns edits of base that can be compared with an existing candidate, which the Python implementation may have proposed.
// It writes no reference records. So the result has no record that the candidate lacks, and changes none that the candidate leaves unchanged.
func Comparable(edits []gitstate.Edit, base, candidate *gitstate.Snapshot) []gitstate.Edit {
	edits = slices.DeleteFunc(slices.Clone(edits), func(e gitstate.Edit) bool {
		return references.IsPath(e.Path) && (candidate.BlobID(e.Path) == "" || candidate.BlobID(e.Path) == base.BlobID(e.Path))
	})
	for _, f := range base.Files(references.Dir) {
		if references.IsPath(f.Path) && candidate.BlobID(f.Path) == "" {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	return edits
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
