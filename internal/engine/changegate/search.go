package changegate

import (
	"context"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The limits of the searches through history, in commits.
const (
	// maxRevisions is the number of recent source commits that are replayed. A replay is expensive.
	maxRevisions = 20
	// idRevisions is the number of source commits whose candidate ID is computed, which costs less.
	idRevisions = 1000
	// maxTargets is the number of desired commits that are searched for a rollback's target.
	maxTargets = 200
)

// candidateIDs finds the candidate IDs in a branch name. An ID has 12 hexadecimal digits and hashes, among other things, the
// source commit.
var candidateIDs = regexp.MustCompile(`(?:^|[^0-9a-f])([0-9a-f]{12})(?:$|[^0-9a-f])`)

// apply replays apply, and converge with documents, for each source commit that the run may have read.
func (r *replay) apply(ctx context.Context) (string, error) {
	revisions, err := r.revisions(ctx)
	if err != nil {
		return "", err
	}
	for _, revision := range revisions {
		snapshot, err := r.op.Environments.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			if err := r.recordFailure(ctx, "", err); err != nil {
				return "", err
			}
			continue
		}
		tree := authored.Follow(snapshot).Of(r.op.Environments.Work.Home())
		p, err := environment.LoadProject(tree)
		if err != nil {
			continue // from before there was a Project
		}
		s, err := environment.OpenAt(tree, p, r.scope.Environment)
		if err != nil || s.Refs != r.scope.Refs {
			continue
		}
		ok, err := r.builds(ctx, s, revision, apply.DocumentsPurpose(s.Environment, &builder.Documents{Revision: revision}, ""))
		if err != nil {
			return "", err
		}
		if !ok {
			continue
		}
		made := "what " + report.Abbreviate(revision) + " authors for " + s.Environment
		if len(r.directories) > 0 {
			made += " in " + wording.Some(r.directories, 3)
		}
		return made, nil
	}
	return "", nil
}

// revisions returns the source commits that the candidate may have been built from, most likely first: those that give the
// candidate ID in its branch name, those that its changed Units pin, and the newest of the default branch.
func (r *replay) revisions(ctx context.Context) ([]string, error) {
	if r.approval != nil {
		return []string{r.approval.SourceRevision}, nil
	}
	var out []string
	after, err := r.proposedState()
	if err != nil {
		return nil, err
	}
	for _, name := range r.changed {
		if u := after.Unit(name); u != nil && u.Source() != nil && u.Source().Revision != "" {
			out = append(out, u.Source().Revision)
		}
	}
	branch := r.heads[r.op.Environments.Store.Remote.DefaultBranch()]
	fits := r.matchesID()
	n := 0
	visit := func(revision string) bool {
		n++
		if fits(revision) {
			out = append([]string{revision}, out...)
			return false
		}
		if n <= maxRevisions {
			out = append(out, revision)
		}
		return n < idRevisions
	}
	if err := r.op.Environments.Store.History.Ancestors(ctx, branch, visit); err != nil {
		return nil, err
	}
	for _, id := range r.heads { // the source commit may be the head of a branch that is not merged yet
		if fits(id) {
			out = append([]string{id}, out...)
		}
	}
	return lists.Unique(out), nil
}

// matchesID returns a function that reports whether applying a source commit would give the candidate ID that is in
// one of the candidate's branch names.
func (r *replay) matchesID() func(revision string) bool {
	var ids []string
	for _, ref := range r.refs {
		for _, found := range candidateIDs.FindAllStringSubmatch(ref, -1) {
			ids = append(ids, found[1])
		}
	}
	partitions := append([]string{""}, r.partitions()...)
	if len(ids) == 0 {
		return func(string) bool { return false }
	}
	return func(revision string) bool {
		for _, partition := range partitions {
			purpose := apply.DocumentsPurpose(r.scope.Environment, &builder.Documents{Revision: revision}, partition)
			c := &publish.Change{Operation: purpose.Operation, Context: purpose.Context}
			if id, err := publish.CandidateID(r.scope, r.view.Desired.Revision(), c, r.head); err == nil && slices.Contains(ids, id) {
				return true
			}
		}
		return false
	}
}

// rollback replays the rollback recorded in a commit message or, without one, rollbacks to matching earlier states.
func (r *replay) rollback(ctx context.Context) (string, error) {
	var requests []rollback.RecordedRollback
	for _, message := range r.messages {
		if m, ok := publish.ParseRollback(message); ok {
			selection := rollback.Selection{ToDesiredRevision: m.Target, Units: m.Requested}
			requests = append(requests, rollback.RecordedRollback{Selection: selection, Restored: m.Materialized})
		}
	}
	if len(requests) == 0 {
		var err error
		if requests, err = r.earlier(ctx); err != nil {
			return "", err
		}
	}
	for _, request := range requests {
		edits, err := r.op.Rollbacks.Replay(ctx, r.view, request)
		if err != nil {
			if err := r.recordFailure(ctx, "rollback to "+report.Abbreviate(request.ToDesiredRevision), err); err != nil {
				return "", err
			}
			continue
		}
		if ok, err := r.reproduces(ctx, edits); err != nil || ok {
			return "the rollback to " + report.Abbreviate(request.ToDesiredRevision), err
		}
	}
	return "", nil
}

// earlier guesses the rollbacks that may have produced the candidate. It returns a full and a partial rollback to
// each earlier desired commit that contains one of the candidate's changed documents.
func (r *replay) earlier(ctx context.Context) ([]rollback.RecordedRollback, error) {
	var wanted []string
	for _, f := range r.head.Files("units") {
		if r.view.Desired.BlobID(f.Path) != f.Blob {
			wanted = append(wanted, f.Path)
		}
	}
	var out []rollback.RecordedRollback
	if len(wanted) == 0 {
		return nil, nil
	}
	n := 0
	err := r.op.Environments.Store.History.Walk(ctx, r.view.Desired.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		n++
		contains := slices.ContainsFunc(wanted, func(path string) bool { return at.BlobID(path) == r.head.BlobID(path) })
		if contains && at.Revision() != r.view.Desired.Revision() {
			out = append(out, rollback.RecordedRollback{Selection: rollback.Selection{ToDesiredRevision: at.Revision()}},
				rollback.RecordedRollback{Selection: rollback.Selection{ToDesiredRevision: at.Revision(), Units: r.changed}})
		}
		return n < maxTargets, nil
	})
	return out, err
}
