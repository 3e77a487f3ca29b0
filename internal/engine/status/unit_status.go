package status

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// A Query selects the content of a Result.
type Query struct {
	// Units and Stacks limit the report. If both are nil, it covers all Units.
	Units, Stacks []string
	Verbose       bool
	// Earlier is set if the view is not the present state of the environment. It is then not compared with the pushed documents.
	Earlier bool
}

// A Result is the outcome of gitopsctr status for one environment.
type Result struct {
	// Results are the desired Units, and those that the worktree adds. They decide the exit code.
	Results []report.UnitResult
	// Table has a row for each of the Results, and for each Unit that exists only in the pushed documents.
	Table report.EnvironmentStatus
	// Notes describe the leases and holds that the Table does not show.
	Notes []report.Note
}

// Status returns the state of the selected Units.
func (r *Reader) Status(ctx context.Context, view *environment.View, q Query) (Result, error) {
	if err := view.State.CheckGraph(); err != nil {
		return Result{}, err
	}
	files, err := undeclared.UnitFiles(r.Environments, view.Scope)
	if err != nil {
		return Result{}, err
	}
	names := r.unitNames(view, files)
	members, err := environment.UnitsOfStacks(view.Environment, q.Stacks, names)
	if err != nil {
		return Result{}, err
	}
	q.Units = slices.Concat(q.Units, members)
	for _, name := range q.Units {
		if !slices.Contains(names, name) {
			return Result{}, &inspect.NotFoundError{Family: observed.UnitFamily, Name: name, Where: "environment " + view.Environment, Known: names}
		}
	}
	results, err := r.explainedResults(ctx, view, names, files, q)
	if err != nil {
		return Result{}, err
	}
	var o outlook
	if !q.Earlier {
		o = r.readOutlook(ctx, view)
	}
	b, err := r.newBoard(ctx, view, o, q.Units...)
	if err != nil {
		return Result{}, err
	}
	b.verbose = q.Verbose
	explanations := map[string][]report.Note{}
	for _, name := range b.pushedUnits() {
		explanations[name] = nil
	}
	for i, result := range results {
		explanations[result.Unit] = shownDetails(result, q.Verbose)
		results[i].Details = append(results[i].Details, result.LastFailure.Notes()...)
	}
	for _, name := range slices.SortedFunc(maps.Keys(explanations), report.ByStack) {
		b.add(ctx, name, explanations[name])
	}
	return Result{Results: results, Table: b.status, Notes: b.remainingNotes()}, ctx.Err()
}

// explainedResults returns a result for each selected Unit, with the explanation of its state. names lists all Units of
// the environment, and files is the result of UnitFiles.
func (r *Reader) explainedResults(ctx context.Context, view *environment.View, names []string, files map[string]string,
	q Query) (selected []report.UnitResult, err error) {
	results, err := unitresult.Of(view.State, names)
	if err != nil {
		return nil, err
	}
	undeclared.MarkUnauthored(results, view.State, view.Environment, undeclared.Authored(ctx, r.Environments, view, files))
	statuses, err := view.State.Statuses(names)
	if err != nil {
		return nil, err
	}
	explainer := r.newExplainer(view, q.Verbose)
	byName := map[string]report.UnitResult{}
	for _, result := range results {
		byName[result.Unit] = result
	}
	for _, status := range statuses {
		if len(q.Units) > 0 && !slices.Contains(q.Units, status.Unit) {
			continue
		}
		result := byName[status.Unit]
		result.Position.File = files[status.Unit]
		if result.Details, err = explainer.explain(ctx, status); err != nil {
			return nil, err
		}
		selected = append(selected, result)
	}
	return selected, nil
}

// shownDetails returns the explanation of a Unit for the table. Its routine lines, such as the compared commits, are shown only on request.
func shownDetails(result report.UnitResult, verbose bool) []report.Note {
	if verbose {
		return result.Details
	}
	return slices.DeleteFunc(slices.Clone(result.Details), func(note report.Note) bool { return note.Routine })
}

// readOutlook returns the outlook of one environment, for which it reads the source of the next promotion.
func (r *Reader) readOutlook(ctx context.Context, view *environment.View) outlook {
	var source *environment.View
	name := view.PromotionSource()
	var unreadable error
	if name != "" {
		views, failures := r.Environments.ReadAll(ctx, []string{name})
		source = views[name]
		unreadable = failures[name]
	}
	o := r.outlookOf(ctx, view, source)
	if unreadable != nil {
		o.promotion = &report.PendingPromotion{Source: name, Unclean: []string{}, Changes: []report.UnitChange{}, Error: r.Redact(unreadable.Error())}
	}
	return o
}

// of returns a copy with only the changes of some Units. Without Units it has all changes.
func (o outlook) of(units []string) outlook {
	unselected := func(change report.UnitChange) bool {
		concerns := func(unit string) bool { return unit == change.Unit || resource.StackOf(unit) == change.Unit }
		selected := len(units) == 0 || slices.ContainsFunc(units, concerns)
		return !selected
	}
	if o.undeployed != nil {
		o.undeployed = new(*o.undeployed)
		o.undeployed.Changes = slices.DeleteFunc(slices.Clone(o.undeployed.Changes), unselected)
	}
	if o.promotion != nil {
		o.promotion = new(*o.promotion)
		o.promotion.Changes = slices.DeleteFunc(slices.Clone(o.promotion.Changes), unselected)
		o.promotion.Held = slices.DeleteFunc(slices.Clone(o.promotion.Held), unselected)
	}
	return o
}

// unitNames returns the sorted names of all Units that status shows: those in the desired state, those that wait to get there, and
// those that only the worktree has. files is the result of UnitFiles.
func (r *Reader) unitNames(view *environment.View, files map[string]string) []string {
	waitingMembers := slices.DeleteFunc(view.State.Blocks.Units(), func(name string) bool { return resource.StackOf(name) == "" })
	names := slices.Concat(view.State.Names(), slices.Collect(maps.Keys(files)), waitingMembers, r.unitsOfNewStacks(view))
	slices.Sort(names)
	return slices.Compact(names)
}

// stackFiles returns the documents of the environment's Stacks in the worktree, by name. validate reports an unreadable directory.
func (r *Reader) stackFiles(view *environment.View) map[string]string {
	files, _ := authored.ByName(r.Environments.Work, authored.StacksOf(view.Project.EnvironmentsPath, view.Environment))
	return files
}

// unitsOfNewStacks returns the Units of the worktree's Stacks that are not applied yet. A Stack that the worktree cannot expand,
// such as one with a template from another repository, is listed under its own name.
func (r *Reader) unitsOfNewStacks(view *environment.View) (names []string) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return nil // the check of the graph reports it
	}
	added := r.stackFiles(view)
	maps.DeleteFunc(added, func(name, _ string) bool { return roots.Stack(name) != nil })
	if len(added) == 0 {
		return nil
	}
	documents := environment.AuthoredReader{Tree: r.Environments.Work, Project: view.Project}.Read(view.Configuration)
	unlisted := maps.Clone(added)
	for _, u := range documents.Units {
		if u.Stack != nil && added[u.Stack.Name] != "" && documents.Unexpanded[u.Stack.Name] == nil {
			names = append(names, u.QualifiedName())
			delete(unlisted, u.Stack.Name)
		}
	}
	return slices.AppendSeq(names, maps.Keys(unlisted))
}
