package rollback

import (
	"fmt"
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
func (w warner) announce(b *Builder, restored *environment.View, changed []string) {
	for _, added := range b.producers {
		if slices.Contains(changed, added.Unit) {
			w.emit(report.Notef("INCLUDES", "%s is rolled back too, because %s", added.Unit, added.Why()))
		}
	}
	for _, name := range b.materialized {
		w.pinnedInputs(restored, []report.UnitResult{{Unit: name}})
	}
}

// bypassWarnings returns a warning for each restored Unit that does not wait for an unfinished producer.
func (b *Builder) bypassWarnings(restored *observed.State) (warnings []report.Problem) {
	for _, name := range b.materialized {
		producers := slices.Concat(selection.Desired(restored, name).Producers, restored.Unit(name).ExternalProducers())
		producers = slices.DeleteFunc(producers, func(producer string) bool {
			return b.restores(producer) || !operation.IsUnfinished(restored, producer)
		})
		if len(producers) > 0 {
			e := report.Explain("this Unit does not wait for %s, whose last change is not deployed", report.AllNames(producers))
			warnings = append(warnings, e.Advising("check that the restored values still work").UnitProblem(report.Warning, name))
		}
	}
	return warnings
}

// consumerWarnings warns if the rollback restores other services, because they are undeclared consumers of the requested ones.
func (b *Builder) consumerWarnings(view *environment.View) []report.Problem {
	if !b.request.limited() {
		return nil
	}
	consumers := selection.OfState(view.State).UndeclaredConsumers(b.requested())
	consumers = slices.DeleteFunc(consumers, func(name string) bool { return !b.restores(name) })
	if len(consumers) == 0 {
		return nil
	}
	e := report.Explain("the rollback also restores the Units that depend on the selected ones: %s", report.Names(consumers))
	return []report.Problem{e.Problem(report.Warning)}
}
