package questions

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

type answer bool

const (
	yes answer = true
	no  answer = false
)

// A turn is the user's answer to one question, and the event that precedes it. Questions after the last turn get a no.
type turn struct {
	meanwhile interference
	answer    answer
}

// A conversation is one run of a command in a terminal.
type conversation struct {
	*team
	turns []turn
	// story has a line for each question so far.
	story []string
	// screen is the output so far, and approved the output up to the last yes.
	screen, approved string
	declined         bool
	// branches are the heads at the start or after the last interference. wrote is set once the command has moved one.
	branches map[string]string
	wrote    bool
	// unseen are the desired versions that colleagues have published since the last question was printed.
	unseen map[string]string
}

// converse runs a command and checks the rules. It returns the number of questions and the exit code.
func converse(m *team, args []string, turns ...turn) (asked, exit int) {
	c := &conversation{team: m, turns: turns, branches: m.Remote.Branches()}
	m.cloud.takeChanges()
	exit = m.InTerminal(c.agrees, args...)
	c.screen = m.Output()
	if c.declined {
		c.checkRefusal(exit)
	}
	c.checkEffects()
	if c.declined {
		c.checkRemedies()
	}
	return len(c.story), exit
}

func (c *conversation) agrees(screen string) bool {
	c.screen = screen
	c.checkEffects()
	next := turn{nothing, no}
	if len(c.story) < len(c.turns) {
		next = c.turns[len(c.story)]
	}
	before := c.desiredVersions()
	c.story = append(c.story, fmt.Sprintf("%s, then agrees=%t", next.meanwhile(c.team), next.answer))
	c.cloud.takeChanges()
	c.branches = c.Remote.Branches()
	c.unseen = c.desiredVersions()
	maps.DeleteFunc(c.unseen, func(unit, version string) bool { return before[unit] == version })
	c.declined = next.answer == no
	if !c.declined {
		c.approved = screen
	}
	return !c.declined
}

// checkEffects checks the command's work since the last answer.
func (c *conversation) checkEffects() {
	moved := cmp.Diff(c.branches, c.Remote.Branches())
	if moved != "" && c.approved == "" {
		c.fail("branches moved without a yes", moved)
	}
	c.wrote = c.wrote || moved != ""
	if c.wrote && strings.Contains(c.screen, "no ref was moved") {
		c.fail("the screen denies that branches moved", moved)
	}
	for _, made := range c.cloud.takeChanges() {
		if c.declined || !shows(c.approved, made) {
			c.fail("a change was not approved", made)
		}
	}
	now := c.desiredVersions()
	for unit, version := range c.unseen {
		if now[unit] != version {
			c.fail("a colleague's version was overwritten without a question", unit)
		}
	}
}

// shows reports whether a screen announces a change. The loss of a resource covers any value that it has.
func shows(screen string, made change) bool {
	if made.after == "" {
		return regexp.MustCompile(regexp.QuoteMeta(made.unit+"."+made.address) + `: ".*" -> ""`).MatchString(screen)
	}
	vague := made
	vague.after = unknown
	return strings.Contains(screen, made.String()) || strings.Contains(screen, vague.String())
}

// ending returns the output after the last question, on one line.
func (c *conversation) ending() string {
	return strings.Join(strings.Fields(c.screen[strings.LastIndex(c.screen, "[y/N]"):]), " ")
}

// checkRefusal checks how the command ends after a no.
func (c *conversation) checkRefusal(exit int) {
	if exit != 1 {
		c.fail("the exit code of a no is not 1", exit)
	}
	unitFailed := strings.Contains(c.screen, "BLOCKED")
	if strings.Contains(c.ending(), "--yes") || (strings.Contains(c.ending(), "FAILED") && !unitFailed) {
		c.fail("a no is called a failure, or recommends --yes", c.ending())
	}
}

var (
	approvalCode = regexp.MustCompile(`[\w/]+:[0-9a-f]{16}\b`)
	remedy       = regexp.MustCompile(`(?m)to prevent that[^:]*:\s+gitopsctr (.*)$`)
	planned      = regexp.MustCompile(`(prod/[\w/]+)\.\w+: "`)
)

// checkRemedies checks the no to a later question: the next run makes a declined change only if the screen says so, and not after the
// printed commands.
func (c *conversation) checkRemedies() {
	if !c.wrote {
		return
	}
	var declined []string
	for _, match := range planned.FindAllStringSubmatch(c.screen[len(c.approved):], -1) {
		declined = append(declined, match[1])
	}
	remedies := remedy.FindAllStringSubmatch(c.screen, -1)
	for _, match := range remedies {
		c.write(match[1] + " --yes")
	}
	c.try("converge -e prod --yes --authored=false")
	changes := c.cloud.takeChanges()
	if len(remedies) > 0 && !strings.Contains(c.ending(), "--cancel") { // the documents would replace a marked Unit
		c.try("converge -e prod --yes")
		// As after a no to the first question, a run with documents deploys the changes that were never published.
		unpublished := func(made change) bool {
			return !strings.Contains(c.ending(), " "+strings.TrimPrefix(made.unit, "prod/"))
		}
		changes = append(changes, slices.DeleteFunc(c.cloud.takeChanges(), unpublished)...)
	}
	announced := strings.Contains(c.ending(), "the next run applies")
	unpreventable := strings.Contains(c.ending(), "no command withdraws")
	expected := announced && unpreventable
	for _, made := range changes {
		if slices.Contains(declined, made.unit) && !expected {
			c.fail("the next run made a declined change", made)
		}
	}
	c.T.Logf("later no: %d remedies, unpreventable=%t", len(remedies), unpreventable)
}

func (c *conversation) fail(rule string, evidence any) {
	c.T.Errorf("%s: %v\n%s\n%s", rule, evidence, strings.Join(c.story, "\n"), c.screen)
}
