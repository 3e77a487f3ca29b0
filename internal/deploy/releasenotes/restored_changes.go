package releasenotes

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// RestoredChanges returns the source files and the fields in which Units of a restored state differ from those of a view, by Unit.
func (r *Describer) RestoredChanges(ctx context.Context, view *environment.View, restored *observed.State, units []string) map[string][]report.UnitChange {
	d := &differ{describer: r, view: view, namer: r.NewNamer(view.Scope)}
	changes := map[string][]report.UnitChange{}
	for _, name := range units {
		current, next := view.State.Unit(name), restored.Unit(name)
		switch {
		case next == nil:
		case current == nil || current.Metadata.Deletion != nil:
			changes[name] = []report.UnitChange{{Unit: name, Subject: "returns after its deletion"}}
		default:
			decision := desired.Decision{Unit: name, Source: next.Source()}
			fields := difference.Fields(resource.SpecSettings(current.Spec), resource.SpecSettings(next.Spec))
			changes[name] = append(d.source(ctx, decision, current), d.between(decision, current.Spec, next.Spec, fields)...)
			d.nameVersions(ctx, changes[name], current.Unit, next.Unit)
		}
	}
	return changes
}
