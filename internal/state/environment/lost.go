package environment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A LostDesiredError reports a missing desired branch that the observed branch still refers to. Treating the environment as new would
// deploy everything again and forget its deletions.
type LostDesiredError struct {
	Environment           string
	DesiredRef            string
	ObservedRef           string
	Remote                string // its name in the clone
	ObservedRevisions     []string
	Newest                string // the revision to restore
	NewestIsKnownToClone  bool   // Newest is the remote-tracking ref, which is ahead of the Receipts
	NewestNeedsNoDownload bool
}

func (e *LostDesiredError) Error() string {
	known := make([]string, len(e.ObservedRevisions))
	for i, revision := range e.ObservedRevisions {
		known[i] = report.Abbreviate(revision)
	}
	push := fmt.Sprintf("git push %s %s:refs/heads/%s", e.Remote, e.Newest, e.DesiredRef)
	if !e.NewestNeedsNoDownload {
		push = fmt.Sprintf("git fetch %s %s && %s", e.Remote, e.Newest, push)
	}
	why := "the newest commit that a Receipt names"
	if e.NewestIsKnownToClone {
		why = "where this clone saw it last"
	}
	return fmt.Sprintf("the branch %s does not exist, but %s has evidence of its commits %s: it was deleted, and this is not a new environment; "+
		"restore it (%s): %s; only if nothing of %s is deployed any more, delete %s too and start over",
		e.DesiredRef, e.ObservedRef, wording.Some(known, 5), why, push, e.Environment, e.ObservedRef)
}

// CheckLost returns a *LostDesiredError to callers that read no View. heads holds the branches that they have read.
func (r *Repository) CheckLost(ctx context.Context, s *Scope, heads map[string]*gitstate.Snapshot) error {
	if heads[s.Refs.Desired] != nil || r.Offline {
		return nil
	}
	seen, read := heads[s.Refs.Observed]
	if !read {
		others, err := r.Heads(ctx, s.Refs.Observed)
		if err != nil {
			return err
		}
		seen = others[s.Refs.Observed]
	}
	v, err := r.ReadAt(s, nil, seen)
	if err != nil {
		return err
	}
	return v.checkLost(ctx)
}

// checkLost detects a deleted desired branch. That is impossible offline.
func (v *View) checkLost(ctx context.Context) error {
	if v.Desired.Revision() != "" || v.Observed.Revision() == "" || v.repository.Offline {
		return nil
	}
	revisions, err := v.provenRevisions()
	if err != nil || len(revisions) == 0 {
		return err
	}
	lost := &LostDesiredError{Environment: v.Environment, DesiredRef: v.Refs.Desired, ObservedRef: v.Refs.Observed,
		Remote:            v.repository.Remote,
		ObservedRevisions: revisions, Newest: revisions[0]}
	if seen, ok := v.repository.Store.Known(ctx, "refs/remotes/"+lost.Remote+"/"+v.Refs.Desired); ok {
		if after, err := v.repository.Store.History.IsAncestor(ctx, lost.Newest, seen.Revision()); err == nil && after {
			lost.NewestIsKnownToClone = seen.Revision() != lost.Newest
			lost.Newest, lost.NewestNeedsNoDownload = seen.Revision(), true
		}
	}
	return lost
}

// provenRevisions returns the desired commits that Receipts and teardown records name, newest first.
func (v *View) provenRevisions() ([]string, error) {
	type proof struct{ at, revision string }
	var proofs []proof
	for _, name := range v.State.ReceiptNames() {
		receipt, err := v.State.Receipt(name)
		if err != nil {
			return nil, err
		}
		if receipt != nil && receipt.DesiredRevision != "" {
			proofs = append(proofs, proof{receipt.Controller.Get("observed_at").Str(), receipt.DesiredRevision})
		}
	}
	for _, f := range v.Observed.Files(resource.TeardownsPath) {
		data, err := v.Observed.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		evidence, err := resource.DecodeTeardownEvidence(f.Path, data)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", v.State.Observed.Ref, err)
		}
		proofs = append(proofs, proof{"", evidence.DesiredRevision})
	}
	// Clocks may differ between runs, so prefer the revisions that the last commit message names.
	last := v.Observed.Message()
	mentions := map[string]int{}
	for _, each := range proofs {
		if _, counted := mentions[each.revision]; !counted {
			mentions[each.revision] = strings.Count(last, each.revision)
		}
	}
	slices.SortStableFunc(proofs, func(a, b proof) int {
		if byCommit := mentions[b.revision] - mentions[a.revision]; byCommit != 0 {
			return byCommit
		}
		return strings.Compare(b.at, a.at)
	})
	var out []string
	known := map[string]bool{}
	for _, each := range proofs {
		if !known[each.revision] {
			known[each.revision] = true
			out = append(out, each.revision)
		}
	}
	return out, nil
}
