package report

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Advice is the one step that moves a Unit forward. status, describe and job summaries all print it.
type Advice struct {
	Step Step
	// Object completes the Step: it is a branch, an environment or a list of commits.
	Object string
	// Remedy is set for the steps whose operation does not follow from their Units.
	Remedy *remedy.Remedy
	// Fix is set for StepReleaseFix.
	Fix *Fix
	// WithoutDocuments makes the converge of the Step deploy only the published state, because a hold would refuse the documents.
	WithoutDocuments bool
}

// A Step is a kind of Advice. The zero value means that there is nothing to do.
type Step int

// The steps, most urgent first.
const (
	StepWithdraw Step = iota + 1 // it has a Remedy
	StepApprove
	StepReleaseFix // Object names the commits, and the Remedy is the lift of its Fix
	StepDeployRollback
	StepRun
	StepRunHeld
	StepRetry
	StepRepair
	StepFinishDeletion
	StepContinueRollback
	StepMerge  // Object is the candidate branch
	StepReturn // it has a Remedy
	StepApply
	StepApplyFree
	StepPropose
	StepUnlock
	StepPromote     // Object is the source environment
	StepPromoteFree // the same
	StepLift        // it has a Remedy
	StepPush
	StepFreeConsumers
	StepRecover
	StepCorrectDocuments
	StepCorrectPromotion
	StepDeploySource // Object is the source environment
	StepAwaitProducers
)

// An Instruction is Advice in words. Either part may be "".
type Instruction struct {
	// Command has nothing but the words to type. It is that of the Remedy, which is nil without one.
	Command string
	Remedy  *remedy.Remedy
	// Remark explains the command, or is the whole advice.
	Remark string
	// Further are the other instructions of advice that has several.
	Further []Instruction
}

// Steps returns the instruction, followed by the further ones.
func (i Instruction) Steps() []Instruction { return append([]Instruction{i}, i.Further...) }

// String returns the instruction on one line. A remark follows its command as a shell comment.
func (i Instruction) String() string {
	if i.Command == "" || i.Remark == "" {
		return i.Command + i.Remark
	}
	return i.Command + " # " + i.Remark
}

