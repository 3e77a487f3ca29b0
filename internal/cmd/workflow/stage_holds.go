package workflow

import (
	"context"
	"slices"
	"strconv"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// holdsIn returns the holds of some environments.
func holdsIn(ctx context.Context, runner Runner, environments []string) (all holds.List, _ error) {
	err := ask(ctx, runner, environments[0], func(e *engine.Engine) (err error) {
		all, err = e.Stages.HoldsIn(ctx, environments)
		return err
	})
	return all, err
}

// stageHolds reads the holds of a stage's members once, and only if a page advises a lift. err is the error of that.
type stageHolds struct {
	inForce func() holds.List
	err     error
}

func newStageHolds(ctx context.Context, runner Runner, members []string) *stageHolds {
	s := &stageHolds{}
	s.inForce = sync.OnceValue(func() (all holds.List) {
		ctx, cancel := pause.WithGracePeriod(ctx) // a cancelled job has a page too
		defer cancel()
		all, s.err = holdsIn(ctx, runner, members)
		return all
	})
	return s
}

// of is the function of markdown.Member.
func (s *stageHolds) of(lift remedy.Remedy) (ids []string) {
	all := s.inForce()
	for _, h := range all.Where(func(h holds.Hold) bool { return slices.Contains(lift.Holds, h.ID()) }) {
		switch {
		case h.SharedID() != "":
			ids = append(ids, h.SharedID())
		case len(lift.Covered) == 0: // it has stopped no run, and belongs to one member
			return nil
		default:
			ids = append(append(ids, h.ID()), counterparts(all, h, lift.Covered).IDs()...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// counterparts returns the holds on some Units that were placed like h in the other members, by a command for each.
func counterparts(all holds.List, h holds.Hold, units []string) holds.List {
	return all.Where(func(other holds.Hold) bool {
		isAlike := other.IsRollback() == h.IsRollback() && other.All == h.All && other.Reason == h.Reason
		isPlacedSeparately := other.SharedID() == "" && other.Environment != h.Environment
		return isAlike && isPlacedSeparately && slices.ContainsFunc(units, other.Freezes)
	})
}

// sharedHoldID returns the ID of the holds that a run for a stage places, which is the same in all its jobs and attempts. It is "" for any
// other run.
func (j Job) sharedHoldID() string {
	if !j.Form.NamesStage() {
		return ""
	}
	return holds.NewSharedID(strconv.FormatInt(j.Trigger.RunID, 10), j.Trigger.Commit, string(j.Form.Operation()), j.Form.Service(),
		j.Form.Get(dispatch.Unit), j.Form.Get(dispatch.Reason))
}

// unknownHolds returns a warning if the form's lift names holds that are in force in none of its environments.
func (o operations) unknownHolds(ctx context.Context, environments ...string) []report.Problem {
	named := holdsToLift(o.form)
	if o.form.Operation() != dispatch.LiftHold || len(named) == 0 {
		return nil
	}
	inForce, err := holdsIn(ctx, o.runner, environments)
	unknown := slices.DeleteFunc(named, func(id string) bool { return slices.Contains(inForce.IDs(), inForce.OwnIDs(id)[0]) })
	if err != nil || len(unknown) == 0 { // the preview reports the error
		return nil
	}
	e := report.Explain("no hold in %s has the ID %s", report.Names(environments), report.Names(unknown)).
		Advising("it was lifted already, or belongs to another environment; the operation `status` lists the holds")
	return []report.Problem{e.Problem(report.Warning)}
}
