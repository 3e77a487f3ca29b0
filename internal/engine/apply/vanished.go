package apply

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// vanishedWarnings returns a warning for each Unit that keeps a value which its producer lacks after a candidate, with the way to bring
// it up to date. A rollback has its own warning while its hold lasts.
func vanishedWarnings(ctx context.Context, commits *gitstate.History, view *environment.View,
	c *desired.Candidate) (warnings []report.Problem) {
	for _, v := range c.Vanished() {
		if view.Origins().Hold(v.Producer).Restored() {
			continue
		}
		var values []string
		for _, ref := range v.References {
			values = append(values, strings.ReplaceAll(strings.Trim(strings.TrimPrefix(ref.Pointer, "/outputs/"), "/"), "/", "."))
		}
		e := report.Explain("`%s` keeps the last value of %s, which `%s` no longer has",
			v.Consumer, report.Names(slices.Compact(slices.Sorted(slices.Values(values)))), v.Producer).Concerning(v.Consumer, v.Producer)
		switch {
		case v.Requested:
			e = e.Advising("change its reference, or restore that value")
		case !view.Origins().Hold(v.Consumer).Frozen():
			e = e.Offering(updateRemedy(ctx, commits, view, c, v))
		}
		warnings = append(warnings, e.Problem(report.Warning))
	}
	return warnings
}

// updateRemedy returns the operation that makes a consumer and its producer fit again.
func updateRemedy(ctx context.Context, commits *gitstate.History, view *environment.View, c *desired.Candidate,
	v desired.RemovedValues) remedy.Remedy {
	r := remedy.Converging(view.Environment, v.Consumer).To(remedy.Update)
	if policy, err := view.Rules.Policy(); err == nil && policy.ByPromotion() { // the run has reported an invalid policy
		r.Operation, r.Converges = remedy.Promote, true
		switch {
		case !policy.Proven(): // it cannot select Units
			r.Units = nil
		case producerIsBehind(ctx, commits, view, c, v):
			r.Units = []string{v.Producer}
		}
	}
	r.Covered = r.Units
	return r
}

// producerIsBehind reports whether the producer was promoted from an earlier commit than the consumer, as after its rollback, and the
// request does not release it. It is false if the commits cannot be compared.
func producerIsBehind(ctx context.Context, commits *gitstate.History, view *environment.View, c *desired.Candidate,
	v desired.RemovedValues) bool {
	if d, _ := c.Decision(v.Producer); d.Declaration != nil && !d.Declaration.Published {
		return false
	}
	producer, _ := view.Origins().Of(v.Producer) // an invalid record has no commits
	consumer, _ := view.Origins().Of(v.Consumer)
	if producer.Document == "" || consumer.Document == "" || producer.Document == consumer.Document {
		return false
	}
	earlier, _ := commits.IsAncestor(ctx, producer.Document, consumer.Document)
	return earlier
}
