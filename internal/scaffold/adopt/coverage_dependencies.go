package adopt

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
)

// A DependencyGap is a Terragrunt dependency that the document of a Unit does not follow.
type DependencyGap struct {
	// Unit is the consumer's qualified name. Dir is its directory, and Dependency that of the producer.
	Unit, Dir, Dependency string
	// Unlinked is set if the dependency is certain and has a Unit, which the document does not name at all.
	Unlinked bool
	Problem  *document.Error
}

// DependencyGaps returns the gaps of the Units of one environment.
func (c Coverage) DependencyGaps(environment string) (gaps []DependencyGap) {
	finder, byDir := newRootFinder(c.Tree, nil, c.Project.Unmanaged), c.unitsByDir()
	for u, configuration := range c.terragruntUnits(finder, []string{environment}) {
		gaps = append(gaps, c.dependencyGaps(u, configuration, finder, byDir)...)
	}
	return gaps
}

// dependencyGaps returns the gaps of one Unit. It must run after each dependency, and again after those whose outputs it reads.
func (c Coverage) dependencyGaps(u CoveredUnit, configuration *terragrunt.Unit, finder *rootFinder, byDir map[string][]CoveredUnit) (gaps []DependencyGap) {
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
		gaps = append(gaps, DependencyGap{Unit: u.Name, Dir: configuration.Dir, Dependency: dependency,
			Unlinked: !ordered && len(candidates) > 0 && !configuration.Assumed,
			Problem:  u.warning(message, u.dependencyRemedy(dependency, candidates))})
	}
	return gaps
}

// runBefore returns the direct and indirect producers of a Unit.
func (c Coverage) runBefore(u CoveredUnit) []string {
	producers := map[string][]string{}
	for _, other := range c.Units {
		producers[other.externalName()] = other.Producers
	}
	found := slices.Clone(u.Producers)
	for i := 0; i < len(found); i++ {
		found = append(found, producers[found[i]]...)
		delete(producers, found[i])
	}
	return found
}

// namesAny reports whether one of the Units has one of the external names.
func namesAny(names []string, units []CoveredUnit) bool {
	return slices.ContainsFunc(units, func(u CoveredUnit) bool { return slices.Contains(names, u.externalName()) })
}
