package driver

// WarningPrefix starts a warning of a driver in a Unit's Log. A terminal that hides the transcript still shows these lines.
const WarningPrefix = "WARN    "

// StepLine returns the line in a Unit's Log that precedes the output of a named step.
func StepLine(name string) string { return "RUN     " + name }
