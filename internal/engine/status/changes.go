package status

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/deployedcommits"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Tracker says where the recent changes of the source branch are live, and what the others wait for. It knows their states at once,
// and makes the dry runs for the next steps only on request. It is not safe for concurrent use.
type Tracker struct {
	*fleet
	answer *deployedcommits.Answer
	// settings has the results of unpromotedSettings, by environment.
	settings map[string][]*report.Explanation
}

// Track reads the state of all environments. It shows no names of releases.
func (r *Reader) Track(ctx context.Context, names []string) (*Tracker, error) {
	return r.sharingFiles(true).readFleet(ctx, names, true).track(ctx)
}

func (f *fleet) track(ctx context.Context) (*Tracker, error) {
	request := deployedcommits.Query{Environments: f.names, Views: f.views}
	for _, name := range f.names {
		if view := f.views[name]; view != nil && request.Head == "" {
			request.Branch, request.Head = f.reader.pushedCommit(ctx, view)
		}
	}
	answer, err := deployedcommits.Read(ctx, f.reader.Environments, f.reader.Comparer(), request)
	return &Tracker{fleet: f, answer: answer, settings: map[string][]*report.Explanation{}}, err
}

// Changes returns the states, without the next steps and the times since which changes are live.
func (t *Tracker) Changes() report.Changes {
	changes := t.answer.Changes
	changes.Commits = slices.Clone(changes.Commits)
	for i, c := range changes.Commits {
		changes.Commits[i] = c.Masked(t.reader.Redact)
	}
	return changes
}

// Explain returns one of the Changes with its next steps, and with the times since which it is live.
func (t *Tracker) Explain(ctx context.Context, c report.Change) report.Change {
	c = t.withNextSteps(ctx, c)
	for i, p := range c.Places {
		if p.State.Runs() {
			c.Places[i].Time = t.answer.LiveSince(ctx, c.Commit, p)
		}
	}
	return c
}

// Moved reports whether one of the branches that the states were read from has another head now.
func (t *Tracker) Moved(ctx context.Context) (bool, error) {
	read := map[string]string{t.answer.Branch: t.answer.Revision}
	for _, v := range t.views {
		read[v.Refs.Desired], read[v.Refs.Observed], read[holds.Ref(v.Refs.Desired)] = v.Desired.Revision(), v.Observed.Revision(), v.HoldRevision
	}
	heads, err := t.reader.Environments.Store.Remote.Heads(ctx, "")
	if err != nil {
		return false, err
	}
	maps.DeleteFunc(read, func(ref, revision string) bool { return heads[ref] == revision })
	return len(read) > 0, nil
}

// withNextSteps adds the next step to each place that waits or has failed. The places of a source precede those of its targets.
func (t *Tracker) withNextSteps(ctx context.Context, c report.Change) report.Change {
	c.Places = slices.Clone(c.Places)
	for i, p := range c.Places {
		switch p.State {
		case report.ChangeFailed:
			c.Places[i] = t.withAdviceOf(ctx, p, p.Units[:1])
		case report.ChangeWaiting:
			c.Places[i] = t.withNextStep(ctx, c, p)
		}
	}
	return c.Masked(t.reader.Redact)
}

// withNextStep explains one waiting place of a change.
func (t *Tracker) withNextStep(ctx context.Context, c report.Change, p report.Place) report.Place {
	view := t.views[p.Environment]
	if p.Lacks == report.RemovedUnit {
		// The change proves the removal, which no promotion brings. A Unit that was renamed gets no mark.
		results := []report.UnitResult{{Unit: p.Units[0]}}
		if files, err := undeclared.UnitFiles(t.reader.Environments, view.Scope); err == nil {
			undeclared.MarkUnauthored(results, view.State, view.Environment, undeclared.Authored(ctx, t.reader.Environments, view, files))
		}
		if deletion := results[0].DeleteWith; deletion != nil {
			return p.Advising(deletion)
		}
	}
	if p.Released || !view.IsPromoted() {
		return t.withAdviceOf(ctx, p, p.Units)
	}
	source := view.PromotionSource()
	inSource := c.At(p.Service, source).State
	if inSource.Pending() {
		p.WaitsFor = source
		return p
	}
	if isSetting := inSource == ""; isSetting {
		concerns := func(e *report.Explanation) bool {
			return slices.ContainsFunc(e.About, func(unit string) bool { return slices.Contains(p.Units, unit) })
		}
		if advice := lists.Find(t.unpromotedSettings(ctx, p.Environment), concerns); advice != nil {
			return withSettingsAdvice(p, *advice)
		}
	}
	return t.withAdviceOf(ctx, p, p.Units)
}

