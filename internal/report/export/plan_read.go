package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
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
	if in.Schema != 1 || in.Operation != "plan" {
		return report.Run{}, errors.New(`the file is not a plan: "schema" must be 1 and "operation" must be "plan"`)
	}
	run := report.Run{
		Operation: "plan", Environment: in.Environment, Result: in.Result, Duration: time.Duration(in.DurationMS) * time.Millisecond,
		DesiredRef: in.Desired.Ref, DesiredBefore: in.Desired.Before, DesiredRevision: in.Desired.Revision,
		ObservedRef: in.Observed.Ref, ObservedBefore: in.Observed.Before, ObservedRevision: in.Observed.Revision,
		SourceRevision: in.SourceRevision, DriversRan: in.DriversRan,
	}
	if !slices.Contains([]report.Result{report.RunClean, report.RunWaiting, report.RunFailed, report.RunPlanned, report.RunUnchanged}, run.Result) {
		return report.Run{}, errors.New("the plan has an unknown result")
	}
	for _, p := range in.Problems {
		if !slices.Contains([]report.Severity{report.Error, report.Warning, report.Notice}, p.Severity) {
			return report.Run{}, errors.New("the plan has a problem of an unknown severity")
		}
		run.Problems = append(run.Problems, report.Problem{Severity: p.Severity, Unit: p.Unit, Position: report.Position(p.Position),
			Message: p.Message, Fix: p.Fix})
	}
	for _, u := range in.Units {
		result, err := u.result()
		if err != nil {
			return report.Run{}, err
		}
		run.Units = append(run.Units, result)
	}
	return run, nil
}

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
	}
	out := report.UnitResult{
		Unit: u.Unit, Kind: u.Kind, Outcome: u.Outcome, Reason: u.Reason, PlanText: u.Plan, Err: u.Error, Tool: u.Tool,
		Producers: u.Producers, Position: report.Position(u.Position), DeleteWith: u.DeleteWith, Template: u.Template,
		Changes: driver.Changes{Create: c.Create, Update: c.Update, Replace: c.Replace, Destroy: c.Destroy,
			Forget: c.Forget, Move: c.Move, Import: c.Import, Outputs: c.Outputs, OutputNames: c.OutputNames, Unrefreshed: c.Unrefreshed},
		Forecast: &report.Forecast{Certainty: u.Forecast.Certainty, Changed: u.Forecast.Changed, Diff: u.Forecast.Diff,
			Teardown: u.Forecast.Teardown, Remade: u.Forecast.Remade},
	}
	for _, r := range c.Resources {
		if !slices.Contains(driver.Actions(), r.Action) {
			return report.UnitResult{}, errors.New("the plan has a resource with an unknown action")
		}
		out.Changes.Resources = append(out.Changes.Resources, driver.ResourceChange(r))
	}
	for _, r := range c.External {
		out.Changes.External = append(out.Changes.External, driver.ResourceChange(r))
	}
	for _, a := range u.Forecast.Awaited {
		out.Forecast.Awaited = append(out.Forecast.Awaited, report.Awaited{Value: a.Value, At: a.Pointer, Cause: a.Cause, Unknown: a.Unknown})
	}
	for _, f := range u.Forecast.Fallbacks {
		out.Forecast.Fallbacks = append(out.Forecast.Fallbacks, report.Fallback{At: f.Pointer, Reference: f.Reference})
	}
	return out, nil
}
