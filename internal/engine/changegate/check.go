// Package changegate verifies the candidates of a change gate. Behind a gate, an operation does not push to the desired branch. It
// pushes a candidate commit to another branch and opens a pull request, where anyone with write access could edit it.
//
// The package therefore trusts no branch name, commit message or approval record. It replays the operation that may have
// proposed the candidate, on the same base commit, and compares the trees. It publishes nothing.
package changegate

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Operation verifies candidates and approvals.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Promote      *promote.Operation
	Rollbacks    rollback.Preparer
	Report       operation.Reporter
}

// A CandidateCheck identifies the commit that a pull request or merge queue is about to merge.
type CandidateCheck struct {
	// Head and Base are the revisions of the event.
	Head, Base string
	// HeadRef and BaseRef are the short branch names, "" when they are not known.
	HeadRef, BaseRef string
}

// A CandidateContentError reports a candidate that no replay produces: it was edited, or its inputs are unknown.
type CandidateContentError struct {
	Head, Base string
	// Paths are the files that differ from the likeliest proposal, empty when there is none to compare with.
	Paths []string
	// Why lists the errors of the replays.
	Why []string
}

func (e *CandidateContentError) Error() string {
	return fmt.Sprintf("the content of %s cannot be reproduced on %s: it was changed since it was proposed, or its documents or Receipts are unavailable%s; propose it again from a commit of the source branch, and close this one",
		report.Abbreviate(e.Head), report.Abbreviate(e.Base), e.difference())
}

// difference describes the differing files and the replay errors.
func (e *CandidateContentError) difference() (text string) {
	if len(e.Paths) > 0 {
		text = "; it differs in " + strings.Join(e.Paths, ", ")
	}
	if len(e.Why) > 0 {
		text += fmt.Sprintf(" (%s)", strings.Join(e.Why, "; "))
	}
	return text
}

var objectID = regexp.MustCompile(`^([0-9a-fA-F]{40}|[0-9a-fA-F]{64})$`)

// CheckCandidate verifies the checked-out commit of a pull request into a desired branch. The commit must sit directly on
// the head of that branch, its documents must be readable, and replaying an operation must give the same tree.
func (op *Operation) CheckCandidate(ctx context.Context, c CandidateCheck) error {
	for name, revision := range map[string]string{"head": c.Head, "base": c.Base} {
		if !objectID.MatchString(revision) {
			return &operation.UsageError{Message: fmt.Sprintf("the %s revision must be a full commit id, not %q", name, revision)}
		}
	}
	c.Head = strings.ToLower(c.Head)
	c.Base = strings.ToLower(c.Base)
	checkedOut, err := op.Environments.Store.Resolve(ctx, "HEAD")
	if err != nil {
		return err
	}
	if checkedOut != c.Head {
		return fmt.Errorf("the checked-out commit is %s, and the candidate is %s: check out the head of the pull request (with: ref: its head.sha), not the forge's merge commit",
			report.Abbreviate(checkedOut), report.Abbreviate(c.Head))
	}
	head, err := op.Environments.Store.SourceSnapshot(ctx, c.Head)
	if err != nil {
		return err
	}
	if err := publish.CheckParent(ctx, op.Environments.Store, head, c.Base); err != nil {
		return err
	}
	base, err := op.Environments.Store.SourceSnapshot(ctx, c.Base)
	if err != nil {
		return err
	}
	state, err := observed.Load(observed.Plane{Ref: cmp.Or(c.HeadRef, report.Abbreviate(c.Head)), Revision: c.Head,
		Tree: head}, observed.Plane{Tree: gitstate.EmptySnapshot()}, nil)
	if err != nil {
		return fmt.Errorf("the candidate cannot be read: %w", err)
	}
	if err := state.CheckGraph(); err != nil {
		return fmt.Errorf("the candidate cannot be read: %w", err)
	}
	made, err := op.replay(ctx, head, base, c)
	if err != nil {
		return err
	}
	op.Report.Emit(report.Notef("CANDIDATE", "%s is based directly on %s and is %s",
		report.Abbreviate(c.Head), report.Abbreviate(c.Base), made))
	return nil
}

