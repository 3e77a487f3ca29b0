package validation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkPromotions checks fromPromotion references. A pointer that no Unit can have is an error; a value that the source environments
// lack today is a warning.
func (v *validation) checkPromotions(env *resource.Environment, units map[string]*resource.AuthoredUnit) {
	sources := map[string]map[string]*resource.AuthoredUnit{}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		u := units[name]
		if !desired.ReadsPromotion(desired.Declaration{Unit: u}) {
			continue
		}
		if len(sources) == 0 {
			for _, source := range v.knownSources(env) {
				sources[source] = v.authoredUnits(source)
			}
			if len(env.AllowedSources) > 0 && len(sources) == 0 {
				return // checkAllowedSources reports them
			}
		}
		errs, doubts := desired.CheckPromotionReferences(u, sources)
		for _, problem := range errs {
			v.problems.fail(problem)
		}
		for _, d := range doubts {
			at := report.Position{File: u.File, Pointer: "/spec" + d.Reference.At}
			if n := d.Reference.Node; n != nil {
				at.Line, at.Column = int(n.Line), int(n.Column)
			}
			v.problems.add(report.Problem{Severity: report.Warning, Unit: name, Position: at, Message: d.Reason})
		}
	}
}

// checkAllowedSources warns about entries of promotion.allowedSources that name no environment.
func (v *validation) checkAllowedSources(env *resource.Environment) {
	known, err := environment.Names(v.tree, v.project)
	if err != nil {
		return // reported where the environments are listed
	}
	for i, source := range env.AllowedSources {
		if slices.Contains(known, source) {
			continue
		}
		pointer := fmt.Sprintf("/spec/promotion/allowedSources/%d", i)
		line, column := env.Document.Locate(pointer)
		v.problems.warn(&document.Error{File: env.File, Line: line, Column: column, Pointer: pointer,
			Message: fmt.Sprintf("there is no environment %q to promote from", source),
			Fix:     environment.DidYouMean(source, known) + "correct the name, or create the environment"})
	}
}

// recommendProven advises a promotion target with promote: head to release only the files that its source has run.
func (v *validation) recommendProven(env *resource.Environment) {
	if len(env.AllowedSources) == 0 || env.Policy.Promote != resource.PromoteHead {
		return
	}
	line, column := env.Document.Locate("/spec/promotion")
	v.result.Advice = append(v.result.Advice, report.Problem{Severity: report.Notice,
		Position: report.Position{File: env.File, Line: int(line), Column: int(column)},
		Message:  "a promotion to " + env.Name + " takes its files from HEAD, even if the source environment has not run them",
		Fix:      "remove spec.policy.promote, or set it to proven"})
}

// knownSources returns the allowed promotion sources that exist.
func (v *validation) knownSources(env *resource.Environment) []string {
	known, err := environment.Names(v.tree, v.project)
	if err != nil {
		return env.AllowedSources
	}
	return slices.DeleteFunc(slices.Clone(env.AllowedSources), func(name string) bool { return !slices.Contains(known, name) })
}

// authoredUnits returns the readable Units of another environment and ignores the rest.
func (v *validation) authoredUnits(environment string) map[string]*resource.AuthoredUnit {
	return authored.Units(v.tree, authored.UnitsOf(v.project.EnvironmentsPath, environment))
}
