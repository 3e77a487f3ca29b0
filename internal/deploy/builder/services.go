package builder

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// knownUnits returns the Units that are desired, waiting or declared, sorted.
func (b *Builder) knownUnits(view *environment.View) []string {
	names := slices.AppendSeq(slices.Concat(view.State.Names(), view.State.Blocks.Units()), maps.Keys(b.Documents.Given))
	slices.Sort(names)
	return slices.Compact(names)
}

// servicesOf returns the services of some Units, each once and without a cause.
func (b *Builder) servicesOf(view *environment.View, units []string) (services []report.LeftOut) {
	if len(units) == 0 {
		return nil
	}
	for _, service := range b.graph(view).Services(units) {
		services = append(services, report.LeftOut{Service: service.Name, Units: slices.Clone(service.Units)})
	}
	return services
}

// graph returns the known Units with the edges of both their desired and their authored documents.
func (b *Builder) graph(view *environment.View) *selection.Graph {
	units := selection.Map{}
	for _, name := range b.knownUnits(view) {
		units[name] = selection.Desired(view.State, name).Merge(b.Documents.Edges[name])
	}
	return selection.New(units)
}
