//go:build linux

package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The script of web packs the whole repository, and lists the directories web and shared. prod rolls back one release.
func TestUnlistedFileAsTheFixOfAScript(t *testing.T) {
	const (
		promote   = "promote -e prod"
		unrelated = "write api/code second; deploy dev"
		leftOut   = "it would get the release that prod rolled back"
		released  = "; deploy dev; " + promote + "; omits RETURNS; prints PUBLISHED"
	)
	enginetest.Table{
		Programs: true,
		Steps: map[string]enginetest.Step{
			"packer":    enginetest.Macro(`command $1; set $1 spec.source {path: web, extraInputs: [shared]}; set $1 spec.commands.apply "tar -c .. | cksum"`),
			"take-back": enginetest.Macro("deploy dev; roll-out; rollback -e prod --to previous --reason errors --converge --yes; lift-hold -e prod"),
		},
		Given: `set prod spec.policy.promote proven; write web/code good; write shared/code good; write lib/code good; write api/code first
			packer dev/web; packer prod/web; deploy dev; roll-out`,
		Rows: []enginetest.Row{{
			Name: "its own file is a fix", Given: "write web/code bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
			Allows: "write web/code fixed" + released,
		}, {
			Name: "so is an extra input", Given: "write web/code bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
			Allows: "write shared/code fixed" + released,
		}, {
			Name: "and an unlisted file that was taken back alone", Given: "write lib/code bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
			Allows: "write lib/code fixed" + released,
		}, {
			Name: "any other needs the Unit's name", Given: "write web/code bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
			Allows: promote + " --unit web; prints RETURNS",
		}, {
			Name:     "a lift warns of the return",
			Given:    "write web/code bad; deploy dev; rollback -e dev --to previous --reason errors --converge --yes; write api/code second; push",
			Succeeds: "lift-hold -e dev", Says: "brings back the release that dev rolled back",
		}},
	}.Run(t)
}
