package phrase

import (
	"cmp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// flagWords has the words for the flags whose name does not explain them.
var flagWords = map[report.Flag]string{
	report.FlagHeld:         "on hold",
	report.FlagUndeployed:   "has undeployed changes",
	report.FlagMaterialized: "left to another controller",
}

// Flags lists the flags of a Unit in a status.
func Flags(flags []report.Flag) string {
	var words []string
	for _, flag := range flags {
		words = append(words, cmp.Or(flagWords[flag], string(flag)))
	}
	return wording.List(words)
}

// stepRemarks replace the remarks of a terminal that have internal terms, or that begin with "none ready".
var stepRemarks = map[report.Step]string{
	report.StepApprove:          "the blocked run shows the plan and its `CODE`",
	report.StepReleaseFix:       "gives up the failed rollback of {units}, if one of the commits above is a fix",
	report.StepRepair:           "the record of a deployment was edited or is invalid; the log has the details",
	report.StepMerge:            "review and merge the pull request of `{object}`",
	report.StepApply:            "deploys the pushed changes",
	report.StepApplyFree:        "deploys the changes that are not on hold",
	report.StepUnlock:           "wait for the run that locks {units}, or start the operation `recover` if it has ended",
	report.StepFreeConsumers:    "first delete or change the Units that depend on {units}",
	report.StepRecover:          "an operator must recover {units}",
	report.StepCorrectDocuments: "correct the pushed documents, which cannot be compared",
	report.StepCorrectPromotion: "the next promotion would be refused",
	report.StepAwaitProducers:   "{units} must wait for the deployment of other Units",
}

// longestStep limits the characters of a command or a remark in a status.
const longestStep = 2000

// NextSteps returns the steps of an environment's most urgent advice. A Style with Run words their operations.
func (s Style) NextSteps(e report.EnvironmentStatus) (steps []string) {
	for _, next := range Next(e).Steps() {
		if step := s.instruction(next); step != "" {
			steps = append(steps, step)
		}
	}
	return steps
}

func (s Style) instruction(next report.Instruction) string {
	command, remark := s.Code(clip(next.Command, longestStep)), s.Marked(clip(next.Remark, longestStep))
	if r := next.Remedy; s.Run != nil && r != nil && !r.Form().IsZero() {
		command = s.RunDespiteRisk(*r)
	}
	if command == "" || remark == "" {
		return command + remark
	}
	return command + " (" + remark + ")"
}

// troubles complete a sentence about a Unit that needs an operator.
var troubles = map[report.Flag]string{
	report.FlagLocked:     "is locked by another run, or has unsaved state",
	report.FlagFailed:     "failed in its last run",
	report.FlagBlocked:    "is blocked: its plan needs an approval or a correction",
	report.FlagUnfinished: "did not finish its last run",
}

// Trouble says why a Unit needs an operator. It adds the reason of a Unit that waits, or whose records are invalid.
func (s Style) Trouble(u report.UnitOverview) string {
	if u.State == report.Invalid {
		return s.name(u.Unit) + " has an invalid record: " + s.Code(clip(u.Reason, longestReason))
	}
	text := s.name(u.Unit) + " " + troubles[u.Shown()]
	if u.Failure != nil && u.Failure.Undone {
		text += ", and its previous release runs again"
	}
	if u.State != report.Wait {
		return text
	}
	return strings.TrimSuffix(text+"; "+s.Because(report.UnitResult{Reason: reason.Parse(u.Reason)}), "; ")
}

// LastRun says how, when and where an unsuccessful run ended.
func (s Style) LastRun(f report.FailedAttempt) string {
	subject := "Its deployment"
	if f.Operation == records.AttemptTeardown {
		subject = "Its deletion"
	}
	verb, remark := f.Ending()
	text := subject + " " + s.Text(verb) + " on " + f.Time.UTC().Format("2006-01-02 15:04 UTC")
	if f.Step != "" {
		text += ", in the step " + s.name(f.Step)
	}
	return text + remark
}
