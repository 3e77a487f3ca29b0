package rollback

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// preview describes a draft for the approver of its job: the services, their releases, and the files and fields that return.
func (s *steps) preview(ctx context.Context, view *environment.View, d draft) *report.RollbackPreview {
	p := &report.RollbackPreview{Target: d.restoration.states.target.Revision(), Reason: s.request.Reason,
		Publishes: len(d.change.Edits) > 0}
	action := report.EffectDeploy
	if view.Gated() {
		action = report.EffectPropose
	}
	namer, services := s.op.Timeline.NewNamer(view.Scope), selection.OfState(d.after.State)
	for _, name := range d.change.Units {
		u := report.RestoredUnit{Effect: report.Effect{Unit: name, Action: action, Reason: reasonOf(d.changes[name])},
			Service: services.ServiceOf(name).Name}
		if now := view.State.Unit(name); now != nil {
			u.From = namer.Name(ctx, history.VersionOf(now.Unit))
		}
		if then := d.after.State.Unit(name); then != nil {
			u.Release = namer.Name(ctx, history.VersionOf(then.Unit))
			if source := then.Source(); source != nil {
				u.SourceDir = source.Path
			}
		}
		if u.From != u.Release && u.From.String() == u.Release.String() { // one version with other files
			u.From, u.Release = u.From.Commit(), u.Release.Commit()
		}
		if action == report.EffectDeploy && s.op.Runner.SkipsRollback(d.after, name) {
			u.Effect = u.Skipped()
		}
		p.Units = append(p.Units, u)
	}
	if s.request.ForStage {
		p.Releases = s.releaseSteps(ctx, namer, view, d)
	}
	return p
}

// releaseSteps names the releases of all Units that a draft covers. If it repeats a rollback, they are those of that rollback.
func (s *steps) releaseSteps(ctx context.Context, namer *releasenotes.Namer, view *environment.View, d draft) (steps []report.ReleaseStep) {
	before := view
	if s.repeats != nil {
		if then, err := view.WithDesired(s.repeats.Before); err == nil { // Walk has read that state
			before = then
		}
	}
	for _, name := range d.restoration.units {
		from, to := before.State.Unit(name), d.after.State.Unit(name)
		if from == nil || to == nil {
			continue
		}
		step := report.ReleaseStep{Unit: name, From: namer.Name(ctx, history.VersionOf(from.Unit)),
			To:       namer.Name(ctx, history.VersionOf(to.Unit)),
			Released: s.releaseTime(ctx, before, name), Begun: s.repeats != nil}
		// Each environment that builds an image has its own digest. The step of the image's Unit stands for it.
		if slices.ContainsFunc(selection.Desired(d.after.State, name).Artifacts, d.restoration.units.has) {
			step.From, step.To = step.From.Commit(), step.To.Commit()
		}
		steps = append(steps, step)
	}
	return steps
}

// releaseTime returns the time of a Unit's files, or of the state that it was promoted from if that is later.
func (s *steps) releaseTime(ctx context.Context, view *environment.View, name string) (latest time.Time) {
	from, _ := view.Origins().Of(name) // an invalid record has no commits
	for _, revision := range []string{from.Files, from.Promotion.DesiredRevision} {
		if revision == "" {
			continue
		}
		if commit, err := s.op.Environments.Store.SourceSnapshot(ctx, revision); err == nil && commit.Time().After(latest) {
			latest = commit.Time()
		}
	}
	return latest
}

// effectIDs identifies the changes of a draft. An Artifact counts as a setting, because a new image may be the fix that the rollback would
// remove. So may the version that a Unit still waits for. Such a Unit also has the ID of its desired version, which is all that remains
// once the rollback has placed its hold.
func (op *Operation) effectIDs(ctx context.Context, view, after *environment.View, changed []string) (ids []operation.EffectID) {
	waiting := op.Apply.Waiting(ctx, view)
	for _, name := range changed {
		then, _ := history.Next(after, nil, name)
		var restored references.Record
		if u := after.State.Unit(name); u != nil {
			restored = after.Origins().References(ctx, u)
		}
		from := func(now history.Version, read references.Record) operation.EffectID {
			isNoOutput := func(ref *expression.Reference) bool { return ref.Kind != expression.FromReceipt }
			outputs := slices.DeleteFunc(slices.Concat(read, restored), isNoOutput)
			return operation.ChangeID(name, now, then, outputs)
		}
		ids = append(ids, from(history.Next(view, nil, name)))
		if next, read := history.Next(view, waiting, name); waiting != nil && !next.Waits() {
			ids = append(ids, from(next, read))
		}
	}
	return ids
}

// reasonOf names the files and the fields that a rollback changes in a Unit, as its author knows them.
func reasonOf(changes []report.UnitChange) reason.List {
	const named = 3
	var edited []string
	var others reason.List
	for _, c := range changes {
		isField := strings.HasPrefix(c.Subject, "/")
		addsVersion := c.To != "" && c.Releases == "" // the names of the releases lack it
		switch {
		case c.Subject == report.SourceSubject:
			edited = append(edited, c.Files...)
		case isField && !addsVersion:
			edited = append(edited, phrase.Field(c.Subject))
		case isField:
			c.Subject = phrase.Field(c.Subject)
			fallthrough
		default:
			others = others.And(reason.Text(c.Description()))
		}
	}
	if len(edited) == 0 {
		return others
	}
	return reason.Edited.NamingSome(edited, named).And(others)
}
