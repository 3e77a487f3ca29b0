package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// While the job of a manual run waits for its approver, other runs change the environment. So route passes on the effects that its page
// shows, and the job repeats that preview before it changes anything (docs/spec/stages.md, "A preview binds its job").

// previewedEffects is the output of route, and the input of deliver.
const previewedEffects = "previewed-effects"

// maxPreviewed is the size of the largest value that a job can receive. The runner passes an input as an environment variable, and Linux
// limits one to 128 KiB, including its name and a final zero byte.
const maxPreviewed = 128<<10 - len("INPUT_"+previewedEffects+"=") - 1

// explainLargePreview refuses a run whose job could not start.
func explainLargePreview() *report.Explanation {
	return report.Explain("nothing was changed, because the run changes too many Units to pass its preview on to the next job")
}

// errWouldFail stands for a preview whose page says that the operation would fail.
var errWouldFail = errors.New("the operation would fail")

// A preview is the result of the dry runs of a form.
type preview struct {
	ids []operation.EffectID
	err error
	// idle is set for a converge, a lift or a rollback that would change nothing.
	idle bool
}

// with adds the result of a dry run.
func (p preview) with(done Result, err error) preview {
	if done.Effects.OnlyFail() {
		err = cmp.Or(err, errWouldFail)
	}
	return preview{ids: slices.Concat(p.ids, done.EffectIDs), err: cmp.Or(p.err, err, done.Unpredicted)}
}

// binding returns the value that binds the environment's job, or "". A preview that failed binds nothing, and a hold must never be refused.
func (r routing) binding(p preview) string {
	if p.err != nil || r.step.own.Operation() == form.Hold {
		return ""
	}
	return operation.NewPreviewed(p.ids).String()
}

// passOn sets the output that binds the environment's job.
func (r routing) passOn(p preview) error {
	value := r.binding(p)
	if value == "" {
		return nil
	}
	if len(value) > maxPreviewed {
		return explainLargePreview().Advising("run it for one service at a time").Err()
	}
	return r.step.setOutputs(stepfile.Output{Name: previewedEffects, Value: value})
}

// checkPreviewed refuses a job that would now have an effect which its preview did not show.
func (d *delivery) checkPreviewed(ctx context.Context, router stage.Router, name string, limits stage.Limits) error {
	if d.previewed == nil {
		return nil
	}
	if d.step.own.DeploysCommit() {
		work := router.Preview(ctx, name, limits)
		return cmp.Or(work.Err, d.previewed.Check(work.EffectIDs))
	}
	presets := previewPresets(d.step.own)
	hasDryInput := presets != nil
	if !hasDryInput {
		presets = deploymentPresets(d.step.own, name)
	}
	job, err := d.parsePresets(presets)
	if err != nil || len(job.Requests) == 0 {
		return err
	}
	req := job.Requests[0]
	if !hasDryInput && !req.Call.makeDry() {
		return fmt.Errorf("the operation %s has no preview to compare with the one that was approved", req.Operation)
	}
	req.Review.Approvals = nil
	done, err := d.ops.Run(ctx, req, report.Serial())
	return cmp.Or(err, done.Unpredicted, d.previewed.Check(done.EffectIDs))
}

// bind passes the previewed effects to the operations that would otherwise take in the work of a run which pushes after checkPreviewed.
func (d *delivery) bind(req Request) {
	switch call := req.Call.(type) {
	case *rollbackCall:
		call.Request.Previewed = d.previewed
	case *liftCall:
		call.Request.Previewed = d.previewed
	}
}
