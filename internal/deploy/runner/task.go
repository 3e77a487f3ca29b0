package runner

import (
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Task is one driver call on one desired Unit.
type Task struct {
	Unit *observed.Unit
	// DesiredRevision is the commit of the desired ref that holds the Unit.
	DesiredRevision string
	Receipt         *observed.Receipt // the last one, nil for none
	ReportDir       string
	Reason          string
	Reapply         bool   // run although the Receipt is current
	Rebuild         bool   // build again although the result exists
	Accept          bool   // a result that differs from the recorded one takes its place
	Contended       bool   // other runs work on the same Units: look before the lease is asked for
	lease           string // token of the effect lease that is held, "" without
	// Generations are the current output generations of the Unit's producers. Apply records them.
	Generations resource.Generations
	// Replace lists the addresses of resources to replace.
	Replace []string
	// Redeploy and Clean are passed to driver.Unit.
	Redeploy, Clean bool
	// Equal is set if the document differs from the Receipt's only in resolvedInputs.
	Equal EqualInputs
	// Fallback is the Unit with the fallback source of a teardown, or nil.
	Fallback *observed.Unit
	// Ended, if set, is called after the driver has returned and before its result is published.
	Ended func()
	// Recorded holds the Artifacts of the last Receipt, if that is for this document.
	Recorded map[string]*document.Node
	// Payload and Published are passed to driver.Unit.
	Payload, Published map[string][]byte
	// RolledBack is set while a hold freezes the Unit, and Restoring if this task deploys that rollback.
	RolledBack, Restoring bool
	// Candidate is the state that a plan previews; nil means the published state.
	Candidate *Candidate
	// Declarations are the Units of the documents that the run applies, if any.
	Declarations []desired.Declaration
	// Earlier holds the Artifacts of the last Receipt, for any document.
	Earlier map[string]*document.Node
	// Images lists the images that the document pins.
	Images []observed.ImagePin
	// Evidence is set if the teardown has already finished.
	Evidence *resource.TeardownEvidence
	// Observed is the head of the observed branch when the task was made. Apply needs it.
	Observed *gitstate.Snapshot
	// Unknown lists the places in the spec of a planned Unit that hold placeholders.
	Unknown []string
	// Upstream is passed to driver.Unit.
	Upstream driver.Upstream
	// ChangingOutputs are the fromOutput sources that a plan treats as unknown.
	ChangingOutputs []resource.OutputSource
	// SourceRevision is the commit that the run deploys, "" if it applies no documents.
	SourceRevision string
	// Repair marks a drift repair, which needs no reviewed plan, but may not destroy or replace.
	Repair bool
	// Preserve forbids destroying and replacing as Repair does, without the exemption from review.
	Preserve bool
	// approval is the code of the manual approval that let the driver run.
	approval string
	// warn is set in a plan, which warns about a missing output instead of failing.
	warn func(message string)
	// sourceWarning, if set, collects the warnings about the Unit's checkout for its result.
	sourceWarning func(message string)
	// previous marks a call with the Unit of the last Receipt.
	previous bool
	// journal is set while the task may change the Unit.
	journal *journal.Journal
}

func (t Task) driverEnded() {
	if t.Ended != nil {
		t.Ended()
	}
}

// resumes reports whether the last successful run deferred work, or saw other unrecorded outputs than this one will.
func (t Task) resumes() bool {
	return t.Receipt != nil && !journal.Complete(t.Receipt.Deployment, t.Generations)
}

// inputsChanged reports whether the document or a producer's outputs differ from those of the last successful run, or will.
func (t Task) inputsChanged() bool {
	return t.Receipt == nil || t.Receipt.UnitBlob != t.Unit.Blob || len(t.ChangingOutputs) > 0 ||
		!maps.Equal(t.Receipt.Deployment.InputGenerations, t.Generations)
}
