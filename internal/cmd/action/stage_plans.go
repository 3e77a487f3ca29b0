package action

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// These names are those of the generated workflow.
const (
	// memberPlanFile is beside the promotionRecord, in the artifact that is named promotionArtifact and the member.
	memberPlanFile    = "gitopsctr-promotion-summary.json"
	promotionArtifact = "gitopsctr-promotion-"
	// artifactsDirectory receives the artifacts of all members in the job start-promotion.
	artifactsDirectory = "gitopsctr-promotions"
)

// A memberPlan sums up the successful plan of one member for the later jobs of the same run. It is no stored format.
type memberPlan struct {
	Environment string
	// Idle is set if the member's job would have no work, and Held if holds stop all of it.
	Idle, Held bool
	Effects    markdown.PlannedEffects
	// Approvals are the codes that the deployment needs. With RequiresCodes, the stage does not start without them.
	Approvals     []report.ApprovalCode
	RequiresCodes bool
	// ID names the plan. TestedAs is SOURCE@COMMIT if it is of a hotfix whose commit the source has run.
	ID       form.PlanID
	TestedAs string
}

// newMemberPlan sums up the step's plan.
func (d *delivery) newMemberPlan(requiresCodes bool) memberPlan {
	name, done := d.step.own.Environment(), d.step.result.Result
	summary, testedAs := "", ""
	if done.Tested != nil {
		testedAs = done.Tested.Source + "@" + done.Tested.Release
	}
	if done.Promotion != nil {
		summary = done.Promotion.Summary
	}
	return memberPlan{Environment: name, Idle: done.Idle, Held: done.Run.Result == report.RunHeld,
		Effects: markdown.EffectsOfPlan(done.Run, summary, d.step.optionsFor(name)), Approvals: done.Run.Approvals,
		RequiresCodes: requiresCodes, ID: done.PlanID, TestedAs: testedAs}
}

// given returns the plan's approvals whose codes a form has.
func (p memberPlan) given(f form.Run) []report.ApprovalCode {
	codes := f.Words(form.Approve)
	return slices.DeleteFunc(slices.Clone(p.Approvals), func(a report.ApprovalCode) bool { return !slices.Contains(codes, a.Code) })
}

func (p memberPlan) lacksCodes(f form.Run) bool { return len(p.given(f)) < len(p.Approvals) }

func codesOf(approvals []report.ApprovalCode) (codes []string) {
	for _, a := range approvals {
		codes = append(codes, a.Code)
	}
	return codes
}

func (d *delivery) writeMemberPlan(plan memberPlan) error {
	data, err := json.Marshal(plan)
	if err != nil {
		return err
	}
	return outfile.Write(filepath.Join(d.directory(), memberPlanFile), data, 0o644, d.step.process.Dir)
}

// findMemberPlan reads a member's plan from the downloaded artifacts. download-artifact gives a single artifact no directory of its own.
func (r routing) findMemberPlan(name string) (memberPlan, error) {
	artifacts := filepath.Join(r.directory(), artifactsDirectory)
	plan, err := readMemberPlan(filepath.Join(artifacts, promotionArtifact+name), name)
	if errors.Is(err, fs.ErrNotExist) {
		return readMemberPlan(artifacts, name)
	}
	return plan, err
}

// readMemberPlan reads a member's plan in a directory. The plan of another member counts as fs.ErrNotExist.
func readMemberPlan(dir, name string) (plan memberPlan, _ error) {
	file := filepath.Join(dir, memberPlanFile)
	data, err := os.ReadFile(file)
	if err != nil {
		return plan, err
	}
	if err := json.Unmarshal(data, &plan); err != nil {
		return plan, fmt.Errorf("read %s: %w", file, err)
	}
	if plan.Environment != name {
		return plan, fmt.Errorf("%s is for %s: %w", file, plan.Environment, fs.ErrNotExist)
	}
	return plan, nil
}
