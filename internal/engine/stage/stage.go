// Package stage decides which stage of the generated workflow starts next, and what its job may deploy. It publishes nothing and starts no
// tool.
//
// The success of an earlier job says what was true when it ended. A job may start hours later, after an approval, a timer or a re-run.
// Meanwhile its release may have been reverted or rolled back, and a newer commit may have replaced a shared build. So the job compares
// each Unit that it would change with the head of the source branch, and with the branches of the earlier stages.
//
// A Unit's counterpart is the Unit that deploys the same thing in an earlier stage. A version has passed there if it was deployed while
// its consumers, such as smoke tests, were clean. It is withdrawn if the Unit has since returned to an earlier version.
package stage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Operation checks the jobs of stages.
type Operation struct {
	Environments *environment.Repository
	// Apply builds candidates that are only inspected.
	Apply   *apply.Operation
	Promote *promote.Operation
	// Rollback checks the rollbacks that a failed job offers.
	Rollback *rollback.Operation
}

// A Job is a converge that is about to start.
type Job struct {
	// Documents is the request of the converge. Its SourceRevision is the job's commit.
	Documents apply.Request
	// Branch is the source branch. If it is "", the job is compared neither with that nor with the earlier stages.
	Branch string
	// Earlier are the other environments that the earlier stages deploy.
	Earlier []string
	// Expected are holds that those environments will have when the job starts.
	Expected holds.List
	// Unattended is set for a push or the schedule.
	Unattended bool
}

// A CheckResult holds the limits within which a Job may deploy.
type CheckResult struct {
	// PassesHolds is set if later stages may start although holds stop all changes, because they check each service themselves. It is not
	// set for an approval, or for a job that is compared with no stage.
	PassesHolds bool
	// Producers are the Receipts of other environments that the converge must read; see environment.Job.FixedProducers.
	Producers records.ExternalReceipts
	// LeaveOut are the services that must stay as they are.
	LeaveOut selection.Exclusions
	// Withdrawn are the changes that were reverted or rolled back, and Untested those that an earlier stage has not passed.
	Withdrawn, Untested []Finding
	// Stale are the findings that forbid the whole job, because leaving out services does not settle them.
	Stale []Finding
	// Unfinished are the promotions that an unattended job reports. Its converge skips them.
	Unfinished []UnfinishedPromotion
}

// A Finding is an objection to the change of one Unit.
type Finding struct{ Unit, Reason string }

// Describe returns the first findings as part of a message.
func Describe(findings []Finding) string {
	const shown = 3
	var texts []string
	for _, f := range findings[:min(len(findings), shown)] {
		texts = append(texts, f.Unit+": "+f.Reason)
	}
	if len(findings) > shown {
		texts = append(texts, fmt.Sprintf("and %d more", len(findings)-shown))
	}
	return strings.Join(texts, "; ")
}

// Check returns the verdict on a job. Invalid documents give no finding, because the converge reports them.
func (op *Operation) Check(ctx context.Context, job Job) (CheckResult, error) {
	c, err := op.open(ctx, job)
	if err != nil {
		return CheckResult{}, err
	}
	if err = c.run(ctx); err == nil && job.Unattended {
		err = c.findUnfinished(ctx)
	}
	return c.verdict, err
}

// A check is one Check in progress.
type check struct {
	op     *Operation
	branch string
	// commit is the job's commit. head is the head of the source branch if that is another commit, and otherwise "".
	commit, head string
	own          *target
	earlier      []*target
	files        *inputs.Comparer
	verdict      CheckResult
}

