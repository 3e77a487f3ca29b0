package report

// LeftoverLeaseReleased reports the release of a lease whose driver had finished.
type LeftoverLeaseReleased struct{ Unit, Owner string }

func (LeftoverLeaseReleased) event() {}
func (e LeftoverLeaseReleased) note() Note {
	return notef("RELEASED", "%s: the lease that %s left behind; its effect had ended", e.Unit, e.Owner)
}

// UnitLeased reports a lease of another run.
type UnitLeased struct{ Unit, Holder string }

func (UnitLeased) event() {}
func (e UnitLeased) note() Note {
	return notef("LEASED", "%s: %s", e.Unit, e.Holder)
}

// LeaseTakenOver reports that the lease of a finished workflow run was replaced.
type LeaseTakenOver struct{ Unit, Owner string }

func (LeaseTakenOver) event() {}
func (e LeaseTakenOver) note() Note {
	return notef("RECOVERED", "%s: the lease of %s, a workflow run that has ended and whose grace period has passed", e.Unit, e.Owner)
}

// WaitingForLock reports that a local process has locked a Unit.
type WaitingForLock struct{ Unit string }

func (WaitingForLock) event() {}
func (e WaitingForLock) note() Note {
	return notef("LOCKED", "%s: waiting for another local run in this clone, or for a tool that outlived a killed run", e.Unit)
}

// RecoveryNeeded reports a Unit that needs state recovery.
type RecoveryNeeded struct{ Unit, Reason string }

func (RecoveryNeeded) event() {}
func (e RecoveryNeeded) note() Note {
	return notef("HELD", "%s: %s", e.Unit, e.Reason)
}

// RecoveryConfirmed reports that a Unit may run again.
type RecoveryConfirmed struct{ Unit string }

func (RecoveryConfirmed) event() {}
func (e RecoveryConfirmed) note() Note {
	return notef("RELEASED", "%s: the next run resumes it", e.Unit)
}

// NotLeased reports that there is no lease to recover.
type NotLeased struct{ Ref, Unit string }

func (NotLeased) event() {}
func (e NotLeased) note() Note {
	return notef("KEEP", "%s: Unit %s is not leased; nothing to recover", e.Ref, e.Unit)
}

// LeaseRecovered reports the release of an abandoned lease.
type LeaseRecovered struct{ Unit, Owner, Reason string }

func (LeaseRecovered) event() {}
func (e LeaseRecovered) note() Note {
	return notef("RELEASED", "%s: the lease of %s; %s", e.Unit, e.Owner, e.Reason)
}
