package markdown

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
)

// Digests identify a plan among those of other environments. They only group and fold pages: no review depends on them. A plan with zero
// Digests equals no other.
type Digests struct {
	// Changes covers the changed resources and attributes. Values also covers their values.
	Changes, Values string
}

// DigestsOf returns the Digests of a plan. They cover the text of its page and the settings of its scripts, so the run must be redacted.
func DigestsOf(run report.Run) Digests {
	l := newLayout(run, Options{}, SummaryLimit)
	if !l.isComparable() {
		return Digests{}
	}
	headline, _ := l.whole()
	d := digester{environment: regexp.MustCompile(`[[:alnum:]]*` + regexp.QuoteMeta(run.Environment) + `[[:alnum:]]*`), name: run.Environment}
	d.add("", headline.String(), "")
	for _, p := range phrase.Notices(l.run) {
		d.add(p.Unit, string(p.Severity), p.Message)
	}
	for part, units := range [][]report.UnitResult{l.run.Units, l.run.AfterLift, l.run.NextPromotion} {
		for _, u := range withWork(units) {
			d.addUnit(fmt.Sprintln(part, u.Unit, u.Kind, u.Unrelated(), u.Held()), u)
		}
	}
	return d.digests()
}

// plannedUnits returns the Units with work in all parts of a plan's page.
func (l layout) plannedUnits() []report.UnitResult {
	return withWork(slices.Concat(l.run.Units, l.run.AfterLift, l.run.NextPromotion))
}

func withWork(units []report.UnitResult) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool {
		return !layout{groups: phrase.Grouping{Subject: phrase.Plan}}.hasRow(u)
	})
}

// isComparable reports whether each Unit with work has a whole plan. A plan that is too long for any page may have been cut by its driver.
func (l layout) isComparable() bool {
	lacksPlan := func(u report.UnitResult) bool {
		return u.Is(report.Failed, report.Skipped, report.Waiting) || u.Unplanned() || len(u.PlanText) > SummaryLimit
	}
	hasError := slices.ContainsFunc(l.run.Problems, func(p report.Problem) bool { return p.Severity == report.Error })
	return l.groups.Subject == phrase.Plan && l.run.Result != report.RunFailed && !hasError && !slices.ContainsFunc(l.plannedUnits(), lacksPlan)
}

// A digester collects the facts of a plan, without the name of its environment.
type digester struct {
	name string
	// environment matches the words that contain the name.
	environment *regexp.Regexp
	changes     []string
	// values has the lines of each place. Places have no order, because tools sort them by names that may contain that of the environment.
	values map[string][]string
}

// longNumber matches a number such as an account ID. It counts as a value, even as part of an address or a key.
var longNumber = regexp.MustCompile(`\d{6,}`)

// add records a change and its value in a place, such as a resource. Either may be "".
func (d *digester) add(place, change, value string) {
	place, change, value = d.anonymous(place), d.anonymous(change), d.anonymous(value)
	if change != "" {
		d.changes = append(d.changes, longNumber.ReplaceAllLiteralString(place+"\n"+change, "0"))
	}
	if d.values == nil {
		d.values = map[string][]string{}
	}
	d.values[place] = append(d.values[place], change, value)
}

// anonymous replaces the environment's name wherever it is a whole word.
func (d *digester) anonymous(text string) string {
	if !strings.Contains(text, d.name) {
		return text
	}
	return d.environment.ReplaceAllStringFunc(text, func(word string) string {
		if word == d.name {
			return "\x00"
		}
		return word
	})
}

// addUnit records the row and the details of a Unit.
func (d *digester) addUnit(place string, u report.UnitResult) {
	d.add(place, phrase.Will(u), u.CheckOutput)
	for _, r := range u.Changes.Resources {
		d.add(place+r.Address, r.Action+dataMark(r), "")
	}
	for _, r := range u.Changes.NotableExternal() {
		d.add(place+r.Address, "changed outside Git: "+r.Action, "")
	}
	switch {
	case phrase.HidesEffects(u):
		d.addScript(place, u)
	case showsPlan(u):
		plan := plantext.Read(u.Kind, u.PlanText)
		for _, b := range plan.Blocks {
			d.add(place+b.Address, string(b.Action), "") // the list of resources may be incomplete
			for _, edit := range plan.Edits(b) {
				d.add(place+b.Address, edit.Attribute, edit.Text)
			}
		}
	case showsDocument(u):
		for line := range strings.Lines(u.Forecast.Diff) {
			if strings.IndexAny(line, "+-") == 0 {
				d.add(place, "", line)
			}
		}
	}
}

// addScript records the edited files and settings of a script without a plan. Its reason is encoded, so that the paths in it keep
// the environment's name: the files of two environments may have any content.
func (d *digester) addScript(place string, u report.UnitResult) {
	d.add(place, "", hex.EncodeToString([]byte(prose.Because(u))))
	if u.Forecast == nil {
		return
	}
	for line := range strings.Lines(u.Forecast.Diff) {
		if strings.IndexAny(line, "+-") == 0 && !digestLine.MatchString(line) {
			d.add(place, "", line)
		}
	}
}

func (d *digester) digests() Digests {
	var values []string
	for place, lines := range d.values {
		values = append(values, fmt.Sprintf("%q %q", place, lines))
	}
	sum := func(facts []string) string {
		return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", lists.Union(facts))))[:16]
	}
	return Digests{Changes: sum(d.changes), Values: sum(values)}
}