func (op *Operation) open(ctx context.Context, job Job) (_ *check, err error) {
	c := &check{op: op, branch: job.Branch, files: op.Apply.Builder.NewComparer()}
	view, err := op.Environments.View(ctx, job.Documents.Target)
	if err != nil {
		return nil, err
	}
	if c.own, err = op.newTarget(view, job.Documents); err != nil {
		return nil, err
	}
	store := op.Environments.Store
	if c.commit, err = store.Resolve(ctx, cmp.Or(job.Documents.SourceRevision, "HEAD")); err != nil {
		return nil, err
	}
	if job.Branch == "" {
		return c, nil
	}
	c.verdict.PassesHolds = true
	head, _, err := store.Remote.Head(ctx, job.Branch)
	if err != nil {
		return nil, err
	}
	if head != c.commit {
		c.head = head
	}
	c.earlier, err = op.openEarlier(ctx, job.Earlier)
	for _, t := range c.earlier {
		expected := job.Expected.Where(func(h holds.Hold) bool { return h.Environment == t.name })
		t.view = t.view.WithHolds(slices.Concat(t.view.Holds, expected))
	}
	return c, err
}

// openEarlier reads those of the named environments that the checkout has.
func (op *Operation) openEarlier(ctx context.Context, names []string) (targets []*target, err error) {
	if len(names) == 0 {
		return nil, nil
	}
	existing, err := op.EnvironmentNames()
	if err != nil {
		return nil, err
	}
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !slices.Contains(existing, name) })
	views, failures := op.Environments.ReadAll(ctx, names)
	for _, name := range names {
		if err := failures[name]; err != nil {
			return nil, fmt.Errorf("read the earlier stage %s: %w", name, err)
		}
		t, err := op.newTarget(views[name], apply.Request{Target: views[name].Target, Authored: true, Default: true})
		if err != nil {
			return nil, err
		}
		targets = append(targets, t)
	}
	return targets, nil
}

// EnvironmentNames returns the environments of the checkout.
func (op *Operation) EnvironmentNames() ([]string, error) {
	project, err := environment.LoadProject(op.Environments.Work)
	if err != nil {
		return nil, err
	}
	return environment.Names(op.Environments.Work, project)
}

func (c *check) run(ctx context.Context) error {
	if c.head == "" && len(c.earlier) == 0 {
		return nil
	}
	if err := c.chooseProducers(ctx); err != nil {
		return err
	}
	release, err := c.own.releaseAt(ctx, c.commit)
	if release == nil {
		return err
	}
	for _, change := range c.changesOf(ctx, release) {
		if err := c.checkHead(ctx, change); err != nil {
			return err
		}
		for _, earlier := range c.earlier {
			if err := c.checkEarlier(ctx, release, change, earlier); err != nil {
				return err
			}
		}
	}
	c.verdict.LeaveOut = append(c.verdict.LeaveOut, c.waitingWith(ctx, c.own, release, c.verdict.LeaveOut)...)
	c.conclude(ctx, release)
	return ctx.Err()
}

// conclude finds the objections that forbid the whole job.
func (c *check) conclude(ctx context.Context, r *release) {
	held := r.graph.WholeServices(c.own.view.Holds.Units()) // the converge leaves these out
	leftOut := slices.Concat(c.verdict.LeaveOut.Units(), held)
	for _, f := range c.verdict.Withdrawn {
		if !slices.Contains(leftOut, f.Unit) || c.isPublished(ctx, r, f.Unit) {
			add(&c.verdict.Stale, f.Unit, f.Reason)
		}
	}
}

// isPublished reports whether the desired branch has a Unit's change already. A converge would run it, even if it leaves out its documents.
func (c *check) isPublished(ctx context.Context, r *release, unit string) bool {
	u, declared := r.find(unit)
	compare := c.comparer(c.own, u)
	current := c.own.history.Current(unit)
	return declared && compare.Same(ctx, current, u.Version) && len(compare.NewValues(current, u.Version)) == 0
}

// add appends a finding, unless the Unit has one.
func add(findings *[]Finding, unit, reason string) {
	if !concerns(*findings, unit) {
		*findings = append(*findings, Finding{unit, reason})
	}
}

func concerns(findings []Finding, unit string) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool { return f.Unit == unit })
}
