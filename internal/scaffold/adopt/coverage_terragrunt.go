package adopt

import (
	"cmp"
	"fmt"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// terragruntGaps returns warnings about the Units of some environments that disagree with their Terragrunt configuration: it excludes the
// directory, or has a dependency that the Unit does not follow. byDir holds all Units by their directory.
func (c coverage) terragruntGaps(finder *rootFinder, byDir map[string][]validation.CoveredUnit, environments []string) (gaps []*document.Error) {
	for u, configuration := range c.terragruntUnits(finder, environments) {
		dir := c.dirOf(u.Unit.Spec)
		if by := finder.terragruntReader.FilteredBy(dir); by != "" || configuration.Excluded {
			gaps = append(gaps, u.Warning(
				fmt.Sprintf("%s leaves %s out of terragrunt run --all, but its Unit still deploys it", cmp.Or(by, "skip or an exclude block"), dir),
				"remove the exclusion, or remove the Unit's document; a Unit without a document stays deployed until it is deleted"))
		}
		for _, gap := range c.dependencyGaps(u, configuration, finder, byDir) {
			gaps = append(gaps, gap.Problem)
		}
	}
	return gaps
}

// terragruntUnits yields the Terragrunt Units of some environments with their configurations. It skips a configuration that cannot be read:
// if that is really invalid, Terragrunt reports it when it runs.
func (c coverage) terragruntUnits(finder *rootFinder, environments []string) iter.Seq2[validation.CoveredUnit, *tgconfig.Unit] {
	return func(yield func(validation.CoveredUnit, *tgconfig.Unit) bool) {
		for _, u := range c.Units {
			if !slices.Contains(environments, u.Environment) || !resource.RunsTerragrunt(u.Unit.Spec) || u.Unit.PinsRevision() {
				continue
			}
			configuration, err := terragruntOf(u, finder.terragruntReader, c.dirOf(u.Unit.Spec))
			if err == nil && !yield(u, configuration) {
				return
			}
		}
	}
}

// terragruntOf evaluates a Unit's configuration with the environment variables in its spec.env.
//
// The CI job may set further variables, so their defaults prove nothing. The configuration is therefore evaluated a second time with
// these variables unknown, and an exclusion or a dependency counts only if both results have it.
func terragruntOf(u validation.CoveredUnit, reader *tgconfig.Reader, dir string) (*tgconfig.Unit, error) {
	env := driver.Variables(driver.NewOverrides(resource.SettingsOf(u.Unit.Spec), nil))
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

// dependencyRemedy returns the remedy for a missing dependency on dir. The candidates are the Units that deploy dir.
func dependencyRemedy(u validation.CoveredUnit, dir string, candidates []validation.CoveredUnit) string {
	first := ""
	producer := "unit: NAME"
	if i := slices.IndexFunc(candidates, func(other validation.CoveredUnit) bool { return other.Environment == u.Environment }); i >= 0 {
		producer = "unit: " + candidates[i].Name
	} else if len(candidates) > 0 {
		producer = "environment: " + candidates[0].Environment + ", unit: " + candidates[0].Name
	} else {
		first = "give that directory a Unit, and "
	}
	return fmt.Sprintf("%sadd to spec.inputs: %s: {fromReceipt: {%s, pointer: /applied/path, dryFallback: %s}}",
		first, cmp.Or(strings.Trim(path.Base(dir), "."), "root"), producer, dir)
}
