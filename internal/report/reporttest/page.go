package reporttest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A Page is a comment, an issue or a job summary as its reader understands it. It is parsed from the Markdown and shares no code with
// the renderers, so that tests can compare its statements with the live state.
type Page struct {
	Text, Headline string
	// Says has the statement about each Unit: the second cell of its row, or the title of its list in the singular, such as
	// "is unchanged". It leaves out the sections below the first subheading, which are about later jobs.
	Says map[string]string
}

var (
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```+$")
	topHeading  = regexp.MustCompile(`(?m)^#{1,3} (.*)`)
	unitRow     = regexp.MustCompile("(?m)^\\| \\[?`([^`]+)`[^|]*\\| ([^|]*) \\|")
	unitList    = regexp.MustCompile(`(?s)<summary>(\d+) Units? ([^<]+)</summary>(.*?)</details>`)
	listItem    = regexp.MustCompile("(?m)^- `([^`]+)`")
	failedNames = regexp.MustCompile(`(?m)^### .*?(?:failed|is blocked): [^;\n]*|<summary>.*: the error<`)
	codeName    = regexp.MustCompile("(?:`|<code>)([^`<]+)(?:`|</code>)")
	unitCount   = regexp.MustCompile(`(up to )?(\d+) (?:of \d+ )?(?:removed Unit|Unit|script)s? ([^,;·:]+)`)
	singular    = strings.NewReplacer("are ", "is ", "were ", "was ", "match their ", "matches its ", "match ", "matches ", "run without", "runs without")
)

// ReadPage parses a page. It returns an error unless the page has one headline and one footer, names each Unit in one group, counts
// those groups correctly, and passes CheckVocabulary and CheckNotices.
func ReadPage(text string) (Page, error) {
	p := Page{Text: text, Says: map[string]string{}}
	text = withoutEarlierPlan(codeBlock.ReplaceAllString(text, ""))
	headlines, footers := topHeading.FindAllStringSubmatch(text, -1), strings.Count(text, "<sub>gitopsctr")
	faults := []error{CheckVocabulary(p.Text), CheckNotices(p.Text)}
	if len(headlines) != 1 || footers != 1 {
		faults = append(faults, fmt.Errorf("the page has %d headlines and %d footers", len(headlines), footers))
	}
	if len(headlines) > 0 {
		p.Headline = headlines[0][1]
	}
	text, _, _ = strings.Cut(text, "\n#### ")
	faults = append(faults, p.readGroups(text)...)
	p.readFailures(text)
	return p, errors.Join(append(faults, p.checkCounts()...)...)
}

// withoutEarlierPlan removes the plan that a comment folds below its outcome.
func withoutEarlierPlan(text string) string {
	text, _, _ = strings.Cut(text, "<summary>The plan before the merge")
	return text
}

func (p Page) readGroups(text string) (faults []error) {
	add := func(unit, statement string) {
		if other, listed := p.Says[unit]; listed {
			faults = append(faults, fmt.Errorf("%s is in the groups %q and %q", unit, other, statement))
		}
		p.Says[unit] = statement
	}
	services := map[string]string{}
	for table := range strings.SplitSeq(text, "\n\n") {
		for _, row := range unitRow.FindAllStringSubmatch(table, -1) {
			switch {
			case strings.HasPrefix(table, "| Unit | A repair would"):
				add(row[1], "differs from Git")
			case strings.HasPrefix(table, "| Service | On hold because"):
				if _, listed := services[row[1]]; listed {
					faults = append(faults, fmt.Errorf("the service %s has two rows", row[1]))
				}
				services[row[1]] = row[2]
			default:
				add(row[1], strings.Trim(row[2], "*"))
			}
		}
	}
	for _, list := range unitList.FindAllStringSubmatch(text, -1) {
		items := listItem.FindAllStringSubmatch(list[3], -1)
		if strconv.Itoa(len(items)) != list[1] {
			faults = append(faults, fmt.Errorf("the list %q counts %s Units, but has %d", list[2], list[1], len(items)))
		}
		for _, item := range items {
			add(item[1], singular.Replace(list[2]))
		}
	}
	for name, cause := range services { // a service may have the name of its Unit, whose own group then counts
		p.Says[name] = cmp.Or(p.Says[name], cause)
	}
	return faults
}

