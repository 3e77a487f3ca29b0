package history

import (
	"cmp"
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Evidence is the record that the observed branch must have of a Unit. Every kind also demands that the Unit has run since the last
// deployment of those in its rerunAfter.
type Evidence int

const (
	// Receipts demands a Receipt for the desired document, and no later run that may have changed the infrastructure. That is enough
	// to find a state by name, because the operation then checks its own evidence.
	Receipts Evidence = iota
	// Artifacts also demands that the Receipt's Artifacts are intact. A rollback accepts a run that deferred work.
	Artifacts
	// Clean demands the status CLEAN.
	Clean
	// CleanOrPublished also accepts a Unit that another system delivers, once its payload is published.
	CleanOrPublished
)

// Accepts reports whether a status is good enough for Clean or CleanOrPublished.
func (e Evidence) Accepts(status observed.Status) bool {
	return status.Condition == observed.Clean || (e == CleanOrPublished && status.Condition == observed.Materialized)
}

// lacking returns "" if a state has the evidence for a Unit. Otherwise it returns the Unit whose records are the cause: this one, or
// one whose deployment it has not followed.
func (e Evidence) lacking(state *observed.State, unit string) (string, error) {
	if e == Receipts || e == Artifacts {
		return e.lackingReceipt(state, unit), nil
	}
	if status, err := state.Status(unit); err != nil || !e.Accepts(status) {
		return unit, err
	}
	return state.RerunDue(unit), nil
}

// lackingReceipt is lacking for Receipts and Artifacts. An unreadable record proves nothing.
func (e Evidence) lackingReceipt(state *observed.State, unit string) string {
	u := state.Unit(unit)
	if deployed, _ := state.Deployed(unit, u.Blob); !deployed {
		return unit
	}
	if receipt, _ := state.Receipt(unit); e == Artifacts && observed.ArtifactsOf(state).Check(u, receipt) != nil {
		return unit
	}
	return state.RerunDue(unit)
}

// A Proof is the result of a search for evidence.
type Proof struct {
	// Commit is the newest observed commit that has the evidence for all Units, or nil.
	Commit *gitstate.Snapshot
	// Missing is a Unit that the head of the observed branch does not prove, if any.
	Missing string
}

// Prove searches the whole observed branch for a commit at which some Units of a desired commit passed together.
func (h *History) Prove(ctx context.Context, documents observed.Plane, units []string, e Evidence) (proof Proof, err error) {
	proof.Commit, err = h.search(ctx, func(at *gitstate.Snapshot) (string, error) {
		state, err := h.load(documents, at)
		if err != nil {
			return "", err
		}
		for _, name := range units {
			if cause, err := e.lacking(state, name); cause != "" {
				proof.Missing = cmp.Or(proof.Missing, cause)
				return cause, err
			}
		}
		return "", nil
	})
	return proof, err
}

// search returns the newest observed commit that check accepts, or nil. check rejects a commit by returning a Unit. Older commits with
// the same records of that Unit would fail too, so they are skipped.
func (h *History) search(ctx context.Context, check func(at *gitstate.Snapshot) (string, error)) (found *gitstate.Snapshot, err error) {
	if h.state.Observed.Revision == "" {
		return nil, nil
	}
	var unproven, lastEvidence string
	err = h.store.History.Walk(ctx, h.state.Observed.Revision, func(at *gitstate.Snapshot) (more bool, err error) {
		if unproven != "" && evidenceKey(at, unproven) == lastEvidence {
			return true, nil
		}
		if unproven, err = check(at); err != nil {
			return false, err
		}
		if unproven == "" {
			found = at
			return false, nil
		}
		lastEvidence = evidenceKey(at, unproven)
		return true, nil
	})
	return found, err
}

// evidenceKey returns a string that changes whenever a Unit's Receipt, artifacts, attempt record or deployment record change.
func evidenceKey(at *gitstate.Snapshot, unit string) string {
	all := []string{at.BlobID(records.AttemptPath(unit)), at.BlobID(records.DeploymentPath(unit))}
	for _, path := range resource.Representations(resource.UnitsPath + "/" + unit) {
		blob, _ := at.Blob(path)
		all = append(all, blob)
	}
	for _, f := range at.Files(resource.ArtifactsPath + "/" + unit) {
		all = append(all, f.Path+"="+f.Blob)
	}
	return strings.Join(all, " ")
}
