package report

import (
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
				differing[serviceOfRow(row)] = append(differing[serviceOfRow(row)], row)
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
		e := Explain("the releases of `%s` differ", service).Quoting(strings.Join(releases, "; "))
		if levelling, found := members.levelling(row, service); found {
			levelling.Environment, levelling.Levels = stage, true
			e = e.Offering(levelling)
		}
		problems = append(problems, e.Problem(Warning))
	}
	return problems
}

func serviceOfRow(row GridRow) string {
	if stack := resource.StackOf(row.Unit); stack != "" {
		return stack
	}
	return row.Unit
}

func describeRelease(u *UnitStatus) string {
	if u == nil || u.Deployed == nil {
		return "nothing"
	}
	return u.Release().Shortened(LongestSubject).String()
}

// differs reports whether two members that have the Unit run different releases of it. A release is named by the last change of its files,
// which may be a setting of one member. So the names of members that have nothing left to deploy are not compared.
func (r GridRow) differs() bool {
	present := slices.DeleteFunc(slices.Clone(r.Cells), func(u *UnitStatus) bool { return u == nil })
	isUnsettled := func(u *UnitStatus) bool { return len(u.Flags) > 0 && !u.Has(FlagMaterialized) }
	isOther := func(u *UnitStatus) bool { return u.Release() != present[0].Release() }
	return slices.ContainsFunc(present, isUnsettled) && slices.ContainsFunc(present, isOther)
}

// levelling returns the operation that gives all members one release of a service. That is the release of a member with a rollback, or else
// the next one. There is none while a manual hold stops that, because only its author knows what it is for.
func (o Overview) levelling(row GridRow, service string) (r remedy.Remedy, found bool) {
	r = remedy.Remedy{Operation: remedy.Converge, Services: []string{service}, Converges: true}
	for i, u := range row.Cells {
		switch p := o[i].Promotion; {
		case u == nil:
			return r, false
		case u.Restored && u.Deployed != nil && u.Deployed.SourceRevision != "":
			r.Operation, r.Revision, r.Reason = remedy.Rollback, Abbreviate(u.Deployed.SourceRevision), "follow "+o[i].Name
			return r, true
		case p != nil && p.Selects:
			r.Operation = remedy.Promote
		case p != nil:
			r.Operation, r.Services = remedy.Promote, nil
		}
	}
	return r, !slices.ContainsFunc(row.Cells, func(u *UnitStatus) bool { return u.Has(FlagHeld) })
}
