package markdown

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// maxLostResources limits the addresses that the warning lists for one Unit. Its details have more.
const maxLostResources = 20

// losses returns the warning about destroyed, replaced and forgotten resources. It belongs to the head of the page, which is never
// omitted. The lines that name Units may take a tenth of the page, and the lines with resource addresses another tenth. The budgets are
// separate so that the addresses of one large Unit cannot push out the name of another.
func (p planPage) losses(results []report.UnitResult) string {
	results = slices.DeleteFunc(slices.Clone(results), func(u report.UnitResult) bool { return !losesResources(u) })
	if len(results) == 0 {
		return ""
	}
	heading := "Destructive changes"
	switch {
	case p.run.Operation == "verify":
		heading = "Reapplying is destructive"
	case !slices.ContainsFunc(results, func(u report.UnitResult) bool { return u.Losses() > 0 || u.Teardown() }):
		heading = "Resources that will no longer be managed"
	}
	var b strings.Builder
	b.WriteString("\n> [!CAUTION]\n> " + heading + ":\n")
	unitRoom := p.limit / 10
	addressRoom := p.limit / 10
	for i, u := range results {
		line := "> - " + codeSpan(shorten(u.Unit, 200)) + ": " + lossesOf(u) + "\n"
		unitRoom -= len(line)
		if unitRoom < 0 {
			fmt.Fprintf(&b, "> - and %s more\n", wording.Count(len(results)-i, "unit"))
			break
		}
		addresses := lostResources(u, addressRoom)
		addressRoom -= len(addresses)
		b.WriteString(line + addresses)
	}
	return b.String()
}

// lostResources lists a Unit's addresses for the warning, in about limit bytes.
func lostResources(u report.UnitResult, limit int) string {
	var b strings.Builder
	shown := 0
	for _, r := range u.Changes.Resources {
		if !isDestructive(r.Action) {
			continue
		}
		line := ">   - " + r.Action + " " + codeSpan(shorten(r.Address, 300))
		if r.ForcedBy != "" {
			line += ", forced by " + codeSpan(shorten(r.ForcedBy, 200))
		}
		if shown == maxLostResources || b.Len()+len(line) > limit {
			break
		}
		b.WriteString(line + "\n")
		shown++
	}
	if rest := u.Losses() + u.Changes.Forget - shown; shown > 0 && rest > 0 {
		fmt.Fprintf(&b, ">   - and %d more\n", rest)
	}
	return b.String()
}

// lossesOf describes the destructive changes of one Unit, such as "2 to destroy, 1 to replace".
func lossesOf(u report.UnitResult) string {
	if u.Teardown() {
		fate := "the unit is deleted"
		if u.Forecast.Remade {
			fate += " and recreated"
		}
		if u.Forecast.Retention != "" {
			return fate + "; " + inline(shorten(u.Forecast.Retention, 200))
		}
		what := "everything"
		if n := u.Changes.Destroy; n > 0 {
			what = wording.Plural(n, "resource", "resources")
		}
		return what + ", " + fate
	}
	var parts []string
	if n := u.Changes.Destroy; n > 0 {
		parts = append(parts, fmt.Sprintf("%d to destroy", n))
	}
	if n := u.Changes.Replace; n > 0 {
		parts = append(parts, fmt.Sprintf("%d to replace", n))
	}
	if n := u.Changes.Forget; n > 0 {
		parts = append(parts, fmt.Sprintf("%d to forget", n))
	}
	text := strings.Join(parts, ", ")
	if u.Approximate() {
		text += " (approximate)"
	}
	return text
}

// losesResources reports whether the plan destroys, replaces or forgets a resource.
func losesResources(u report.UnitResult) bool { return u.Losses()+u.Changes.Forget > 0 || u.Teardown() }
