package report

// The labels that renderers treat specially. A label starts a line of the log, and scripts read it, so it never changes. A sender may
// use any other word in capitals, which is printed as it is.
const (
	LabelNote    = "NOTE"
	LabelWarn    = "WARN"
	LabelError   = "ERROR"
	LabelFailed  = "FAILED"
	LabelBlocked = "BLOCKED"
	LabelInvalid = "INVALID"
	LabelWait    = "WAIT"
	LabelNext    = "NEXT"
	LabelDone    = "DONE"
	LabelResult  = "RESULT"
	LabelBrings  = "BRINGS"
	// LabelHeld is for a hold in force, and LabelHold for a new one.
	LabelHeld = "HELD"
	LabelHold = "HOLD"
	// LabelOutput is for a line of a tool's output or of a diff.
	LabelOutput = "|"
)
