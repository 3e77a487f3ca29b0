package comments

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// The job of an environment may start long after the merge, or never, and until then its comment would still ask for the merge. So a job
// that has posted an outcome folds the plans of the other environments too. That is the only write to another job's comment.

// OpenPlans returns the comments whose plans were not folded when the Thread last read them. It makes no request.
func (t *Thread) OpenPlans() (plans []Status) {
	for _, n := range t.lastRead.current() {
		if n.hasOpenPlan() {
			plans = append(plans, n.status())
		}
	}
	return plans
}

// FoldPlan folds the plan with a key below a notice, and passes its text through withoutAdvice. It does nothing if the plan is folded
// already. account is the one that the token writes as, or "" if that is unknown. FoldPlan leaves the comment of any other account alone,
// because the deployment may not trust this one as an editor of the review record.
//
// The comment keeps the run and the line in its marker, and gets no outcomeMark. All releases thus see a plan that awaits its outcome. A
// job that posts this outcome meanwhile takes the comment over from an older run, and so repeats its edit if this one overwrites it.
func (t *Thread) FoldPlan(ctx context.Context, key, account, notice string, withoutAdvice func(plan string) string) error {
	readAt := time.Now()
	page, err := t.read(ctx)
	if err != nil {
		return err
	}
	notes := page.of(key)
	if len(notes) == 0 || !notes[0].hasOpenPlan() || !notes[0].isBy(account) {
		return nil
	}
	plan := notes[0]
	folded := noteFor(Text{Key: key, By: plan.by, Line: plan.line, Listed: plan.listed, Scope: plan.scope, compared: plan.compared},
		notice+beforeMark+plan.foldedPlan(t.Number, withoutAdvice)+"\n")
	ctx, cancel := context.WithDeadline(ctx, writeDeadline(readAt))
	defer cancel()
	if _, err := t.Forge.UpdateComment(ctx, plan.ID, folded.Body); !errors.Is(err, forge.ErrNotFound) {
		return err
	}
	return nil // the environment's own job has replaced the comment
}

func (n note) hasOpenPlan() bool {
	return n.hasPlan() && !n.hasOutcome() && !strings.HasPrefix(n.earlier(), foldStart)
}

// isBy reports whether an account wrote the note. On Gitea and Forgejo, a job's own token may not know its account.
func (n note) isBy(account string) bool {
	if account == "" {
		return !n.Bot && slices.Contains(jobAuthors, n.Author)
	}
	return n.Author == account
}
