package workflow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkDefinition refuses a workflow whose manual runs could do more than was entered or previewed. It also stops a push, so that the team
// updates the file before an incident needs the form.
func checkDefinition(d dispatch.Definition, f dispatch.Run) error {
	switch {
	case d.Unbound: // create workflow cannot update such a file
		return report.Explain("nothing was changed, because this workflow does not pass `previewed-effects` on to its jobs").
			Advising("remove its file, run `gitopsctr create workflow`, add your own steps again, and merge the result").Err()
	case d.HasStackField, f.Get(dispatch.Stack) != "":
		return report.Explain("nothing was changed, because the form's field `stack` must be named `service`").
			Advising("rename it in the workflow's file, also where an expression reads it, and merge the result").Err()
	}
	return nil
}

// checkForm refuses a form that lacks a field, has one that its operation would ignore, or has a malformed value.
func checkForm(f dispatch.Run) error {
	if f.IsZero() {
		return nil
	}
	return cmp.Or(checkStageEntries(f), checkChoices(f), checkNeededFields(f), checkUnusedFields(f), checkValues(f))
}

// checkStageEntries refuses the entries that a stage does not take. It accepts the form of any other run.
func checkStageEntries(f dispatch.Run) error {
	const chooseOne = "choose one environment"
	switch op := f.Operation(); {
	case !f.NamesStage():
	case !op.Has(dispatch.TakesStage):
		return &params.InputError{Input: "environment", Problem: "is a stage, which takes only " + wording.All(dispatch.Having(dispatch.TakesStage)),
			Fix: chooseOne}
	case op == dispatch.Rollback && f.Get(dispatch.Revision) == "":
		return fieldError(dispatch.Revision, "must be previous, a tag or a source commit for a stage", "to list the releases, "+chooseOne)
	case op != dispatch.Promote && f.Get(dispatch.Approve) != "":
		return fieldError(dispatch.Approve, "is for one environment, unless the operation is promote", chooseOne)
	}
	return nil
}

// checkChoices checks the operation and the environment.
func checkChoices(f dispatch.Run) error {
	op := f.Operation()
	if _, known := op.Row(); !known {
		return &params.InputError{Input: "operation", Problem: fmt.Sprintf("is %q", op),
			Fix: "use " + wording.Either(slices.Sorted(slices.Values(dispatch.All())))}
	}
	if f.Environment() == "" || (f.Environment() == dispatch.AllStages && !op.Has(dispatch.TakesAllStages)) {
		return &params.InputError{Input: "environment", Problem: "must name one environment for the operation " + string(op),
			Fix: "choose an environment"}
	}
	return nil
}

func checkNeededFields(f dispatch.Run) error {
	row, _ := f.Operation().Row()
	if namesOne := (f.Get(dispatch.Unit) == "") != (f.Service() == ""); row.Subject != "" && !namesOne {
		return fieldError(dispatch.Unit, "or service must name "+row.Subject, "set exactly one of them")
	}
	for _, field := range row.Required {
		if f.Get(field) == "" {
			return fieldError(field, "is required by the operation "+string(row.Operation), "set it")
		}
	}
	if row.Operation.Has(dispatch.RunsOneUnit) && len(f.Words(dispatch.Unit)) > 1 {
		return fieldError(dispatch.Unit, fmt.Sprintf("names more than one Unit, and %s runs one", row.Operation), "start a run for each")
	}
	return nil
}

func checkUnusedFields(f dispatch.Run) error {
	unused := fmt.Sprintf("is not used by the operation %s on %s", f.Operation(), f.Environment())
	for _, e := range f.Entries() {
		switch {
		case e.Field == dispatch.Reason:
		case !f.Operation().Uses(e.Field):
			return fieldError(e.Field, unused, "leave it empty")
		case f.Environment() == dispatch.AllStages:
			return fieldError(e.Field, unused, "choose an environment, or leave it empty")
		}
	}
	return nil
}

// checkValues refuses the values that a later job would misread, or refuse only after its approval.
func checkValues(f dispatch.Run) error {
	if namesPlan := f.Operation() == dispatch.Promote && f.Get(dispatch.ID) != ""; namesPlan && f.PlanID().IsZero() {
		return fieldError(dispatch.ID, "is not the ID of a plan", "copy it from the summary of plan-promotion, or leave it empty")
	}
	if from := f.Get(dispatch.From); from != f.Source().String() {
		return fieldError(dispatch.From, fmt.Sprintf("is %q, which names no release", from), `add a tag or a commit, or remove the "@" to promote the newest release`)
	}
	if err := (planreview.Policy{Approvals: f.Codes()}).CheckApprovals(); err != nil {
		return fieldError(dispatch.Approve, "cannot be used: "+err.Error(), "")
	}
	return nil
}

func fieldError(field dispatch.Field, problem, fix string) error {
	return &params.InputError{Input: string(field), Problem: problem, Fix: fix}
}
