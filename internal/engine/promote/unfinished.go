package promote

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A setting changes the version that was last promoted, so it also deploys that version if the Unit does not run it yet. After a failure
// the setting may be the fix, and the plan names the release that it completes. After a cancellation the service is left out.

// cancelledServices returns the services in which a setting would finish a cancelled promotion. If there are any, untouched are the Units
// that the setting only records.
func (c chooser) cancelledServices(ctx context.Context, p *promotion) (cancelled selection.Exclusions, untouched []string, _ error) {
	if c.order.kind() != setting {
		return nil, nil, nil
	}
	unfinished, err := c.op.Apply.Unfinished(ctx, c.view)
	if err != nil || len(unfinished) == 0 {
		return nil, nil, err
	}
	released, err := p.releasedUnits(ctx, c.view, c.view)
	if err != nil {
		return nil, nil, err
	}
	for _, service := range p.content.release.Services {
		isOther := func(u history.UnfinishedUnit) bool {
			return slices.Contains(service.Units, u.Unit) && !p.continues(u) && !isSettingOf(u.Promotion, service.Service)
		}
		isReleased := slices.ContainsFunc(service.Units, func(name string) bool { return slices.Contains(released, name) })
		if isReleased && slices.ContainsFunc(unfinished, isOther) && !hasFailed(c.view.State, unfinished, service.Service) {
			cancelled = append(cancelled, c.cancelledObstacle(service.Service).Exclude(service.Service)...)
		}
	}
	if len(cancelled) == 0 {
		return nil, nil, nil
	}
	working, err := p.withWork(ctx, c.view, released, unfinished)
	working = p.content.release.Graph.WholeServices(working)
	return cancelled, slices.DeleteFunc(p.content.release.Names(), func(name string) bool { return slices.Contains(working, name) }), err
}

// withWork returns those of some released Units that the promotion changes or finishes. If that is not known, it returns all of them.
func (p *promotion) withWork(ctx context.Context, view *environment.View, units []string, unfinished []history.UnfinishedUnit) ([]string, error) {
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, err
	}
	trial, err := in.buildTrial(ctx)
	if err != nil {
		return units, ctx.Err() // the promotion's own build reports it
	}
	return slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		return !in.changes(ctx, trial, name) && !slices.ContainsFunc(unfinished, func(u history.UnfinishedUnit) bool { return u.Unit == name })
	}), nil
}

// cancelledObstacle words the cancelled promotion of a service, with its remedies.
func (c chooser) cancelledObstacle(service selection.Service) selection.Obstacle {
	release := remedy.Remedy{Operation: remedy.Promote, Environment: c.view.Environment, Source: c.envs.source.Environment, Converges: true,
		Intent: remedy.ReleaseWithSetting}
	because := report.Explain("the setting would also deploy its unfinished promotion").
		Advising("to deploy only the setting, first finish that promotion or roll it back").
		Offering(selection.NamedServices(c.view.State).Selecting(release, service.Units))
	return selection.Obstacle{Cause: selection.Unfinished, Because: because}
}

// isSettingOf reports whether a promotion is a setting that has changed a service. Unlike promotion.continues, it needs no stored plan.
func isSettingOf(p history.Promotion, service selection.Service) bool {
	record, _ := origin.RecordsAt(p.Commit).Promoted() // an invalid record counts as none
	isMember := func(name string) bool { return slices.Contains(service.Units, name) }
	return record != nil && record.Selection.Setting && slices.ContainsFunc(observed.ChangedUnits(p.Parent, p.Commit), isMember)
}

// hasFailed reports whether the deployment of a service has failed or is blocked, in one of its Units or in a producer.
func hasFailed(state *observed.State, unfinished []history.UnfinishedUnit, service selection.Service) bool {
	return slices.ContainsFunc(selection.OfState(state).Converge(service.Units, selection.AllProducers).Units, func(name string) bool {
		failure := history.RunFailureOf(state, name)
		failedWithEarlierValues := slices.ContainsFunc(unfinished, func(u history.UnfinishedUnit) bool { return u.Unit == name && u.Failed })
		return failure == history.Failed || failure == history.Blocked || failedWithEarlierValues
	})
}

// findCompleted returns a note for each Unit to which a setting also deploys an earlier promotion.
func (p *promotion) findCompleted(ctx context.Context, view *environment.View) (notes []report.Note, _ error) {
	if p.order.kind() != setting {
		return nil, nil
	}
	released, err := p.releasedUnits(ctx, view, view)
	if err != nil {
		return nil, err
	}
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, gitstate.UnlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	for _, name := range selection.OfState(view.State).WholeServices(released) {
		if in.units[name] == nil {
			continue
		}
		content, err := in.undeployed(ctx, name)
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return nil, err
		}
		if len(content) > 0 {
			notes = append(notes, report.Notef("BRINGS", "%s: from an earlier promotion, %s", name, strings.Join(content, "; ")))
		}
	}
	return notes, nil
}

// undeployed describes the commits and the values that a released Unit was promoted with, and has not run.
func (in *incoming) undeployed(ctx context.Context, name string) (content []string, _ error) {
	desired := in.view.State.Unit(name)
	if desired == nil || !desired.Reconciles() || deployedBlob(in.view, name) == desired.Blob {
		return nil, nil
	}
	then, err := in.stateOfLastRun(ctx, name)
	if err != nil {
		return nil, err
	}
	ran, err := in.tracer.FilesRunBy(ctx, then, name)
	if err != nil {
		return nil, err
	}
	has, err := in.tracer.FilesRunBy(ctx, in.ours, name)
	if err != nil {
		return nil, err
	}
	for _, f := range has {
		commits, err := in.commitsSince(ctx, f, sourceenv.VersionOf(f.Inputs, ran))
		if err != nil {
			return nil, err
		}
		if commits != "" {
			content = append(content, commits)
		}
	}
	if running := then.State.Unit(name); running != nil {
		content = append(content, in.promotedChanges(running.Unit, desired.Unit, name)...)
	}
	return content, nil
}

// stateOfLastRun returns the target at the commit that a Unit last deployed. The state is empty if the Unit has never run.
func (in *incoming) stateOfLastRun(ctx context.Context, name string) (*sourceenv.EnvironmentState, error) {
	receipt, err := in.view.State.LastReceipt(name)
	commit := gitstate.EmptySnapshot()
	if err == nil && receipt != nil {
		commit, err = in.op.Environments.Store.SourceSnapshot(ctx, receipt.DesiredRevision)
	}
	if err != nil {
		return nil, err
	}
	return in.tracer.At(in.view.Environment, commit)
}

// commitsSince lists the commits that some files have gained since a revision, or returns "". Without a revision it names their last change.
func (in *incoming) commitsSince(ctx context.Context, f sourceenv.Files, revision string) (string, error) {
	if revision == "" {
		return "the files of commit " + in.files.LastChange(ctx, f.Inputs).String(), nil
	}
	changed, err := in.files.Changed(ctx, f.Inputs, revision, f.Revision())
	if err != nil || len(changed) == 0 {
		return "", err
	}
	return in.op.Sources.Commits(ctx, f.Revision(), changed, revision)
}

// promotedChanges words each promoted value that differs between two documents of a released Unit.
func (in *incoming) promotedChanges(before, after *resource.Unit, name string) (changes []string) {
	from, to := resource.SpecSettings(before.Spec), resource.SpecSettings(after.Spec)
	others := slices.DeleteFunc(difference.Leaves(from, to), func(field string) bool { return in.isPromoted(name, field) })
	for _, change := range difference.Values(from, to, others...) {
		changes = append(changes, reason.List{change}.String())
	}
	return changes
}