func withSettingsAdvice(p report.Place, advice *report.Explanation) report.Place {
	promotes := func(r remedy.Remedy) bool { return r.Settings }
	if promotion := lists.Find(advice.Remedies, promotes); promotion != nil {
		return p.Advising(promotion)
	}
	p.Reason = advice.Fact.String()
	return p
}

// unpromotedSettings returns the findings of a dry run of promote --settings.
func (t *Tracker) unpromotedSettings(ctx context.Context, environment string) []*report.Explanation {
	advice, known := t.settings[environment]
	if !known {
		advice = t.reader.Promote.UnpromotedSettings(ctx, t.views[environment], t.answer.Revision)
		t.settings[environment] = advice
	}
	return advice
}

// withAdviceOf gives a place the most urgent advice that status has for some of its Units.
func (t *Tracker) withAdviceOf(ctx context.Context, p report.Place, units []string) report.Place {
	column := t.column(ctx, p.Environment)
	e := column.status
	isOther := func(u report.UnitOverview) bool { return !slices.Contains(units, u.Unit) && u.Unit != p.Service } // a new Stack has one row
	e.Units, e.Advice = slices.DeleteFunc(slices.Clone(e.Units), isOther), report.Advice{}
	leftOut := lists.Find(column.leftOut, func(s selection.Exclusion) bool { return selection.Exclusions{s}.Has(units[0]) })
	next := phrase.Next(e)
	switch {
	case leftOut != nil && leftOut.Because != nil && !p.Released:
		p.Reason = leftOut.Because.Fact.String()
		return p.Advising(leftOut.Remedy)
	case next.Remedy != nil && next.Remedy.Operation == remedy.ShowStatus:
		p.WaitsFor = next.Remedy.Environment
	case next.Remedy != nil && next.Remedy.Operation == remedy.Promote:
		return p.Advising(t.promotionOf(e, column.graph, *next.Remedy, units))
	case next.Remedy != nil && !next.Remedy.HasPlaceholder():
		return p.Advising(next.Remedy)
	case next.Remark != "":
		p.Reason = next.Remark
		return p.Advising(next.Remedy)
	case e.Error != "", e.Undeployed != nil && e.Undeployed.Error != "":
		p.Reason = "its documents cannot be compared"
	case e.Promotion != nil && e.Promotion.Error != "":
		p.Reason = "the next promotion would be refused"
	case p.Lacks == report.EditedFields && !p.Released && e.Undeployed != nil: // the desired document does not show the edit
		p.State = report.ChangeLive
	}
	return p
}

// promotionOf limits an advised promotion to the service of some Units, if the policy allows that.
func (t *Tracker) promotionOf(e report.EnvironmentStatus, graph *selection.Graph, r remedy.Remedy, units []string) *remedy.Remedy {
	view := t.views[e.Name]
	if len(view.Rules.AllowedSources()) == 1 {
		r.Source = ""
	}
	if !e.Promotion.Selects {
		return &r
	}
	return new(e.Services.Selecting(r, graph.WholeServices(units)))
}

// all returns the Changes with their next steps.
func (t *Tracker) all(ctx context.Context) *report.Changes {
	changes := t.Changes()
	for i, c := range changes.Commits {
		changes.Commits[i] = t.withNextSteps(ctx, c)
	}
	return &changes
}

