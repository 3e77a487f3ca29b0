package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// ReadLimit is the maximum size of a plan for ReadPlan.
const ReadLimit = 16 << 20

// ReadPlan reads an untrusted plan in the format of WriteJSON. It validates the enumerations, which renderers print unescaped.
func ReadPlan(r io.Reader) (report.Run, error) {
	data, err := io.ReadAll(io.LimitReader(r, ReadLimit+1))
	if err != nil {
		return report.Run{}, fmt.Errorf("read the plan: %w", err)
	}
	if len(data) > ReadLimit {
		return report.Run{}, fmt.Errorf("the plan is larger than %d bytes", ReadLimit)
	}
	var in jsonRun
	if err := json.Unmarshal(data, &in); err != nil {
		return report.Run{}, fmt.Errorf("the plan is not a JSON run report: %w", err)
	}
	if in.Schema != 1 || in.Operation != report.OpPlan {
		return report.Run{}, errors.New(`the file is not a plan: "schema" must be 1 and "operation" must be "plan"`)
	}
	run := report.Run{
		Operation: report.OpPlan, Environment: in.Environment, Result: in.Result, Duration: time.Duration(in.DurationMS) * time.Millisecond,
		DesiredRef: in.Desired.Ref, DesiredBefore: in.Desired.Before, DesiredRevision: in.Desired.Revision,
		ObservedRef: in.Observed.Ref, ObservedBefore: in.Observed.Before, ObservedRevision: in.Observed.Revision,
		SourceRevision: in.SourceRevision, DriversRan: in.DriversRan, Problems: in.Problems, LeftOut: in.LeftOut, Stopped: in.Stopped,
		Trial: in.Trial, Gated: in.Gated,
	}
	if !slices.Contains([]report.Result{report.RunClean, report.RunWaiting, report.RunFailed, report.RunPlanned, report.RunUnchanged}, run.Result) {
		return report.Run{}, errors.New("the plan has an unknown result")
	}
	for i, p := range in.Problems {
		if !slices.Contains([]report.Severity{report.Error, report.Warning, report.Notice}, p.Severity) {
			return report.Run{}, errors.New("the plan has a problem of an unknown severity")
		}
		if p.IsUnreviewed() {
			run.Problems[i] = report.Unreviewed()
		}
	}
	if run.Units, err = resultsOf(in.Units); err != nil {
		return report.Run{}, err
	}
	if run.NextPromotion, err = resultsOf(in.NextPromotion); err != nil {
		return report.Run{}, err
	}
	if run.AfterLift, err = resultsOf(in.AfterLift); err != nil {
		return report.Run{}, err
	}
	return run, nil
}

func resultsOf(units []jsonUnit) (results []report.UnitResult, _ error) {
	for _, u := range units {
		result, err := u.result()
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, nil
}

// result validates a Unit of an untrusted plan and converts it.
func (u jsonUnit) result() (report.UnitResult, error) {
	c := u.Changes
	switch {
	case !slices.Contains([]report.Outcome{report.Unchanged, report.Planned, report.Waiting, report.Failed, report.Skipped}, u.Outcome):
		return report.UnitResult{}, errors.New("the plan has a unit with an unknown outcome")
	case min(c.Create, c.Update, c.Replace, c.Destroy, c.Forget, c.Move, c.Import, c.Outputs) < 0:
		return report.UnitResult{}, errors.New("the plan has a unit with a negative number of changes")
	case u.Forecast == nil || !slices.Contains([]report.Certainty{report.Exact, report.ExactPlanned, report.WithFallbacks, report.Approximate, report.Deferred,
		report.DocumentOnly}, u.Forecast.Certainty):
		return report.UnitResult{}, errors.New("the plan has a unit of unknown certainty")
	case slices.ContainsFunc(c.Resources, func(r driver.ResourceChange) bool { return !slices.Contains(driver.Actions(), r.Action) }):
		return report.UnitResult{}, errors.New("the plan has a resource with an unknown action")
	}
	if why, unplanned := strings.CutPrefix(u.Plan, driver.UnplannedScript); unplanned {
		c.Unplanned = why
	}
	return report.UnitResult{
		Unit: u.Unit, Kind: u.Kind, Outcome: u.Outcome, Reason: u.Reason, PlanText: u.Plan, Err: u.Error, Tool: u.Tool,
		Producers: u.Producers, Position: u.Position, DeleteWith: u.DeleteWith, Template: u.Template, Changes: c, Forecast: u.Forecast,
		NeededApproval: u.NeededApproval,
	}, nil
}
