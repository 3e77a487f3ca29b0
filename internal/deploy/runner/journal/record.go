package journal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// The limits of an attempt record.
const (
	maxRecordedChanges = 100
	maxRecordedText    = 300     // bytes in a step or a change
	maxInventory       = 1 << 20 // bytes in all entries
)

// record returns the attempt record that replaces previous, which may be nil.
func (j *Journal) record(previous *records.Attempt, outcome records.AttemptOutcome) *records.Attempt {
	if previous == nil {
		previous = &records.Attempt{}
	}
	begins := j.begun || outcome == records.AttemptStarted
	a := &records.Attempt{
		UnitBlob: j.Unit.Blob, DesiredRevision: j.seriesAfter(previous), Operation: j.Operation, Outcome: outcome,
		Time: j.Now(), RunURL: j.RunURL, Step: j.step, Planned: j.planned,
		Dirty: previous.Dirty || begins, LastChange: previous.LastChange, Inventory: lists.Union(previous.Inventory, j.inventory),
		Changed: slices.Clone(previous.Changed), UnrecordedOutputs: previous.UnrecordedOutputs || j.unrecordedOutputs,
	}
	if begins {
		a.LastChange = &records.AttemptedChange{UnitBlob: a.UnitBlob, DesiredRevision: a.DesiredRevision, Outcome: outcome, Producers: j.Producers,
			Versions: j.Versions}
	}
	if !j.begun && previous.Operation == j.Operation {
		a.BlockedPromotion = previous.BlockedPromotion
	}
	if previous.UnitBlob == j.Unit.Blob {
		a.Blocked = previous.Blocked // the code may still be valid
		a.MaskedOutputs = previous.MaskedOutputs
	}
	for _, change := range j.changed {
		switch change = j.recordable(change); {
		case slices.Contains(a.Changed, change):
		case len(a.Changed) < maxRecordedChanges:
			a.Changed = append(a.Changed, change)
		default:
			a.ChangedOmitted++
		}
	}
	a.ChangedOmitted = max(a.ChangedOmitted, previous.ChangedOmitted) // a sum would count a repeated change twice
	return a
}

// blockedPlan returns the record of the changes for which a run has asked for an approval.
func (j *Journal) blockedPlan(needed *planreview.ApprovalError) *records.BlockedPlan {
	plan := &records.BlockedPlan{Code: needed.Code, Changes: []records.BlockedChange{}, UnlistedLosses: needed.UnlistedLosses}
	for _, c := range needed.Changes {
		if len(plan.Changes) < maxRecordedChanges {
			plan.Changes = append(plan.Changes, records.BlockedChange{Action: c.Action, Address: j.recordable(c.Address), HoldsData: c.HoldsData})
			continue
		}
		plan.Omitted++
		plan.UnlistedLosses = plan.UnlistedLosses || changeset.Action(c.Action).Destructive()
	}
	return plan
}

// seriesAfter returns the DesiredRevision of the record that replaces previous. Consecutive attempts for the same document form a series,
// and all record the desired commit of the first.
func (j *Journal) seriesAfter(previous *records.Attempt) string {
	if previous != nil && previous.UnitBlob == j.Unit.Blob {
		return previous.DesiredRevision
	}
	return j.Revision
}

// startChange returns the commit that precedes the driver's changes. There is none if the early record covers them.
func (j *Journal) startChange(current *gitstate.Snapshot, previous *records.Attempt, inventory []string,
	moves moved.Step) ([]push.Change, error) {
	a := j.record(previous, records.AttemptStarted)
	a.Inventory = lists.Union(a.Inventory, inventory)
	size := 0
	for _, entry := range a.Inventory {
		size += len(entry)
	}
	if size > maxInventory { // fail, because an object without an entry would never be pruned
		return nil, fmt.Errorf("the inventory of %d objects exceeds %d MiB; split the Unit, or deploy a version that adds no objects first",
			len(a.Inventory), maxInventory>>20)
	}
	var more []gitstate.Edit
	if j.Operation == records.AttemptApply {
		record, err := j.movesEdits(current, moves)
		if err != nil {
			return nil, err
		}
		more = slices.Concat(record, j.dropTeardownEvidence(current))
	}
	addsNothing := len(more) == 0 && len(inventory) == 0 && !j.unrecordedOutputs
	if j.startedEarly(current) && addsNothing {
		return nil, nil
	}
	return j.writeAttempt(a, "Start", more...)
}

// dropTeardownEvidence removes the evidence of a teardown that finished while its deletion was being cancelled. The next
// deletion of the Unit would otherwise skip the teardown.
func (j *Journal) dropTeardownEvidence(current *gitstate.Snapshot) []gitstate.Edit {
	var edits []gitstate.Edit
	dir := resource.TeardownsPath + "/" + j.Unit.Name + "/"
	for _, f := range current.Files(dir) {
		if strings.HasPrefix(f.Path, dir+j.Unit.Metadata.UID+".") {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	return edits
}

// writeAttempt returns the commit that writes an attempt record and makes the edits in more. verb starts its message.
func (j *Journal) writeAttempt(a *records.Attempt, verb string, more ...gitstate.Edit) ([]push.Change, error) {
	data, err := a.Encode()
	if err != nil {
		return nil, err
	}
	return []push.Change{j.attemptChange(verb, append(more, gitstate.Edit{Path: records.AttemptPath(j.Unit.Name), Content: data})...)}, nil
}

func (j *Journal) attemptChange(verb string, edits ...gitstate.Edit) push.Change {
	return push.Change{
		Message:       fmt.Sprintf("%s %s of %s at %s", verb, j.Operation, j.Unit.Name, j.Revision),
		SharedSubject: "Record attempts of %d Units",
		Edits:         edits,
	}
}

// recordable makes a driver's text fit for Git: redacted, one line, valid UTF-8 and of bounded length.
func (j *Journal) recordable(text string) string {
	text, _, _ = strings.Cut(j.Masker.String(text), "\n")
	if len(text) > maxRecordedText {
		text = text[:maxRecordedText] + "…"
	}
	return strings.ToValidUTF8(text, "")
}