// withSettings returns the column of an environment with the waiting settings that all has found, and that the next promotion omits
// because they follow a change which its source lacks.
func (t *Tracker) withSettings(e report.EnvironmentStatus) report.EnvironmentStatus {
	for _, advice := range t.settings[e.Name] {
		isOmitted := false
		e.Units = slices.Clone(e.Units)
		for i, u := range e.Units {
			if slices.Contains(advice.About, u.Unit) && !u.Has(report.FlagBehind, report.FlagUndeployed) {
				e.Units[i].Flags, isOmitted = append(slices.Clip(u.Flags), report.FlagUndeployed), true
			}
		}
		if note := advice.Note("NOTE"); isOmitted && e.Promotion != nil {
			e.Promotion = new(*e.Promotion)
			e.Promotion.Warnings = append(slices.Clip(e.Promotion.Warnings), t.reader.Redact(note.Word+" "+note.Text))
		}
	}
	return e
}

// withCells returns the changes with the table of services, and with the pending work that none of them explains.
func (t *Tracker) withCells(ctx context.Context, changes report.Changes) *report.Changes {
	type place struct{ service, environment string }
	pending := map[place]bool{}
	for _, c := range changes.Commits {
		for _, p := range c.Places {
			key := place{p.Service, p.Environment}
			pending[key] = pending[key] || p.State.Pending()
		}
	}
	for _, name := range t.names {
		column := t.column(ctx, name)
		rows := map[string][]report.UnitOverview{}
		for _, u := range column.status.Units {
			service := column.graph.ServiceOf(u.Unit).Name
			rows[service] = append(rows[service], u)
		}
		for _, service := range slices.Sorted(maps.Keys(rows)) {
			var units, unsettled []string
			for _, u := range rows[service] {
				units = append(units, u.Unit)
				if u.Advice.Step != 0 && !u.NeedsOperator() {
					unsettled = append(unsettled, u.Unit)
				}
			}
			lacksChange := pending[place{service, name}]
			cell := cellOf(rows[service], lacksChange)
			cell.Service, cell.Environment, cell.Runs = service, name, t.answer.Runs(ctx, name, service, units)
			changes.Cells = append(changes.Cells, cell)
			if waits := cell.Flag != report.FlagHeld && !slices.ContainsFunc(rows[service], needsOperator); waits && !lacksChange && len(unsettled) > 0 {
				p := report.Place{Service: service, Environment: name, State: report.ChangeWaiting, Units: unsettled}
				changes.Other.Places = append(changes.Other.Places, t.withAdviceOf(ctx, p, unsettled))
			}
		}
	}
	changes.Other = changes.Other.Masked(t.reader.Redact)
	return &changes
}

func needsOperator(u report.UnitOverview) bool { return u.NeedsOperator() }

// cellFlags are the flags of a service, most urgent first.
var cellFlags = []report.Flag{report.FlagRunning, report.FlagLocked, report.FlagFailed, report.FlagBlocked, report.FlagUnfinished, report.FlagHeld,
	report.FlagDeleting, report.FlagBehind, report.FlagMaterialized}

// cellOf returns the time and the flag of a service with some rows.
func cellOf(rows []report.UnitOverview, lacksChange bool) (cell report.Cell) {
	flags := map[report.Flag]bool{report.FlagBehind: lacksChange}
	for _, u := range rows {
		for _, flag := range u.Flags {
			flags[flag] = true
		}
		flags[report.FlagBehind] = flags[report.FlagBehind] || u.Has(report.FlagUndeployed, report.FlagPending, report.FlagWaiting)
		if at, err := time.Parse(time.RFC3339, cmp.Or(u.Deployed, &report.Deployment{}).Time); err == nil && at.After(cell.Time) {
			cell.Time = at
		}
	}
	if i := slices.IndexFunc(cellFlags, func(flag report.Flag) bool { return flags[flag] }); i >= 0 {
		cell.Flag = cellFlags[i]
	}
	return cell
}
