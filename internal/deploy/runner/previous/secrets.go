package previous

import (
	"context"
	"io/fs"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// UncountedRuns returns the last successful run if its record has no counts, and a later one that has failed after it began a change.
func (h callHistory) UncountedRuns() (runs []driver.EarlierRun) {
	add := func(revision, name string) {
		if u := h.Environments.UnitAt(h.ctx, revision, name); u != nil && u.Source() != nil {
			commit := func() (fs.FS, error) { return h.Environments.Store.SourceSnapshot(h.ctx, u.Source().Revision) }
			runs = append(runs, driver.EarlierRun{Spec: u.Spec, Commit: commit, WorkflowSecrets: h.Workflows.secretsAt(h.ctx, u.Source().Revision)})
		}
	}
	if h.Receipt != nil && h.Receipt.Deployment.SecretCounts == nil {
		add(h.Receipt.DesiredRevision, h.Receipt.Subject.QualifiedName)
	}
	attempt := h.Attempt()
	switch {
	case !attempt.Invalidates():
	case attempt.LastChange != nil:
		add(attempt.LastChange.DesiredRevision, h.Unit.Name)
	default:
		add(attempt.DesiredRevision, h.Unit.Name)
	}
	return runs
}

// HasRecorded searches the history of the observed branch for a matching result of the Unit, under any of its names. A commit or a
// Receipt that cannot be read proves nothing, so it does not match.
func (h callHistory) HasRecorded(match func(*document.Node) bool) (found bool) {
	if h.View.Observed == nil {
		return false
	}
	names := append(h.Unit.Metadata.FormerNames(), h.Unit.Name)
	_ = h.Environments.Store.History.Walk(h.ctx, h.View.Observed.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		for _, name := range names {
			receipt, err := environment.ReceiptIn(at, name)
			found = found || (err == nil && receipt != nil && match(receipt.Result))
		}
		return !found, nil
	})
	return found
}

// Workflows finds the variables that the workflows of a source commit set from secrets. It is safe for concurrent use.
type Workflows struct {
	Store *gitstate.Store
	// SecretsIn reads one commit. It is nil outside a workflow.
	SecretsIn func(commit fs.FS) []string

	byRevision sync.Map
}

func (w *Workflows) secretsAt(ctx context.Context, revision string) []string {
	if w.SecretsIn == nil {
		return nil
	}
	if known, ok := w.byRevision.Load(revision); ok {
		names, _ := known.([]string)
		return names
	}
	commit, err := w.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil // the present workflow still counts
	}
	names := w.SecretsIn(commit)
	w.byRevision.Store(revision, names)
	return names
}
