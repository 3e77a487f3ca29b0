package environment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// CheckLost returns an error if the desired branch was deleted while the observed branch still refers to it. Reading a View
// includes this check, so it is for callers that read branches themselves. heads holds the branches that they have read.
func (r *Repository) CheckLost(ctx context.Context, s *Scope, heads map[string]*gitstate.Snapshot) error {
	if heads[s.Refs.Desired] != nil || r.Offline {
		return nil
	}
	observedHead, read := heads[s.Refs.Observed]
	if !read {
		others, err := r.Heads(ctx, s.Refs.Observed)
		if err != nil {
			return err
		}
		observedHead = others[s.Refs.Observed]
	}
	v, err := r.ReadAt(s, nil, observedHead)
	if err != nil {
		return err
	}
	return v.checkLost(ctx)
}

// checkLost refuses a missing desired branch that the observed branch still refers to. Treating the environment as new would
// deploy everything again and forget its deletions.
func (v *View) checkLost(ctx context.Context) error {
	if v.Desired.Revision() != "" || v.Observed.Revision() == "" || v.repository.Offline {
		return nil
	}
	revisions, err := v.provenRevisions()
	if err != nil || len(revisions) == 0 {
		return err
	}
	remote := v.repository.Remote
	newest := revisions[0]
	why := "the newest commit that a Receipt names"
	fetch := fmt.Sprintf("git fetch %s %s && ", remote, newest)
	// The clone's remote-tracking ref is the better commit to restore if it includes that one.
	if seen, ok := v.repository.Store.Known(ctx, "refs/remotes/"+remote+"/"+v.Refs.Desired); ok {
		if after, err := v.repository.Store.History.IsAncestor(ctx, newest, seen.Revision()); err == nil && after {
			if seen.Revision() != newest {
				why = "where this clone saw it last"
			}
			newest = seen.Revision()
			fetch = ""
		}
	}
	for i, revision := range revisions {
		revisions[i] = report.Abbreviate(revision)
	}
	return fmt.Errorf("the branch %s does not exist, but %s has evidence of its commits %s: it was deleted, and this is not a new environment; "+
		"restore it (%s): %sgit push %s %s:refs/heads/%[1]s; only if nothing of %[8]s is deployed any more, delete %[2]s too and start over",
		v.Refs.Desired, v.Refs.Observed, wording.Some(revisions, 5), why, fetch, remote, newest, v.Environment)
}

// CheckNeverPublished returns an error if the lock branch or a source pin shows that the environment's missing branches were deleted.
func (v *View) CheckNeverPublished(ctx context.Context) error {
	refs, err := v.repository.Store.Remote.Branches(ctx, "")
	if err != nil {
		return err
	}
	trace := pins.Trace(refs, v.Environment, v.Refs.Desired)
	if trace == "" {
		return nil
	}
	return report.Explain("the branch `%s` does not exist, but `%s` shows that `%s` has had a release", v.Refs.Desired, trace, v.Environment).
		Advising("restore that branch and `%s` from a clone", v.Refs.Observed).
		Advising("if nothing is deployed there any more, promote to it again").Err()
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
		evidence, err := records.DecodeTeardownEvidence(f.Path, data)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", v.State.Observed.Ref, err)
		}
		proofs = append(proofs, proof{"", evidence.DesiredRevision})
	}
	// The times of Receipts come from different machines, whose clocks may differ. So the revisions that the newest observed commit
	// names in its message come first, and the times decide only among the rest.
	last := v.Observed.Message()
	mentions := map[string]int{}
	for _, each := range proofs {
		if _, counted := mentions[each.revision]; !counted {
			mentions[each.revision] = strings.Count(last, each.revision)
		}
	}
	slices.SortStableFunc(proofs, func(a, b proof) int {
		return cmp.Or(cmp.Compare(mentions[b.revision], mentions[a.revision]), cmp.Compare(b.at, a.at))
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
