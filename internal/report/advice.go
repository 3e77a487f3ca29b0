package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Advice is the one step that moves a Unit forward. status, describe and job summaries all print it.
type Advice struct {
	Step Step
	// Object completes the Step: it is a command, a branch or an environment.
	Object string
	// WithoutDocuments makes the converge of the Step deploy only the published state, because a hold would refuse the documents.
	WithoutDocuments bool
}

// A Step is a kind of Advice. The zero value means that there is nothing to do.
type Step int

// The steps, most urgent first.
const (
	StepWithdraw Step = iota + 1 // Object is the command
	StepApprove
	StepRun
	StepRetry
	StepRepair
	StepFinishDeletion
	StepContinueRollback
	StepMerge  // Object is the candidate branch
	StepReturn // Object is the command
	StepApply
	StepApplyFree
	StepPropose
	StepUnlock
	StepPromote     // Object is the source environment
	StepPromoteFree // the same
	StepLift        // Object is the command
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
	// Command has nothing but the words to type.
	Command string
	// Remark explains the command, or is the whole advice.
	Remark string
}

// String returns the instruction on one line. A remark follows its command as a shell comment.
func (i Instruction) String() string {
	if i.Command == "" || i.Remark == "" {
		return i.Command + i.Remark
	}
	return i.Command + " # " + i.Remark
}

// Lines returns the command and the remark as separate lines, because an interactive zsh has no comments.
func (i Instruction) Lines() []string {
	return slices.DeleteFunc([]string{i.Command, i.Remark}, func(line string) bool { return line == "" })
}

// instructions has the words for each Step. {units} is an abbreviated list, and {selection} the flags that select all of them.
var instructions = map[Step]Instruction{
	StepWithdraw:         {Command: "{object}"},
	StepApprove:          {"gitopsctr converge -e {env} {selection} --approve CODE", "the blocked run printed the plan and its CODE"},
	StepRun:              {"gitopsctr converge -e {env}", "runs {units}"},
	StepRetry:            {Command: "gitopsctr converge -e {env} {selection}"},
	StepRepair:           {Remark: "none ready; evidence was changed: see INVALID"},
	StepFinishDeletion:   {"gitopsctr converge -e {env}", "finishes the deletion of {units}"},
	StepContinueRollback: {"gitopsctr converge -e {env} --authored=false", "continues the rollback of {units}"},
	StepMerge:            {Remark: "review and merge the pull request of the candidate {object}"},
	StepReturn:           {"{object}", "returns to the source branch"},
	StepApply:            {"gitopsctr converge -e {env}", "applies the pushed changes"},
	StepApplyFree:        {"gitopsctr converge -e {env} {selection}", "applies the changes that are not on hold"},
	StepPropose:          {"gitopsctr converge -e {env}", "proposes the pushed changes"},
	StepUnlock:           {Remark: "none ready; a lease or unsaved state locks {units}"},
	StepPromote:          {Command: "gitopsctr promote --from-environment {object} --to-environment {env} --converge"},
	StepPromoteFree:      {Command: "gitopsctr promote --from-environment {object} --to-environment {env} {selection} --converge"},
	StepLift:             {"{object}", "once the changes to {units} may be deployed"},
	StepPush:             {Remark: "commit and push the documents of {units}"},
	StepFreeConsumers:    {Remark: "none ready; delete or change the consumers of {units} first"},
	StepRecover:          {Remark: "none ready; an operator must recover {units}"},
	StepCorrectDocuments: {Remark: "none ready; the pushed documents cannot be compared"},
	StepCorrectPromotion: {Remark: "none ready; the next promotion would be refused"},
	StepDeploySource:     {"gitopsctr status -e {object}", "shows what {object} must deploy before a promotion"},
	StepAwaitProducers:   {Remark: "none ready; waiting for upstream observations"},
}

// NextFor returns the words of a Unit's advice, or the zero value if there is nothing to do.
func (e EnvironmentStatus) NextFor(u UnitStatus) Instruction { return e.instruction(u.Advice, "", u) }

// instruction words the advice for some Units. A remark replaces that of the Step.
func (e EnvironmentStatus) instruction(a Advice, remark string, rows ...UnitStatus) Instruction {
	var units, selected []string
	for _, u := range rows {
		units = append(units, u.Unit)
		selected = append(append(selected, u.Unit), u.Tests...)
	}
	words := strings.NewReplacer("{env}", e.Name, "{object}", a.Object, "{units}", wording.Some(units, 3),
		"{selection}", e.Services.Select(selected).Flags())
	i := Instruction{Command: words.Replace(instructions[a.Step].Command), Remark: words.Replace(cmp.Or(remark, instructions[a.Step].Remark))}
	if a.WithoutDocuments {
		i.Command += " --authored=false"
	}
	return i
}

// NextStep is Next on one line.
func (e EnvironmentStatus) NextStep() string { return e.Next().String() }

// Next returns the most urgent advice of an environment, for all Units that share it, or the zero value if there is nothing to do.
func (e EnvironmentStatus) Next() Instruction { return e.NextWith(nil) }

// NextWith is Next with other remarks for some Steps. They have the placeholders of instructions.
func (e EnvironmentStatus) NextWith(remarks map[Step]string) Instruction {
	first, rows := e.mostUrgent()
	if first.Step == 0 {
		return Instruction{}
	}
	return e.instruction(first, remarks[first.Step], rows...)
}

// mostUrgent returns the first advice of an environment, or the zero value, and the Units that share it.
func (e EnvironmentStatus) mostUrgent() (Advice, []UnitStatus) {
	all := []Advice{e.Advice}
	units := map[Advice][]UnitStatus{}
	for _, u := range e.Units {
		all = append(all, u.Advice)
		units[u.Advice] = append(units[u.Advice], u)
	}
	all = slices.DeleteFunc(all, func(a Advice) bool { return a.Step == 0 })
	if len(all) == 0 {
		return Advice{}, nil
	}
	first := slices.MinFunc(all, func(a, b Advice) int { return cmp.Compare(a.Step, b.Step) })
	return first, units[first]
}

// Shown returns the flag that reports show in place of the Unit's state, or "". For a clean or materialized Unit, that is
// FlagHeld or FlagUndeployed.
func (u *UnitStatus) Shown() Flag {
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
func (u *UnitStatus) ShownReason(own reason.List) Detail {
	if text := u.flagReason(); text != "" {
		return Detail{Kind: "reason", Text: text}
	}
	return Detail{Kind: "reason", Text: own.String(), Reason: own}
}

// flagReason explains the flag that reports show, or returns "". A waiting Unit keeps its own reason, which names what it waits for.
func (u *UnitStatus) flagReason() string {
	if u.State == Wait {
		return ""
	}
	return flagReasons[u.Shown()]
}

// Headline returns the shown state with its reason, such as "FAILED: its last run failed".
func (u *UnitStatus) Headline() string {
	return cmp.Or(strings.ToUpper(string(u.Shown())), string(u.State)) + ": " + cmp.Or(u.flagReason(), u.Reason)
}
