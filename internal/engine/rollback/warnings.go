package rollback

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A warner logs the risks of a rollback before the user is asked. A rollback is built again if another run pushes first, so the warner
// remembers its lines and logs each once.
type warner struct {
	report operation.Reporter
	logged map[string]bool
}

// problems logs findings.
func (w warner) problems(problems []report.Problem) {
	for _, p := range problems {
		w.emit(p)
	}
}

// pinnedInputs logs the restored values that their producers no longer have, and adds them to the results.
func (w warner) pinnedInputs(restored *environment.View, results []report.UnitResult) {
	once := w.report
	once.Emit = w.emit
	once.PinnedInputs(restored, results)
}

func (w warner) emit(event report.Event) {
	if key := fmt.Sprint(event); !w.logged[key] {
		w.logged[key] = true
		w.report.Emit(event)
	}
}

// announce logs the producers that a rollback adds to the changed Units, and the outdated values of all Units that it restores.
func (w warner) announce(r *Restoration, restored *environment.View, changed []string) {
	for _, added := range r.producers {
		if slices.Contains(changed, added.Unit) {
			w.emit(report.Notef("INCLUDES", "%s is rolled back too, because %s", added.Unit, added.Why()))
		}
	}
	for _, name := range r.units {
		w.pinnedInputs(restored, []report.UnitResult{{Unit: name}})
	}
}

// bypassWarnings returns a warning for each restored Unit that does not wait for an unfinished producer.
func (r *Restoration) bypassWarnings(restored *observed.State) (warnings []report.Problem) {
	for _, name := range r.units {
		producers := slices.Concat(selection.Desired(restored, name).Producers, restored.Unit(name).ExternalProducers())
		producers = slices.DeleteFunc(producers, func(producer string) bool {
			return r.units.has(producer) || !operation.IsUnfinished(restored, producer)
		})
		if len(producers) > 0 {
			e := report.Explain("this Unit does not wait for %s, whose last change is not deployed", report.AllNames(producers))
			warnings = append(warnings, e.Advising("check that the restored values still work").UnitProblem(report.Warning, name))
		}
	}
	return warnings
}

// consumerWarnings warns if the rollback restores other services, because they are undeclared consumers of the requested ones.
func (r *Restoration) consumerWarnings() []report.Problem {
	if !r.partial() {
		return nil
	}
	consumers := selection.OfState(r.states.current).UndeclaredConsumers(r.requested)
	consumers = slices.DeleteFunc(consumers, func(name string) bool { return !r.units.has(name) })
	if len(consumers) == 0 {
		return nil
	}
	e := report.Explain("the rollback also restores the Units that depend on the selected ones: %s", report.Names(consumers))
	return []report.Problem{e.Problem(report.Warning)}
}

// omissionNotices returns a notice for each Unit that the rollback leaves out, and then a warning for each skipped producer.
func (r *Restoration) omissionNotices() (notices []report.Problem) {
	target := report.Abbreviate(r.states.target.Revision())
	for _, name := range slices.Sorted(maps.Keys(r.leftOut)) {
		var e *report.Explanation
		switch r.leftOut[name] {
		case newer:
			e = report.Explain("this Unit did not exist at `%s`, and stays as it is", target).
				Advising("if it needs the release that is rolled back, remove it")
		case undeployed:
			e = report.Explain("this Unit was never deployed as `%s` has it, and stays as it is", target).
				Advising("if it needs the release that is rolled back, roll it back to another revision")
		case stackDeleted:
			e = report.Explain("this Unit does not return, because its service has been deleted since `%s`", target).
				Advising("to bring it back, restore its document and deploy it")
		case needsDeleted:
			e = report.Explain("this Unit stays as it is, because at `%s` it depended on a service that has been deleted", target).
				Advising("roll it back to a later revision")
		}
		notices = append(notices, e.UnitProblem(report.Notice, name))
	}
	for _, p := range r.skipped {
		e := report.Explain("this Unit is not rolled back with the Units that use its build").Quoting(p.obstacle).
			Advising("keep the hold until you release the fix").Hinting("%s lifts it with that release", report.Option("lift-hold"))
		notices = append(notices, e.UnitProblem(report.Warning, p.unit))
	}
	return notices
}
