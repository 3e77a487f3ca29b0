package history

import (
	"context"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// FailureFilter selects the failed runs that History.RepeatsFailure counts.
type FailureFilter int

const (
	// FailedReleases are those of a new version, or of new values of producers.
	FailedReleases FailureFilter = iota
	// FailedChanges add those of repairs and builds, and count also for a later document that was tried and changed nothing.
	FailedChanges
)

// BeganRelease reports whether any run since a Unit's Receipt has begun to deploy a release. A repair deploys none, and a kind with
// Artifacts changes nothing that runs.
func (h *History) BeganRelease(unit string) bool {
	u := h.state.Unit(unit)
	attempt, _ := h.state.Attempt(unit) // the Unit's status reports an invalid one
	if u == nil || !attempt.Invalidates() {
		return false
	}
	if kind, _ := resource.UnitKindOf(u.Kind); len(kind.Artifacts) > 0 {
		return false
	}
	if attempt.LastChange == nil {
		return h.seemsRelease(u)
	}
	return !attempt.LastChange.Repair
}

// RepeatsFailure reports whether a run of a desired Unit would repeat its last change, which has failed or timed out. It would not if the
// Unit has another version by now, or if one of its producers has changed. The document of a teardown has no version.
func (h *History) RepeatsFailure(ctx context.Context, files FileComparer, environment, unit string, counted FailureFilter) (bool, error) {
	u := h.state.Unit(unit)
	attempt, err := h.state.Attempt(unit)
	if !attempt.Invalidates() || err != nil {
		return false, err
	}
	last := attempt.LastChange
	switch {
	case last == nil:
		return h.seemsRepeated(ctx, u, attempt)
	case !last.Outcome.IsFailure(), h.producerChanged(u, last.Producers):
		return false, nil
	case counted == FailedReleases && !h.BeganRelease(unit):
		return false, nil
	case last.UnitBlob == u.Blob, counted == FailedChanges && attempt.UnitBlob == u.Blob:
		return true, nil
	}
	commit, err := h.store.SourceSnapshot(ctx, last.DesiredRevision)
	if err != nil { // a lost commit must not keep every fix out
		return false, ctx.Err()
	}
	compare := Comparer{Files: files, Environment: environment, References: h.sourceCommitReferences(u)}
	return compare.Same(ctx, versionIn(commit, unit), VersionOf(u.Unit)), nil
}

// producerChanged reports whether a producer of a Unit has changed since it had one of some versions.
func (h *History) producerChanged(u *observed.Unit, then records.Generations) bool {
	for producer, version := range h.state.ProducerVersions(u) {
		if then[producer] != version {
			return true
		}
	}
	return false
}

// sourceCommitReferences returns the references of a Unit to the source commits of its producers. Their values also change when a
// producer runs and changes nothing.
func (h *History) sourceCommitReferences(u *observed.Unit) references.Record {
	return slices.DeleteFunc(references.Read(h.state.Desired.Tree, u.Name, u.Spec), func(ref *expression.Reference) bool {
		return ref.Kind != expression.FromReceipt || ref.Pointer != "/applied/sourceRevision"
	})
}

// The attempt records of releases up to e82369cc do not say which run began a change. They keep the verdicts of that release, so that an
// upgrade deploys nothing.

// seemsRelease is BeganRelease for such a record.
func (h *History) seemsRelease(u *observed.Unit) bool {
	receipt, _ := h.state.Receipt(u.Name) // the Unit's status reports an invalid one
	return receipt == nil || receipt.UnitBlob != u.Blob || len(u.RerunAfter()) > 0
}

// seemsRepeated is RepeatsFailure for such a record. A blocked plan does not count: its review stops it again, and prints the approval code.
func (h *History) seemsRepeated(ctx context.Context, u *observed.Unit, a *records.Attempt) (bool, error) {
	hasFailed := a.Operation == records.AttemptApply && a.Outcome.IsFailure() && a.Step != report.ReviewStep
	if !hasFailed || a.UnitBlob != u.Blob {
		return false, nil
	}
	ran, err := h.producerRanSince(ctx, u, a)
	return !ran, err
}

// producerRanSince reports whether a producer of a Unit has succeeded after its attempt. Within the environment, the order of the
// observed commits decides, because recorded times have whole seconds and come from different clocks.
func (h *History) producerRanSince(ctx context.Context, u *observed.Unit, attempt *records.Attempt) (ran bool, err error) {
	if slices.ContainsFunc(u.ExternalProducers(), func(name string) bool { return succeededAfter(h.state, name, attempt.Time) }) {
		return true, nil
	}
	var paths []string
	for _, producer := range selection.Desired(h.state, u.Name).Producers {
		paths = append(paths, records.DeploymentPath(producer))
		paths = append(paths, resource.Representations(resource.UnitsPath+"/"+producer)...)
	}
	if len(paths) == 0 {
		return false, nil
	}
	err = h.store.History.Log(ctx, h.state.Observed.Revision, func(commit gitstate.LogEntry) (bool, error) {
		if slices.Contains(commit.Paths, records.AttemptPath(u.Name)) {
			return false, nil
		}
		ran = slices.ContainsFunc(commit.Paths, func(path string) bool { return slices.Contains(paths, path) })
		return !ran, nil
	})
	return ran, err
}

// succeededAfter reports whether the last success of a Unit in any environment is later than a time.
func succeededAfter(state *observed.State, name string, t time.Time) bool {
	receipt := state.ReceiptOf(name)
	return receipt != nil && receipt.LastSuccess().After(resource.RunStamp{Time: t.Format(time.RFC3339)})
}
