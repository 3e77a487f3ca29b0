package leases

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// LookupTimeout limits a query about a lease's holder.
const LookupTimeout = 10 * time.Second

// Reason explains why a lease blocks its Unit, and the remedy. uid is the UID of the waiting Unit, or "". The text names the
// recovery command only if the holder has ended, so that operators do not release an active lease.
func (in *Inspector) Reason(ctx context.Context, s *environment.Scope, l *records.EffectLease, uid string) reason.List {
	facts := Facts(s.Environment, l)
	if run, why, kept := lease.Kept(l); kept {
		facts.Owner = run
		return reason.List{{Kind: reason.LeaseKept, Lease: &facts, Detail: why}}.And(reason.ConfirmRecovery.Of(facts))
	}
	facts.Age, facts.AtLeast = in.age(ctx, s, l)
	facts.Page = in.RunPage(l)
	known, _ := in.HolderOf(ctx, l)
	switch local := lease.HolderOf(l, in.Owner); {
	case uid != "" && l.UID != uid:
		return reason.List{{Kind: reason.LeasedForOtherUnit, Lease: &facts, UID: l.UID, Ref: s.Leases.Ref()}}.And(reason.AwaitHolder.Of(facts))
	case local == lease.Abandoned:
		return reason.LeasedByEndedProcess.Of(facts).And(reason.RecoverProcess.Of(facts))
	case local == lease.Running:
		return reason.LeasedByRunningProcess.Of(facts)
	case known == HolderEnded:
		return reason.LeasedByEndedWorkflow.Of(facts).And(reason.RecoverWorkflow.Of(facts))
	case known == HolderRunning:
		return reason.LeasedByRunningWorkflow.Of(facts)
	case known == HolderForbidden:
		return reason.LeasedByForbiddenWorkflow.Of(facts).And(reason.AwaitHolder.Of(facts))
	}
	return reason.Leased.Of(facts).And(reason.AwaitHolder.Of(facts))
}

// Facts returns the facts about a lease that need no query.
func Facts(environment string, l *records.EffectLease) reason.Lease {
	facts := reason.Lease{Environment: environment, Unit: l.QualifiedName, UID: l.UID, Token: l.Token, Owner: l.Owner}
	if _, recorded := lease.UnsavedState(l); recorded {
		run, _, _ := lease.Kept(l)
		owner, _ := lease.ParseOwner(run) // any other owner has no workflow run
		facts.UnsavedRun = owner.Run
	}
	return facts
}

// age returns the age of a lease, or "" if it is unknown. atLeast reports that the lease may be older.
func (in *Inspector) age(ctx context.Context, s *environment.Scope, l *records.EffectLease) (age string, atLeast bool) {
	if s.Leases == nil {
		return "", false
	}
	ctx, cancel := context.WithTimeout(ctx, LookupTimeout)
	defer cancel()
	at, exact, err := s.Leases.Since(ctx, l)
	if err != nil || at.IsZero() {
		return "", false
	}
	return report.Duration(in.Now().Sub(at)), !exact
}

// RunPage returns the URL of the workflow run that holds a lease, or "".
func (in *Inspector) RunPage(l *records.EffectLease) string {
	owner, ok := lease.ParseOwner(l.Owner)
	if !ok || owner.Run == "" {
		return ""
	}
	if base, _, found := strings.Cut(in.RunURL, "/actions/runs/"); found {
		return base + "/actions/runs/" + owner.Run
	}
	if in.Store == nil {
		return ""
	}
	if server, repository, ok := publish.ForgeOf(in.Store.Remote.URL()); ok && server.IsGitHub() {
		return server.Origin + "/" + repository + "/actions/runs/" + owner.Run
	}
	return ""
}

// A HolderState is the state of a lease's holder.
type HolderState string

// The states of a holder.
const (
	HolderUnknown HolderState = "unknown" // it may still be running
	HolderRunning HolderState = "works"   // its process or its run is known to be running
	HolderEnded   HolderState = "over"    // its process or its run has ended
	// HolderForbidden is like HolderUnknown, but lasts: the job's token may not read workflow runs, so no later job learns more.
	HolderForbidden HolderState = "forbidden"
)

