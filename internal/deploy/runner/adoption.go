package runner

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// reviewsAdoption reports whether the policy "adoption: review" can block a task.
func (w *Session) reviewsAdoption(t Task) bool {
	return w.policy.ReviewsAdoption(w.executor.Drivers, t.Unit)
}

// existing returns driver.Unit.Existing for a task that is reviewed.
func (t Task) existing(reviewsAdoption bool) *driver.Existing {
	marked := t.subject().Unadopted() && t.Unit.Metadata.Deletion == nil
	if !marked && !reviewsAdoption {
		return nil
	}
	return &driver.Existing{Marked: marked, Images: t.inputs.connectedImages}
}

// advisingPromotion wraps the first deployment of a promoted Unit. If its driver asks for an edit of the spec, the error also says how
// that edit reaches the environment.
func (w *Session) advisingPromotion(t Task, call driverCall) driverCall {
	advice := w.policy.PromotionAdvice()
	if len(advice) == 0 || t.action != report.Apply || t.receipt != nil {
		return call
	}
	return func(ctx context.Context, d driver.Driver, u driver.Unit) (callReport, error) {
		outcome, err := call(ctx, d, u)
		if asksForEdit(err) {
			err = fmt.Errorf("%w\n%s", err, strings.Join(advice, " "))
		}
		return outcome, err
	}
}

// asksForEdit reports whether a driver's error, or the first one that it wraps, is about a field of the spec.
func asksForEdit(err error) bool {
	failure, ok := errors.AsType[*driver.Error](err)
	return ok && (failure.Pointer != "" || asksForEdit(failure.Err))
}