// environmentOf returns the environment whose desired branch is the candidate's base, and the heads of all remote
// branches. It reads the configuration from the remote's default branch, because the checked-out candidate contains
// none.
func (op *Operation) environmentOf(ctx context.Context, c CandidateCheck) (*environment.Scope, map[string]string, error) {
	heads, err := op.Environments.Store.Remote.Heads(ctx, "")
	if err != nil {
		return nil, nil, err
	}
	branch := op.Environments.Store.Remote.DefaultBranch()
	if heads[branch] == "" {
		return nil, nil, fmt.Errorf("the remote has no default branch to read the Project from: set its default branch (HEAD)")
	}
	snapshot, err := op.Environments.Store.SourceSnapshot(ctx, heads[branch])
	if err != nil {
		return nil, nil, err
	}
	scopes, err := op.scopesAt(snapshot)
	if err != nil {
		return nil, nil, fmt.Errorf("the branch %s: %w", branch, err)
	}
	var known []string
	for _, s := range scopes {
		known = append(known, s.Refs.Desired)
		if !c.targets(s.Refs.Desired, heads) {
			continue
		}
		if heads[s.Refs.Desired] != c.Base {
			return nil, nil, fmt.Errorf("%s is at %s now, and the candidate is for %s: propose it again on the new state and close this one",
				s.Refs.Desired, report.Abbreviate(heads[s.Refs.Desired]), report.Abbreviate(c.Base))
		}
		// A replayed deletion may write tombstones, which contain the name of the lease branch.
		s.Leases, err = op.Environments.OpenLeases(s.Project, s.Environment, s.Refs)
		return s, heads, err
	}
	what := cmp.Or(c.BaseRef, "the base "+report.Abbreviate(c.Base))
	return nil, nil, fmt.Errorf("%s is the accepted state of no environment that %s configures; their desired branches are %s; propose it again on their present heads", what, branch, wording.OrNone(known))
}

// targets reports whether the candidate is to be merged into a branch. Without a BaseRef, it goes by the branch's head.
func (c CandidateCheck) targets(branch string, heads map[string]string) bool {
	if c.BaseRef != "" {
		return branch == c.BaseRef
	}
	return heads[branch] == c.Base
}

// candidateBranches returns the names of the branches that the candidate may have been pushed to, and its commit messages.
// They guide the replay's guesses: a branch name contains the candidate ID, and the message of a rollback names its target.
// For a merge queue's commit, it returns all candidate branches of the environment.
func (op *Operation) candidateBranches(ctx context.Context, s *environment.Scope, head *gitstate.Snapshot,
	heads map[string]string, c CandidateCheck) (refs, messages []string) {
	commits := []string{head.Revision()}
	messages = []string{head.Message()}
	if parents := head.Parents(); len(parents) == 2 {
		commits = append(commits, parents[1])
		if merged, err := op.Environments.Store.SourceSnapshot(ctx, parents[1]); err == nil {
			messages = append(messages, merged.Message())
		}
	}
	// Find the common prefix of the environment's candidate branches by formatting a name with a dummy ID.
	const id = "000000000000"
	prefix := ""
	if ref, err := s.Project.CandidateRef(s.Configuration, resource.RefOverrides{}, "apply", id); err == nil {
		prefix, _, _ = strings.Cut(ref, id)
	}
	for ref, at := range heads {
		// A merge queue's commit has no branch name, so every candidate branch may be its origin.
		mayBeQueued := c.HeadRef == "" && prefix != "" && strings.HasPrefix(ref, prefix)
		if ref == c.HeadRef || slices.Contains(commits, at) || mayBeQueued {
			refs = append(refs, ref)
		}
	}
	slices.Sort(refs)
	return refs, messages
}

// EnvironmentBehind returns the name of the environment that has the given desired branch, or "". It also returns the
// commit of the default branch that configures the environment, because the checkout of a candidate contains no
// configuration.
func (op *Operation) EnvironmentBehind(ctx context.Context, branch string) (name, revision string, err error) {
	heads, err := op.Environments.Store.Remote.Heads(ctx, "")
	if err != nil || heads[op.Environments.Store.Remote.DefaultBranch()] == "" || branch == op.Environments.Store.Remote.DefaultBranch() {
		return "", "", err
	}
	revision = heads[op.Environments.Store.Remote.DefaultBranch()]
	snapshot, err := op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", "", err
	}
	scopes, _ := op.scopesAt(snapshot) // without a Project no branch is a desired one
	for _, s := range scopes {
		if s.Refs.Desired == branch {
			return s.Environment, revision, nil
		}
	}
	return "", "", nil
}

// scopesAt returns the environments that a commit configures. It skips invalid ones, which validate reports.
func (op *Operation) scopesAt(commit *gitstate.Snapshot) (scopes []*environment.Scope, err error) {
	tree := authored.Follow(commit).Of(op.Environments.Work.Home())
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	names, err := environment.Names(tree, p)
	for _, name := range names {
		s, err := environment.OpenAt(tree, p, name)
		if err != nil {
			continue
		}
		scopes = append(scopes, s)
	}
	return scopes, err
}