// shutdownTime is how long after the end of a workflow run all its processes are taken to have stopped, even on a persistent machine. The
// tool of a cancelled job is killed a minute after the job.
const shutdownTime = 5 * time.Minute

// HolderOf returns the state of a lease's holder. gone reports that all its processes must have stopped too.
func (in *Inspector) HolderOf(ctx context.Context, l *records.EffectLease) (known HolderState, gone bool) {
	switch lease.HolderOf(l, in.Owner) {
	case lease.Abandoned:
		return HolderEnded, false
	case lease.Running, lease.Ours:
		return HolderRunning, false
	}
	owner, ok := lease.ParseOwner(l.Owner)
	if !ok || owner.Run == "" || in.WorkflowRun == nil {
		return HolderUnknown, false
	}
	if self, known := lease.ParseOwner(in.Owner); known && self.Run == owner.Run && self.Attempt == owner.Attempt {
		return HolderUnknown, false // another job of our own run
	}
	run, err := strconv.ParseInt(owner.Run, 10, 64)
	if err != nil {
		return HolderUnknown, false
	}
	attempt, err := strconv.Atoi(owner.Attempt)
	if err != nil {
		return HolderUnknown, false
	}
	ctx, cancel := context.WithTimeout(ctx, LookupTimeout)
	defer cancel()
	found, err := in.workflowRun(ctx, run, attempt)
	switch {
	case errors.Is(err, forge.ErrForbidden):
		return HolderForbidden, false
	case err != nil:
		return HolderUnknown, false
	case !found.Over:
		return HolderRunning, false
	}
	if found.Vanished {
		return HolderEnded, true
	}
	return HolderEnded, !found.At.IsZero() && in.Now().Sub(found.At) >= shutdownTime
}

// runCacheTime is how long the forge's response about a workflow run is cached.
const runCacheTime = 10 * time.Second

// knownRuns caches the forge's responses, because one run may hold many leases.
type knownRuns struct {
	sync.Mutex
	answers map[[2]int64]runAnswer // by run and attempt
}

type runAnswer struct {
	run forge.Run
	err error
	at  time.Time
}

// workflowRun queries the forge about a run, through the cache.
func (in *Inspector) workflowRun(ctx context.Context, run int64, attempt int) (forge.Run, error) {
	in.runs.Lock()
	defer in.runs.Unlock()
	key := [2]int64{run, int64(attempt)}
	if known, ok := in.runs.answers[key]; ok && in.Now().Sub(known.at) < runCacheTime {
		return known.run, known.err
	}
	found, err := in.WorkflowRun(ctx, run, attempt)
	if ctx.Err() != nil {
		return found, err
	}
	if in.runs.answers == nil {
		in.runs.answers = map[[2]int64]runAnswer{}
	}
	in.runs.answers[key] = runAnswer{found, err, in.Now()}
	return found, err
}

// Stuck reports whether a lease needs an operator: its holder has ended, has left an unsaved state, or may not be looked up.
func (in *Inspector) Stuck(ctx context.Context, l *records.EffectLease) bool {
	if _, _, kept := lease.Kept(l); kept {
		return true
	}
	known, _ := in.HolderOf(ctx, l)
	return known == HolderEnded || known == HolderForbidden
}

// Outcome returns the outcome of a Unit that a lease keeps from being deployed.
func (in *Inspector) Outcome(ctx context.Context, l *records.EffectLease) report.Outcome {
	if in.Stuck(ctx, l) {
		return report.Abandoned
	}
	return report.Locked
}

// Replaceable reports whether a lease may be taken over: all processes of its holder have stopped, and no state needs recovery.
func (in *Inspector) Replaceable(ctx context.Context, l *records.EffectLease) bool {
	if _, _, kept := lease.Kept(l); kept {
		return false
	}
	_, gone := in.HolderOf(ctx, l)
	return gone
}
