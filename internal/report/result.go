package report

import "slices"

// A Result says how a run ended as a whole.
type Result string

// The results. RunFailed exits with an error, and so does RunDrifted in some commands.
const (
	RunClean     Result = "clean"
	RunWaiting   Result = "waiting"
	RunFailed    Result = "failed"
	RunDrifted   Result = "drifted"
	RunPlanned   Result = "planned"
	RunPublished Result = "published" // apply changed the desired ref
	RunProposed  Result = "proposed"  // a candidate awaits review; the desired ref is unchanged
	RunStale     Result = "stale"     // a newer commit is already applied
	RunHeld      Result = "held"      // the documents would change Units that a hold freezes
	RunUnchanged Result = "unchanged" // apply or reconcile had nothing to do
)

// A share is the result that a Unit gives to a run, by operation. The released values differ: a skipped Unit fails a converge but not a
// plan, status reports a failure only by its error, and recover calls a released lease published.
type share struct{ converge, reconcile, plan, verify, status, recover Result }

// shares has the share of each outcome. "" leaves the result of the run as it is.
//
//exhaustive:enforce
var shares = map[Outcome]share{
	Unchanged:        {recover: RunPublished},
	Restamped:        {plan: RunPlanned},
	Applied:          {reconcile: RunClean},
	PartlyApplied:    {reconcile: RunWaiting},
	Planned:          {reconcile: RunPlanned, plan: RunPlanned},
	Verified:         {},
	Drifted:          {verify: RunDrifted},
	Destroyed:        {reconcile: RunClean},
	Waiting:          alwaysWaits,
	Locked:           alwaysWaits,
	Abandoned:        alwaysWaits,
	Stuck:            alwaysWaits,
	Unconfirmed:      alwaysWaits,
	Failed:           {converge: RunFailed, reconcile: RunFailed, plan: RunFailed, verify: RunFailed},
	Blocked:          {converge: RunFailed, reconcile: RunFailed, plan: RunFailed, verify: RunFailed},
	Skipped:          {converge: RunFailed, verify: RunFailed},
	BlockedUnrelated: {converge: RunFailed, verify: RunFailed},
}

var alwaysWaits = share{RunWaiting, RunWaiting, RunWaiting, RunWaiting, RunWaiting, RunWaiting}

// precedence orders the shares of Units, least significant first.
var precedence = []Result{"", RunUnchanged, RunClean, RunPublished, RunWaiting, RunPlanned, RunDrifted, RunFailed}

// ResultOf returns the result of an operation as far as its Units decide it. Only the operations of a share have such a result.
func ResultOf(op Operation, units []UnitResult) Result {
	result := RunClean
	if op == OpReconcile || op == OpRecover {
		result = RunUnchanged
	}
	for _, u := range units {
		result = significant(result, u.share(op))
	}
	return result
}

// share returns the Unit's share in the result of an operation: that of its outcome, or that of the work that it leaves.
func (u UnitResult) share(op Operation) Result {
	s := shares[u.Outcome]
	resumesLater := u.Is(PartlyApplied) && u.State == Ready
	if (u.State == Wait && !u.AwaitsDeletion()) || resumesLater {
		s.converge = significant(s.converge, RunWaiting)
	}
	if u.Waits() {
		s.reconcile = RunWaiting
	}
	if u.Teardown() {
		s.plan = significant(s.plan, RunPlanned)
	}
	return map[Operation]Result{OpConverge: s.converge, OpReconcile: s.reconcile, OpPlan: s.plan, OpVerify: s.verify, OpStatus: s.status,
		OpRecover: s.recover}[op]
}

func significant(a, b Result) Result {
	if slices.Index(precedence, b) > slices.Index(precedence, a) {
		return b
	}
	return a
}