// Lines returns the command and the remark as separate lines, because an interactive zsh has no comments.
func (i Instruction) Lines() (lines []string) {
	for _, step := range i.Steps() {
		lines = append(lines, step.Command, step.Remark)
	}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// stepRemarks has the remark of each Step that needs one. {units} is an abbreviated list.
var stepRemarks = map[Step]string{
	StepApprove:          "the blocked run printed the plan and its CODE",
	StepReleaseFix:       "gives up the failed rollback of {units}, if a fix is in {object}",
	StepDeployRollback:   "the rollback of {units} is not deployed yet",
	StepRun:              "runs {units}",
	StepRunHeld:          "runs {units} in spite of the hold",
	StepRepair:           "none ready; evidence was changed: see INVALID",
	StepFinishDeletion:   "finishes the deletion of {units}",
	StepContinueRollback: "continues the rollback of {units}",
	StepMerge:            "review and merge the pull request of the candidate {object}",
	StepReturn:           "returns to the source branch",
	StepApply:            "applies the pushed changes",
	StepApplyFree:        "applies the changes that are not on hold",
	StepPropose:          "proposes the pushed changes",
	StepUnlock:           "none ready; a lease or unsaved state locks {units}",
	StepLift:             "once the changes to {units} may be deployed",
	StepPush:             "commit and push the documents of {units}",
	StepFreeConsumers:    "none ready; delete or change the consumers of {units} first",
	StepRecover:          "none ready; an operator must recover {units}",
	StepCorrectDocuments: "none ready; the pushed documents cannot be compared",
	StepCorrectPromotion: "none ready; the next promotion would be refused",
	StepDeploySource:     "shows what {object} must deploy before a promotion",
	StepAwaitProducers:   "none ready; waiting for upstream observations",
}

// NextFor returns the words of a Unit's advice, or the zero value if there is nothing to do.
func (e EnvironmentStatus) NextFor(u UnitOverview) Instruction { return e.instruction(u.Advice, "", u) }

// instruction words the advice for some Units. A remark replaces that of the Step.
func (e EnvironmentStatus) instruction(a Advice, remark string, rows ...UnitOverview) Instruction {
	var units, selected []string
	for _, u := range rows {
		units = append(units, u.Unit)
		selected = append(append(selected, u.Unit), u.Tests...)
	}
	words := strings.NewReplacer("{object}", a.Object, "{units}", wording.Some(units, 3))
	i := Instruction{Remedy: e.remedyFor(a, selected), Remark: words.Replace(cmp.Or(remark, stepRemarks[a.Step]))}
	if i.Remedy != nil {
		i.Command = i.Remedy.Short()
	}
	if f := a.Fix; f != nil {
		i.Further = []Instruction{
			{Command: f.Release.Short(), Remedy: &f.Release, Remark: "after the lift, to release that fix"},
			{Command: f.Retry.Short(), Remedy: &f.Retry, Remark: "in place of both, to try the rollback again"},
		}
	}
	return i
}

// remedyFor returns the operation of the advice for some Units, or nil if it has none.
func (e EnvironmentStatus) remedyFor(a Advice, units []string) *remedy.Remedy {
	converge := remedy.Remedy{Operation: remedy.Converge, Environment: e.Name, Resumes: a.WithoutDocuments || a.Step == StepContinueRollback,
		Selectable: true}
	promote := remedy.Remedy{Operation: remedy.Promote, Environment: e.Name, Source: a.Object, Converges: true,
		Selectable: e.Promotion != nil && e.Promotion.Selects}
	switch a.Step {
	case StepDeployRollback, StepRun, StepFinishDeletion, StepContinueRollback, StepApply, StepPropose:
		return &converge
	case StepApprove:
		converge.Approval = remedy.SomeCode
		return new(e.Services.Selecting(converge, units))
	case StepRunHeld, StepRetry, StepApplyFree:
		return new(e.Services.Selecting(converge, units))
	case StepPromote:
		return &promote
	case StepPromoteFree:
		return new(e.Services.Selecting(promote, units))
	case StepLift:
		lift := *a.Remedy
		lift.Selectable = slices.ContainsFunc(e.Units, func(u UnitOverview) bool { return u.Has(FlagHeld) }) // and not only a producer
		return &lift
	case StepDeploySource:
		return &remedy.Remedy{Operation: remedy.ShowStatus, Environment: a.Object}
	default:
		return a.Remedy
	}
}

// Next returns the most urgent advice of an environment, for all Units that share it, or the zero value if there is nothing to do.
func (e EnvironmentStatus) Next() Instruction { return e.NextWith(nil) }

// NextWith is Next with other remarks for some Steps. They have the placeholders of stepRemarks.
func (e EnvironmentStatus) NextWith(remarks map[Step]string) Instruction {
	first, rows := e.mostUrgent()
	if first.Step == 0 {
		return Instruction{}
	}
	return e.instruction(first, remarks[first.Step], rows...)
}

// mostUrgent returns the first advice of an environment, or the zero value, and the Units that share it.
func (e EnvironmentStatus) mostUrgent() (Advice, []UnitOverview) {
	all := []Advice{e.Advice}
	for _, u := range e.Units {
		all = append(all, u.Advice)
	}
	all = slices.DeleteFunc(all, func(a Advice) bool { return a.Step == 0 })
	if len(all) == 0 {
		return Advice{}, nil
	}
	first := slices.MinFunc(all, func(a, b Advice) int { return cmp.Compare(a.Step, b.Step) })
	return first, slices.DeleteFunc(slices.Clone(e.Units), func(u UnitOverview) bool { return !reflect.DeepEqual(u.Advice, first) })
}

// Shown returns the flag that reports show in place of the Unit's state, or "". For a clean or materialized Unit, that is
// FlagHeld or FlagUndeployed.
func (u *UnitOverview) Shown() Flag {
	if u.State == Invalid {
		return ""
	}
	flags := []Flag{FlagRunning, FlagLocked, FlagFailed, FlagBlocked, FlagUnfinished}
	if u.State == Clean || u.State == Materialized {
		flags = append(flags, FlagHeld, FlagUndeployed)
	}
	for _, flag := range flags {
		if u.Has(flag) {
			return flag
		}
	}
	return ""
}

var flagReasons = map[Flag]string{
	FlagRunning:    "a run is deploying it",
	FlagLocked:     "a lease or unsaved state keeps it from running",
	FlagFailed:     "its last run failed",
	FlagBlocked:    "its plan needs an approval or a correction",
	FlagUnfinished: "its last run did not finish",
	FlagHeld:       "a hold freezes it",
	FlagUndeployed: "its pushed changes are not deployed",
}

// ShownReason returns the line with the reason for the state that reports show. own is the reason of the Unit's State.
func (u *UnitOverview) ShownReason(own reason.List) Detail {
	if text := u.flagReason(); text != "" {
		return Detail{Kind: "reason", Text: text}
	}
	return Detail{Kind: "reason", Text: own.String(), Reason: own}
}

// flagReason explains the flag that reports show, or returns "". A waiting Unit keeps its own reason, which names what it waits for.
func (u *UnitOverview) flagReason() string {
	if u.State == Wait {
		return ""
	}
	return flagReasons[u.Shown()]
}

// Headline returns the shown state with its reason, such as "FAILED: its last run failed".
func (u *UnitOverview) Headline() string {
	return cmp.Or(strings.ToUpper(string(u.Shown())), string(u.State)) + ": " + cmp.Or(u.flagReason(), u.Reason)
}
