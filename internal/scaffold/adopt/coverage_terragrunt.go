package adopt

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
)

// terragruntGaps returns warnings if a Unit disagrees with the Terragrunt configuration in dir: Terragrunt excludes the directory,
// or has a dependency that the Unit does not wait for. byDir holds all Units by their directory.
func (u CoveredUnit) terragruntGaps(finder *rootFinder, dir string, byDir map[string][]CoveredUnit) (gaps []*document.Error) {
	warn := func(message, fix string) { gaps = append(gaps, u.warning(message, fix)) }
	configuration, err := u.readTerragrunt(finder.terragruntReader, dir)
	if err != nil {
		return nil // if the configuration is really invalid, Terragrunt reports that when it runs
	}
	if by := finder.terragruntReader.FilteredBy(dir); by != "" || configuration.Excluded {
		warn(fmt.Sprintf("%s leaves %s out of terragrunt run --all, but its Unit still deploys it", cmp.Or(by, "skip or an exclude block"), dir),
			"remove the exclusion, or remove the Unit's document; a Unit without a document stays deployed until it is deleted")
	}
	for _, dependency := range configuration.Dependencies {
		candidates := byDir[dependency]
		unmanaged := !finder.included(dependency) && len(candidates) == 0
		if unmanaged || slices.ContainsFunc(candidates, u.waitsFor) {
			continue
		}
		warn(fmt.Sprintf("the Unit lacks its Terragrunt dependency %s, so it may run too early and does not follow its outputs", dependency),
			u.dependencyRemedy(dependency, candidates))
	}
	return gaps
}

// readTerragrunt evaluates the configuration with the environment variables in the Unit's spec.env.
//
// The CI job may set further variables, so their defaults prove nothing. The configuration is therefore evaluated a second time with
// these variables unknown, and an exclusion or a dependency counts only if both results have it.
func (u CoveredUnit) readTerragrunt(reader *terragrunt.Reader, dir string) (*terragrunt.Unit, error) {
	env := map[string]string{}
	for _, v := range resource.SettingsOf(u.Unit.Spec).Env {
		env[v.Name] = v.Value
	}
	unit, err := reader.ReadAny(dir, env)
	if err != nil || len(unit.Variables) == 0 {
		return unit, err
	}
	for name := range unit.Variables {
		env[name] = cmp.Or(env[name], config.Unknown)
	}
	withoutDefaults, err := reader.ReadAny(dir, env)
	if err != nil {
		return unit, nil // the configuration needs known values, so the result with the defaults stands
	}
	unit.Excluded = unit.Excluded && withoutDefaults.Excluded
	unit.Dependencies = filter(unit.Dependencies, func(dir string) bool { return slices.Contains(withoutDefaults.Dependencies, dir) })
	return unit, nil
}

func (u CoveredUnit) waitsFor(other CoveredUnit) bool {
	return slices.Contains(u.Producers, other.externalName())
}

// dependencyRemedy returns the remedy for a missing dependency on dir. The candidates are the Units that deploy dir.
func (u CoveredUnit) dependencyRemedy(dir string, candidates []CoveredUnit) string {
	first := ""
	producer := "unit: NAME"
	if i := slices.IndexFunc(candidates, func(other CoveredUnit) bool { return other.Environment == u.Environment }); i >= 0 {
		producer = "unit: " + candidates[i].Name
	} else if len(candidates) > 0 {
		producer = "environment: " + candidates[0].Environment + ", unit: " + candidates[0].Name
	} else {
		first = "give that directory a Unit, and "
	}
	return fmt.Sprintf("%sadd to spec.inputs: %s: {fromReceipt: {%s, pointer: /applied/path, dryFallback: %s}}",
		first, cmp.Or(strings.Trim(path.Base(dir), "."), "root"), producer, dir)
}
