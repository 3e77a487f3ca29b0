package runner

import (
	"context"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// secretHistory returns driver.Previous.Secrets.
func (w *Session) secretHistory(ctx context.Context, t Task) driver.SecretHistory {
	history := driver.SecretHistory{
		Uncounted:  func() []driver.EarlierRun { return w.uncountedRuns(ctx, t) },
		IsRecorded: func(match func(*document.Node) bool) bool { return w.hasRecorded(ctx, t, match) },
	}
	if t.receipt != nil {
		history.Counts = t.receipt.Deployment.SecretCounts
	}
	attempt, _ := t.view.State.Attempt(t.Unit.Name) // the Unit's status reports an unreadable record
	if attempt != nil && attempt.UnitBlob == t.Unit.Blob {
		history.MaskedOutputs = attempt.MaskedOutputs
	}
	return history
}

// uncountedRuns returns the last successful run if its record has no counts, and a later one that has failed after it began a change.
func (w *Session) uncountedRuns(ctx context.Context, t Task) (runs []driver.EarlierRun) {
	add := func(revision, name string) {
		if u := w.executor.Environments.UnitAt(ctx, revision, name); u != nil && u.Source() != nil {
			commit := func() (fs.FS, error) { return w.executor.store.SourceSnapshot(ctx, u.Source().Revision) }
			runs = append(runs, driver.EarlierRun{Spec: u.Spec, Commit: commit, WorkflowSecrets: w.workflowSecretsAt(ctx, u.Source().Revision)})
		}
	}
	if t.receipt != nil && t.receipt.Deployment.SecretCounts == nil {
		add(t.receipt.DesiredRevision, t.receipt.Subject.QualifiedName)
	}
	attempt, _ := t.view.State.Attempt(t.Unit.Name) // the Unit's status reports an unreadable record
	switch {
	case !attempt.Invalidates():
	case attempt.LastChange != nil:
		add(attempt.LastChange.DesiredRevision, t.Unit.Name)
	default:
		add(attempt.DesiredRevision, t.Unit.Name)
	}
	return runs
}

// workflowSecretsAt returns the variables that the workflows of a source commit set from secrets. It returns none outside a workflow.
func (w *Session) workflowSecretsAt(ctx context.Context, revision string) []string {
	find := w.executor.WorkflowSecretsIn
	if find == nil {
		return nil
	}
	if known, ok := w.workflowSecrets.Load(revision); ok {
		names, _ := known.([]string)
		return names
	}
	commit, err := w.executor.store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil // the present workflow still counts
	}
	names := find(commit)
	w.workflowSecrets.Store(revision, names)
	return names
}

// hasRecorded searches the history of the observed branch for a matching result of the Unit, under any of its names. A commit or a
// Receipt that cannot be read proves nothing, so it does not match.
func (w *Session) hasRecorded(ctx context.Context, t Task, match func(*document.Node) bool) (found bool) {
	if t.view.Observed == nil {
		return false
	}
	names := append(t.Unit.Metadata.FormerNames(), t.Unit.Name)
	_ = w.executor.store.History.Walk(ctx, t.view.Observed.Revision(), func(at *gitstate.Snapshot) (bool, error) {
		for _, name := range names {
			receipt, err := environment.ReceiptIn(at, name)
			found = found || (err == nil && receipt != nil && match(receipt.Result))
		}
		return !found, nil
	})
	return found
}
