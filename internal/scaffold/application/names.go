package application

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// unitNames are the names that the Units of any environment have.
type unitNames map[string]bool

// add adds a name and returns it, with a number if it was taken.
func (taken unitNames) add(wanted string) string {
	name := wanted
	for n := 2; taken[name]; n++ {
		name = wanted + "-" + strconv.Itoa(n)
	}
	taken[name] = true
	return name
}

// nameUnits names the Units of the sources that have none yet.
func (p *proposer) nameUnits() {
	holders := groupBy(p.sources, func(s source) string { return p.unitOf[s.dir] })
	for _, s := range p.sources {
		if p.unitOf[s.dir] == "" {
			name := p.newName(s, holders)
			p.unitOf[s.dir] = name
			holders[name] = append(holders[name], s)
		}
	}
}

// newName returns the name of the Unit that the source's counterpart has in other environments, or else a free one. holders are the
// sources by the names of their Units.
func (p *proposer) newName(s source, holders map[string][]source) string {
	for _, counterpart := range p.sourcesByName[s.name] {
		name := p.unitOf[counterpart.dir]
		isTaken := func(e Environment) bool {
			runsThere := func(other source) bool { return p.runsIn(other, e) }
			return runsThere(s) && (e.Units[name] != nil || slices.ContainsFunc(holders[name], runsThere))
		}
		if name != "" && counterpart.kind() == s.kind() && !slices.ContainsFunc(p.environments, isTaken) {
			return name
		}
	}
	return p.taken.add(s.name)
}

var (
	wordStart  = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	separators = regexp.MustCompile(`[^a-z0-9]+`)
)

// slug turns a text such as orderService into order-service. The result is short enough for a Helm release's name with a suffix.
func slug(text string) string {
	const maxLength = 48
	text = separators.ReplaceAllString(strings.ToLower(wordStart.ReplaceAllString(text, "$1-$2")), "-")
	return strings.Trim(text[:min(len(text), maxLength)], "-")
}
