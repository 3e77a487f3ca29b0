package report

// SourceStale reports documents that were not applied because newer ones were.
type SourceStale struct{ Cause error }

func (SourceStale) event() {}
func (e SourceStale) note() Note {
	return notef("STALE", "%s", e.Cause)
}

// OlderApplied reports a deliberate return to an older commit.
type OlderApplied struct{ Revision, Newer, Reason string }

func (OlderApplied) event() {}
func (e OlderApplied) note() Note {
	return notef("OLDER", "commit %s is applied on purpose (%s) although the newer commit %s was applied before",
		Abbreviate(e.Revision), e.Reason, Abbreviate(e.Newer))
}
