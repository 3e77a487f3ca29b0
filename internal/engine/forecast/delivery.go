package forecast

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// unorderedDeliveries warns of each Unit that changes together with a dependency, although another controller deploys it and so does not
// wait. A dependency that the Unit also reads from does delay the publication.
func (s *summary) unorderedDeliveries(run report.Run) (warnings []report.Problem) {
	changing := report.Matching(run, func(u report.UnitResult) bool {
		mayChange := u.Changes.Any() || u.Approximate() || u.Unplanned()
		return mayChange && !u.Teardown()
	})
	for _, r := range report.OwnChanges(run).Units {
		u := s.known.next.Unit(r.Unit)
		if u == nil || !u.DeliveredExternally() {
			continue
		}
		before := s.known.current(r.Unit)
		keepsManifests := before != nil && before.PayloadDigest() == u.PayloadDigest()
		if keepsManifests && !slices.Contains(changing, r.Unit) {
			continue
		}
		dependencies := slices.Concat(resource.DependencyNames(u.Spec), s.known.next.Roots.TemplateDependencies(u))
		ignored := slices.DeleteFunc(slices.Clone(changing), func(name string) bool {
			return !slices.Contains(dependencies, name) || slices.Contains(u.ResolvedInputs().Producers(), name)
		})
		if len(ignored) == 0 {
			continue
		}
		warning := report.Explain("`dependsOn` does not delay these manifests: another controller deploys them without waiting for %s", report.AllNames(ignored)).
			Advising("to run a migration first, use a PreSync hook of Argo CD, or Flux's own `dependsOn`").UnitProblem(report.Warning, r.Unit)
		s.report.Emit(warning)
		warnings = append(warnings, warning)
	}
	return warnings
}
