package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// UnitErrors maps the name of a Unit to an error in the documents that makes the Unit wait forever. Such errors do not stop a build, so
// other Units still deploy.
type UnitErrors map[string]*document.Error

// Fail replaces the results of the Units in m by those of Judge.
func (m UnitErrors) Fail(results []report.UnitResult, c *desired.Candidate) {
	for i, r := range results {
		results[i], _ = m.Judge(r, c)
	}
}

// Judge returns the result of a Unit in m as failed, unless the Unit has another error or is already deployed as its document declares.
// The result alone does not show that: behind a change gate a Unit can be clean while its new document waits in the candidate c.
func (m UnitErrors) Judge(r report.UnitResult, c *desired.Candidate) (_ report.UnitResult, fails bool) {
	mistake := m[r.Unit]
	if mistake == nil || r.Is(report.Failed) {
		return r, false
	}
	d, _ := c.Decision(r.Unit)
	if pending := r.Is(report.Waiting, report.Planned) || len(d.Waits) > 0; !pending {
		return r, false
	}
	failed := r.WithError(mistake)
	failed.Position = failed.ErrAt
	return failed, true
}

// Cycles returns the dependency cycles among the selected Units. It looks only at the documents: if they reverse a dependency,
// the desired state still has the old direction. It skips frozen Units, which do not follow their documents.
func (e Expansion) Cycles(view *environment.View, selected []string) UnitErrors {
	declared := e.Documents.byName()
	frozen := view.Origins().Frozen()
	templateOrder := e.projection.TemplateDependencies()
	g := &graph.Graph{}
	for _, name := range selected {
		if declared[name] != nil && !slices.Contains(frozen, name) {
			g.Add(name, slices.Concat(e.Documents.Producers[name], templateOrder[name])...)
		}
	}
	mistakes := UnitErrors{}
	for _, cycle := range g.Cycles() {
		for i, producer := range cycle[1:] {
			mistakes[cycle[i]] = validation.CycleError(declared[cycle[i]].Unit, producer, cycle)
		}
	}
	return mistakes
}

// UndefinedProducers returns the selected Units that wait for a producer which neither the desired state nor any document has. The
// candidate must be that of a dry run, in which references with a dryFallback or an import wait for no producer.
func (e Expansion) UndefinedProducers(view *environment.View, c *desired.Candidate, selected []string) UnitErrors {
	if e.Documents.origin == nil || e.Documents.openTree() != nil {
		return nil
	}
	definitions := validation.NewDefinitions(e.deployment())
	isUndefined := func(w *expression.Unavailable) bool {
		if w.Producer == "" || w.Reference.Fallback != nil {
			return false
		}
		return !e.Documents.Given[w.Producer] && !isDesired(view.State, w.Producer) && !definitions.MayDefine(w.Producer)
	}
	mistakes := UnitErrors{}
	for _, name := range selected {
		d, _ := c.Decision(name)
		if i := slices.IndexFunc(d.Waits, isUndefined); i >= 0 && d.Declaration != nil {
			mistakes[name] = definitions.UndefinedError(d.Declaration.Unit, name, d.Waits[i].Producer)
		}
	}
	return mistakes
}

// isDesired reports whether a Unit of any environment is published, or waits to be.
func isDesired(state *observed.State, name string) bool {
	owner, unit := state.Locate(name)
	return owner != nil && (owner.Unit(unit) != nil || owner.Blocks[unit] != "")
}

// byName indexes the authored declarations.
func (docs *Documents) byName() map[string]*desired.Declaration {
	declared := make(map[string]*desired.Declaration, len(docs.Declarations))
	for i := range docs.Declarations {
		if d := &docs.Declarations[i]; d.Unit != nil {
			declared[d.Name()] = d
		}
	}
	return declared
}
