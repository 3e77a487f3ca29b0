package stages

import (
	"fmt"
	"regexp"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file writes the var files of a company, and merges their edits in the ways that a forge does.

func varFile(environment, shop string) string {
	return "modules/" + shop + "/" + environment + ".tfvars"
}

func formatSettings(s ledger.Settings) string {
	text := fmt.Sprintf("zone = %q\n", versionName(s[ledger.Zone]))
	if s[ledger.Backlog] != ledger.Absent {
		text += fmt.Sprintf("\n# Messaging\nbacklog = %q\n", versionName(s[ledger.Backlog]))
	}
	return text
}

var (
	zoneLine    = regexp.MustCompile(`zone = .*`)
	backlogLine = regexp.MustCompile(`backlog = .*`)
)

func parseSettings(text string) ledger.Settings {
	return ledger.Settings{ledger.Zone: newestOf(zoneLine.FindString(text)), ledger.Backlog: newestOf(backlogLine.FindString(text))}
}

func (c *company) nextVersion() ledger.Number {
	c.newest++
	return c.newest
}

// writeEdit changes a var file of main.
func (c *company) writeEdit(e ledger.Edit) {
	c.settings++
	settings := c.ledger.OnMain(e.Environment, e.Service)
	settings[e.Line] = e.Value
	c.T.Logf("  merge the settings %v of %s in %s", settings, e.Service, e.Environment)
	c.Write(varFile(e.Environment, e.Service), formatSettings(settings))
}

// mergeEdit merges an edit alone.
func (c *company) mergeEdit(e ledger.Edit) {
	c.writeEdit(e)
	c.Do("push")
	c.runUnattended("push", c.ledger.Merge(nil, e))
}

func (c *company) mergeSetting(region, shop string, zone ledger.Number) {
	c.mergeEdit(ledger.Edit{Environment: region, Service: shop, Line: ledger.Zone, Value: zone})
}

// A mergeMethod is a way to bring the commits of a pull request into main.
type mergeMethod string

const (
	squash      mergeMethod = "squash"
	rebase      mergeMethod = "rebase"
	mergeCommit mergeMethod = "merge commit"
)

// mergeWithCode merges a pull request of two commits: an edit, and the next version of a service or of the sharedModule. That version must
// be the value of the edit.
func (c *company) mergeWithCode(e ledger.Edit, service string, method mergeMethod) {
	base := c.Revision("HEAD")
	c.writeEdit(e)
	c.Do("commit Set a value")
	first := c.At("HEAD")
	code := c.writeCode(service)
	c.Do("commit Use the value")
	merge := c.At("HEAD")
	switch c.T.Logf("  by a %s", method); method {
	case squash:
		merge.Parents = []string{base}
	case rebase:
		first.Authored, first.Time = first.Time.Add(-time.Hour), merge.Time
		c.moveMain(first)
		merge.Authored, merge.Parents = first.Authored.Add(time.Minute), []string{c.Revision("main")}
	case mergeCommit:
		merge.Parents = []string{base, c.Revision("HEAD")}
	}
	c.moveMain(merge)
	c.Do("mark " + versionName(c.newest) + " HEAD")
	c.runUnattended("push", c.ledger.Merge(code, e))
}

// mergeHotfix merges the branch of a zone of eu. A squash needs the zone that the branch has replaced, because nothing would else show
// that the resolved conflict is the hotfix.
func (c *company) mergeHotfix(shop string, zone ledger.Number) {
	e := ledger.Edit{Environment: "eu", Service: shop, Line: ledger.Zone, Value: zone}
	replaced := parseSettings(c.At(hotfixBranch(zone) + "~").Files[varFile("eu", shop)])[ledger.Zone]
	if replaced == c.ledger.OnMain("eu", shop)[ledger.Zone] && c.chance(2) {
		c.mergeEdit(e)
		return
	}
	c.writeEdit(e)
	c.Do("commit Merge the fix")
	merge := c.At("HEAD")
	merge.Parents = append(merge.Parents, c.Revision(hotfixBranch(zone)))
	c.T.Logf("  by a %s", mergeCommit)
	c.moveMain(merge)
	c.runUnattended("push", c.ledger.Merge(nil, e))
}

func (c *company) moveMain(commit gittest.Content) {
	revision, err := c.Remote.Store(commit)
	c.Check(err)
	c.Remote.SetBranch("main", revision)
	c.Do("checkout main")
}