// readFailures adds the failed Units of a page that shows their error in place of a table.
func (p Page) readFailures(text string) {
	for _, names := range failedNames.FindAllString(text, -1) {
		if strings.HasPrefix(names, "#") {
			_, names, _ = strings.Cut(names, ": ")
		}
		for _, name := range codeName.FindAllStringSubmatch(names, -1) {
			p.Says[name[1]] = cmp.Or(p.Says[name[1]], "failed")
		}
	}
}

// Patterns for Page.Units.
const (
	// Applied matches the Units that the job has changed successfully.
	Applied     = appliedOnly + `|deleted and recreated`
	appliedOnly = `ran|(deployed;|created|updated|replaced|destroyed|changed|built|copied|ran \d+) .*`
	// Untouched matches the Units that the job has not changed, and that have no work left.
	Untouched = `is unchanged|ran without changes|was deployed by an earlier run`
	// Unfinished matches the Units that a later job must deploy.
	Unfinished = `failed|failed earlier|blocked|waits|skipped|needs recovery|not deployed yet`
)

// counted maps the clauses of a headline to the statements that they count.
var counted = map[string]string{
	`was deployed`:              appliedOnly,
	`was unlocked`:              `unlocked`,
	`was deleted`:               `deleted`,
	`was deleted and recreated`: `deleted and recreated`,
	`ran without changes`:       `ran without changes`,
	`runs without changes`:      `runs without changes`,
	`failed earlier`:            `failed earlier`,
	`needs? recovery`:           `needs recovery`,
	`waits?`:                    `waits?`,
	`is not deployed yet`:       `not deployed yet|skipped`,
	`stays? deployed`:           `stays? deployed`,
	`differs? from Git`:         `differs from Git`,
	`matches Git`:               `matches Git`,
	`matches its release`:       `matches its release`,
	`was not checked`:           `was not checked`,
	`will run`:                  `run the script|run; effects not shown`,
	`is not planned`:            `run; not planned`,
	`is deleted`:                `be deleted.*`,
	`may change`:                `perhaps .*`,
	`changes?`:                  `(create|update|replace|destroy|change|import|move|stop managing|build|copy|run \d+)\b.*`,
	`up to change`:              `(perhaps|create|update|replace|destroy|change|import|move|stop managing|build|copy|run \d+)\b.*`,
}

func (p Page) checkCounts() (faults []error) {
	own, _, _ := strings.Cut(p.Headline, " · ")
	for _, count := range unitCount.FindAllStringSubmatch(own, -1) {
		var units []string
		for clause, statements := range counted {
			if whole(clause).MatchString(count[1] + singular.Replace(count[3])) {
				units = p.Units(statements)
			}
		}
		if strconv.Itoa(len(units)) != count[2] {
			faults = append(faults, fmt.Errorf("the headline says %q, but that group has %v", count[0], units))
		}
	}
	if open := p.Units(Unfinished + "|differs from Git|was not checked"); p.Succeeded() && len(open) > 0 {
		faults = append(faults, fmt.Errorf("the headline claims a success despite %v", open))
	}
	return faults
}

// Succeeded reports whether the headline says that nothing is left to do.
func (p Page) Succeeded() bool { return strings.HasPrefix(p.Headline, "✅") }

// Failed reports whether the headline is that of a failure.
func (p Page) Failed() bool { return strings.HasPrefix(p.Headline, "❌") }

// Units returns the Units whose whole statement matches a pattern, sorted.
func (p Page) Units(pattern string) []string {
	statement := whole(pattern)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.Says)), func(unit string) bool { return !statement.MatchString(p.Says[unit]) })
}

func whole(pattern string) *regexp.Regexp { return regexp.MustCompile("^(?:" + pattern + ")$") }
