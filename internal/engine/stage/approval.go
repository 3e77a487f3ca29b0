package stage

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Approval is the converge that continues a blocked run. The head of the source branch may have releases that no stage has passed, so
// this converge deploys only the approved Units and their consumers, as the blocked run would have.
type Approval struct {
	// Commit is the source commit of the blocked run. It is "" if that run applied no documents directly, as behind a change gate or
	// after a promotion, a rollback or a deletion. The desired branch then has all that is needed.
	Commit string
	// Approved are the Units of the codes. Units has their consumers too.
	Approved, Units []string
	// Skipped are the consumers that are not among the Units, because their own change must not be deployed.
	Skipped []Finding
	// Verdict leaves out no service, and is stale only because of an approved Unit.
	CheckResult
}

// Approve returns the converge that deploys the blocked changes that approval codes name.
func (op *Operation) Approve(ctx context.Context, job Job, codes []string) (Approval, error) {
	c, err := op.open(ctx, job)
	if err != nil {
		return Approval{}, err
	}
	if manifests, err := c.approveManifests(ctx, codes); err != nil {
		return Approval{}, err
	} else if manifests != nil {
		return *manifests, nil
	}
	state := c.own.view.State
	var approved []string
	for _, code := range codes {
		if name, _, _ := strings.Cut(code, ":"); state.Unit(name) != nil {
			approved = append(approved, name)
		}
	}
	if !slices.ContainsFunc(c.own.history.Graph().Deployment(approved), func(name string) bool { return !isClean(state, name) }) {
		if slices.ContainsFunc(codes, func(code string) bool { return wasApplied(state, code) }) {
			return Approval{Approved: approved, Units: approved}, nil // the job runs again after its success, and has nothing to do
		}
		return Approval{}, fmt.Errorf("the approval codes name no Unit that is blocked in %s; use the codes that its last run printed", c.own.name)
	}
	commit, err := c.blockedCommit(ctx, approved)
	if err != nil {
		return Approval{}, err
	}
	if commit == "" {
		return Approval{Approved: approved, Units: lists.Union(c.own.history.Graph().Deployment(approved), followers(state, approved))}, nil
	}
	graph := c.own.releases[commit].graph
	if commit != c.commit {
		c.head = cmp.Or(c.head, c.commit)
		c.commit = commit
	}
	if err := c.run(ctx); err != nil {
		return Approval{}, err
	}
	return c.approvalOf(approved, graph.Deployment(approved)), nil
}

// wasApplied reports whether an approval code allowed the last deployment of its Unit.
func wasApplied(state *observed.State, code string) bool {
	name, _, _ := strings.Cut(code, ":")
	receipt, _ := state.Receipt(name) // an invalid one proves nothing
	return state.Unit(name) != nil && receipt != nil && receipt.Controller.Path("approval", "code").Str() == code
}

func isClean(state *observed.State, unit string) bool {
	status, err := state.Status(unit)
	return err == nil && status.Condition == observed.Clean
}

// followers returns the Units that a run without documents finishes after the approved ones, although they are no known consumers: new
// Units that wait for their first values, and the remaining teardowns of the same Stacks and declared services.
func followers(state *observed.State, approved []string) []string {
	units := slices.DeleteFunc(state.Blocks.Units(), func(name string) bool { return state.Unit(name) != nil })
	for _, name := range state.Deleting() {
		if slices.ContainsFunc(approved, func(unit string) bool { return state.ServiceUnits.Joins(unit, name) }) {
			units = append(units, name)
		}
	}
	return units
}

// maxCommits limits the desired commits that a search reads.
const maxCommits = 1000

// appliedCommit returns the source commit that was last applied as of a desired commit, or "".
func (c *check) appliedCommit(ctx context.Context, desired string) (commit string, err error) {
	err = c.op.Environments.Store.History.Messages(ctx, desired, maxCommits, func(message string) bool {
		commit = publish.Parse(message).Source
		return commit == ""
	})
	return commit, err
}

// blockedCommit returns the source commit that was last applied, if it gives the approved Units their desired documents, and otherwise "".
func (c *check) blockedCommit(ctx context.Context, approved []string) (commit string, err error) {
	view := c.own.view
	if view.Gated() || len(view.Origins().Freezing(approved)) > 0 {
		return "", nil
	}
	commit, err = c.appliedCommit(ctx, view.Desired.Revision())
	if err != nil {
		return "", err
	}
	r, err := c.own.releaseAt(ctx, commit)
	if r == nil {
		return "", err
	}
	needed := false
	for _, name := range approved {
		u, declared := r.find(name)
		current := c.own.history.Current(name)
		replaced := !current.Exists() && view.State.Blocks[name] != "" // its new document waits for the teardown
		if declared && !replaced && !c.comparer(c.own, u).Same(ctx, current, u.Version) {
			return "", nil
		}
		needed = needed || declared
	}
	if !needed {
		return "", nil
	}
	return commit, nil
}

// approvalOf applies the verdict to the approved Units and their consumers.
func (c *check) approvalOf(approved, withConsumers []string) Approval {
	a := Approval{Commit: c.commit, Approved: approved, CheckResult: CheckResult{Producers: c.verdict.Producers, Untested: c.verdict.Untested}}
	for _, f := range c.verdict.Withdrawn {
		if slices.Contains(approved, f.Unit) {
			a.Stale = append(a.Stale, f)
		}
	}
	objections := slices.Clone(c.verdict.Withdrawn)
	for _, service := range c.verdict.LeaveOut {
		for _, unit := range service.Units {
			add(&objections, unit, service.Reason())
		}
	}
	for _, unit := range withConsumers {
		if c.own.view.Origins().Hold(unit).Frozen() {
			add(&objections, unit, "it is held in "+c.own.name)
		}
		i := slices.IndexFunc(objections, func(f Finding) bool { return f.Unit == unit })
		if i < 0 || slices.Contains(approved, unit) {
			a.Units = append(a.Units, unit)
		} else {
			a.Skipped = append(a.Skipped, objections[i])
		}
	}
	return a
}

// approveManifests returns the Approval of some codes if one of them is for manifests that another controller deploys, and that the job's
// commit changes. Their blocked run has published neither them nor its commit, so the job's own commit is deployed. It returns nil for other
// codes, and if the desired branch has all that the converge needs, as after a promotion or a rollback.
func (c *check) approveManifests(ctx context.Context, codes []string) (*Approval, error) {
	view := c.own.view
	delivers := func(name string) bool {
		return view.State.Unit(name) != nil && view.State.Unit(name).DeliveredExternally()
	}
	approved := planreview.Policy{Approvals: codes}.ApprovedUnits()
	if view.Gated() || len(view.Origins().Freezing(approved)) > 0 || !slices.ContainsFunc(view.State.Names(), delivers) {
		return nil, nil
	}
	r, err := c.own.releaseAt(ctx, c.commit)
	if r == nil {
		return nil, err
	}
	isUnpublished := func(name string) bool {
		d, _ := r.candidate.Decision(name)
		return d.Changed && d.Declaration != nil && delivers(cmp.Or(d.MovedFrom, name))
	}
	if !slices.ContainsFunc(approved, isUnpublished) {
		return nil, nil
	}
	if err := c.run(ctx); err != nil {
		return nil, err
	}
	return new(c.approvalOf(approved, r.graph.Deployment(approved))), nil
}
