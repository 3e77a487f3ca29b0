package previous

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// RollbackTarget returns the desired commit from which a rollback has restored the Unit's document, or "". The hold of that rollback names
// it. If the hold was lifted before the deployment, the commit of the rollback still does.
func (r Reader) RollbackTarget(ctx context.Context) (string, error) {
	if r.RolledBack {
		return cmp.Or(r.RestoredFrom, r.View.Origins().Hold(r.Unit.Name).Target()), nil
	}
	messages, err := publish.MessagesOf(ctx, r.Environments.Store.History, r.View.Desired.Revision(), r.Unit.Path, r.Unit.Blob)
	for _, message := range messages {
		if target := publish.RollbackTarget(message); target != "" {
			return target, nil
		}
	}
	return "", err
}

// unitIn returns the name and the document that the Unit has at a desired commit. The document is nil if it has none.
func (r Reader) unitIn(commit *gitstate.Snapshot) (string, *resource.Unit) {
	for _, name := range append([]string{r.Unit.Name}, r.Unit.Metadata.FormerNames()...) {
		if u := observed.UnitIn(commit, name); u != nil {
			return name, u
		}
	}
	return "", nil
}

// RestoredRun returns the last run of the document that the Unit had at a rollback's target, or nil.
func (r Reader) RestoredRun(ctx context.Context, target string) (*Run, error) {
	store := r.Environments.Store
	commit, err := store.SourceSnapshot(ctx, target)
	if err != nil {
		return nil, err
	}
	name, u := r.unitIn(commit)
	if u == nil {
		return nil, nil
	}
	documents := observed.Plane{Ref: r.View.Refs.Desired, Revision: target, Tree: commit}
	proof, err := history.New(store, r.View.State, r.View.Cache).Prove(ctx, documents, []string{name}, history.Receipts)
	if err != nil || proof.Commit == nil {
		return nil, err
	}
	return RunAt(proof.Commit, name)
}

// A Run is a successful run of a Unit.
type Run struct {
	// Commit is that of the observed branch at which RunAt has read it.
	Commit  *gitstate.Snapshot
	Receipt *resource.Receipt
	// Recorded are the versions in its deployment record. Older releases wrote none.
	Recorded records.Versions
}

// RunAt returns a Unit's last run at a commit of an observed branch, or nil.
func RunAt(commit *gitstate.Snapshot, name string) (*Run, error) {
	receipt, err := environment.ReceiptIn(commit, name)
	if receipt == nil {
		return nil, err
	}
	record, err := observed.ReadDeployment(commit, name, observed.AnyUID)
	if err != nil {
		return nil, err
	}
	return &Run{Commit: commit, Receipt: receipt, Recorded: record.Versions}, nil
}
