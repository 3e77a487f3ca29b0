package adopt

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// DependencyGaps returns the gaps of the Units of one environment.
func DependencyGaps(of validation.Coverage, environment string) (gaps []validation.DependencyGap) {
	c := coverage(of)
	finder, byDir := newRootFinder(c.Tree, nil, c.Project.Unmanaged), c.unitsByDir()
	for u, configuration := range c.terragruntUnits(finder, []string{environment}) {
		gaps = append(gaps, c.dependencyGaps(u, configuration, finder, byDir)...)
	}
	return gaps
}

// dependencyGaps returns the gaps of one Unit. It must run after each dependency, and again after those whose outputs it reads.
func (c coverage) dependencyGaps(u validation.CoveredUnit, configuration *tgconfig.Unit, finder *rootFinder,
	byDir map[string][]validation.CoveredUnit) (gaps []validation.DependencyGap) {
	for _, dependency := range configuration.Dependencies {
		candidates := byDir[dependency]
		unmanaged := !finder.included(dependency) && len(candidates) == 0
		if unmanaged || namesAny(u.Followed, candidates) {
			continue
		}
		if slices.Contains(configuration.OrderOnly, dependency) && namesAny(c.runBefore(u), candidates) {
			continue
		}
		ordered := namesAny(u.Producers, candidates)
		message := fmt.Sprintf("the Unit lacks its Terragrunt dependency %s, so it may run too early and does not follow its outputs", dependency)
		if ordered {
			message = fmt.Sprintf("dependsOn does not run the Unit again when the outputs of its Terragrunt dependency %s change", dependency)
		}
		var producers []string
		for _, candidate := range candidates {
			producers = append(producers, candidate.Name)
		}
		gaps = append(gaps, validation.DependencyGap{Unit: u.Name, Dependency: dependency, Producers: producers,
			Unlinked: !ordered && len(candidates) > 0 && !configuration.Assumed,
			Problem:  u.Warning(message, dependencyRemedy(u, dependency, candidates))})
	}
	return gaps
}

// runBefore returns the direct and indirect producers of a Unit.
func (c coverage) runBefore(u validation.CoveredUnit) []string {
	producers := map[string][]string{}
	for _, other := range c.Units {
		producers[other.ExternalName()] = other.Producers
	}
	return graph.Reachable(u.Producers, func(name string) []string { return producers[name] })
}

// namesAny reports whether one of the Units has one of the external names.
func namesAny(names []string, units []validation.CoveredUnit) bool {
	return slices.ContainsFunc(units, func(u validation.CoveredUnit) bool { return slices.Contains(names, u.ExternalName()) })
}
