package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Differences returns a warning for each service of which the members of a stage run different releases. The overview has only those
// members, and stage is the form's name for them.
func (o Overview) Differences(stage string) (problems []Problem) {
	differing := map[string][]GridRow{} // by Stack or direct Unit
	for _, grid := range o.Grids(max(1, len(o))) {
		for _, row := range grid.Rows {
			if row.differs() {
				service := cmp.Or(resource.StackOf(row.Unit), row.Unit)
				differing[service] = append(differing[service], row)
			}
		}
	}
	members := slices.DeleteFunc(slices.Clone(o), func(e EnvironmentStatus) bool { return len(e.Units) == 0 }) // the columns of the rows
	for _, service := range slices.Sorted(maps.Keys(differing)) {
		row := differing[service][0]
		var releases []string
		for i, u := range row.Cells {
			releases = append(releases, members[i].Name+" runs "+describeRelease(u))
		}
		e := Explain("the releases of `%s` differ", service).Quoting(strings.Join(releases, "; ")).Offering(members.promotionOf(stage, service)...)
		problems = append(problems, e.Problem(Warning))
	}
	return problems
}

func describeRelease(u *UnitOverview) string {
	if u == nil || u.Deployed == nil {
		return "nothing"
	}
	return u.Release().Shortened(LongestSubject).String()
}

// differs reports whether two members that have the Unit run different releases of it. A release is named by the last change of its files,
// which may be a setting of one member. So the names of members that have nothing left to deploy are not compared.
func (r GridRow) differs() bool {
	present := slices.DeleteFunc(slices.Clone(r.Cells), func(u *UnitOverview) bool { return u == nil })
	isUnsettled := func(u *UnitOverview) bool { return len(u.Flags) > 0 && !u.Has(FlagMaterialized) }
	isOther := func(u *UnitOverview) bool { return u.Release() != present[0].Release() }
	return slices.ContainsFunc(present, isUnsettled) && slices.ContainsFunc(present, isOther)
}

// promotionOf returns the promotion of a service to a stage, or nothing if no member takes promotions. Its plan shows what each member
// would get, and the holds that stop it.
func (o Overview) promotionOf(stage, service string) []remedy.Remedy {
	targets := slices.DeleteFunc(slices.Clone(o), func(e EnvironmentStatus) bool { return e.Promotion == nil })
	if len(targets) == 0 {
		return nil
	}
	r := remedy.Remedy{Operation: remedy.Promote, Environment: stage, Converges: true, Intent: remedy.Update}
	if !slices.ContainsFunc(targets, func(e EnvironmentStatus) bool { return !e.Promotion.Selects }) {
		r.Services = []string{service}
	}
	return []remedy.Remedy{r}
}
