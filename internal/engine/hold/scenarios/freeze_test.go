package scenarios

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// twoStacks runs v1 of the Stacks shop and blog, which is the state "good".
const twoStacks = "stack dev/shop; stack dev/blog; unit dev/idle; deploy dev; mark good desired/dev"

var printedCommand = regexp.MustCompile(`gitopsctr ((?:lift-)?hold [^();\n]*)`)

var holdSteps = map[string]enginetest.Step{
	// keep NAME WORD saves the last hold or lift-hold command in the first line of the output that has the word and such a command.
	"keep": func(w *enginetest.World, args string) {
		name, word, _ := strings.Cut(args, " ")
		for line := range strings.Lines(w.Output()) {
			if commands := printedCommand.FindAllStringSubmatch(line, -1); commands != nil && strings.Contains(line, word) {
				gittest.Write(w.T, filepath.Join(w.Dir, name), commands[len(commands)-1][1])
				return
			}
		}
		w.T.Fatalf("no line with %q has a command:\n%s", word, w.Output())
	},
	// follow NAME runs a saved command.
	"follow": func(w *enginetest.World, name string) { w.Do(w.Read(name)) },
}

func TestFreezeBeforeTheFirstDeployment(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; push",
		Rows: []enginetest.Row{{
			Name:    "it needs a reason",
			Refuses: "hold -e dev",
			Exit:    cli.ExitUsage,
			Says:    "reason",
			Allows:  "hold -e dev --reason early",
		}, {
			Name:   "it keeps all Units out",
			Given:  "hold -e dev --reason early",
			Skips:  "converge -e dev --yes",
			Says:   "RESULT HELD",
			Allows: "branches; omits desired; deploy dev --lift-hold; live dev/shop/web v1 input=v1",
		}},
	}.Run(t)
}

func TestFreeze(t *testing.T) {
	const frozen = "release shop v2; deploy dev; hold -e dev --reason freeze; unit dev/cron; "
	enginetest.Table{
		Given: twoStacks,
		Rows: []enginetest.Row{{
			Name:     "a converge by name deploys published work to its end",
			Given:    "release shop v2; push; apply -e dev --authored",
			Succeeds: "hold -e dev --reason freeze",
			Then: `deploy dev --authored=false --service shop; live dev/shop/api v2; live dev/shop/web v2 input=v2; live dev/blog/api v1
				live dev/blog/web v1 input=v1; deploy dev; stderr RESULT CLEAN`,
		}, {
			Name:   "a new Unit stays out",
			Given:  frozen + "push",
			Skips:  "converge -e dev --yes",
			Says:   "would change cron (placed by operator…): freeze",
			Allows: "lift-hold -e dev; deploy dev; live dev/cron v1",
		}, {
			Name:  "an edit stays out, a rollback deploys, and an exception for one service leaves the freeze in force",
			Given: frozen + "release blog v2; push",
			Skips: "converge -e dev --yes --unit blog/api",
			Says:  "RESULT HELD",
			Allows: `rollback -e dev --to ${good} --stack shop --reason bad --yes; deploy dev --authored=false
				deploy dev --unit blog/web --lift-hold
				live dev/shop/api v1; live dev/shop/web v1 input=v1; live dev/blog/api v2; live dev/blog/web v2 input=v2
				deploy dev --unit cron; stderr RESULT HELD; live dev/cron none; lift-hold -e dev; deploy dev; live dev/cron v1`,
		}, {
			Name:    "an unknown Unit",
			Refuses: "hold -e dev --unit none --reason freeze",
			Says:    `has no Unit "none"`,
			Allows:  "hold -e dev --unit idle --reason freeze",
		}},
	}.Run(t)
}

// A printed command names its hold, and ends no other one, whenever it is run.
func TestLiftOfNamedHold(t *testing.T) {
	const frozen = `hold -e dev --reason holidays; keep freeze HOLD
		rollback -e dev --to ${good} --stack shop --reason errors --yes --converge; `
	enginetest.Table{
		Steps: holdSteps,
		Given: twoStacks + "; release shop bad; deploy dev",
		Rows: []enginetest.Row{{
			Name:      "the end of a freeze leaves a rollback",
			Given:     frozen,
			LeavesOut: "follow freeze",
			Says:      "¶…LIFTED …holidays",
			Allows: `omits ¶…LIFTED …errors; release blog v2; deploy dev; deploy dev --stack blog
				live dev/shop/api v1; live dev/shop/web v1 input=v1; live dev/blog/api v2; live dev/blog/web v2 input=v2`,
		}, {
			Name:   "the same command does not end the next freeze",
			Given:  frozen + "follow freeze; hold -e dev --reason audit",
			Skips:  "follow freeze",
			Says:   "NONE the hold…is not in force in dev",
			Allows: "status; keep audit audit; follow audit; stderr ¶…LIFTED …audit; stderr ¶…HELD …errors",
		}, {
			Name:    "a reason is no ID",
			Given:   "hold -e dev --reason audit; keep audit HOLD",
			Refuses: "lift-hold -e dev --hold audit",
			Exit:    cli.ExitUsage,
			Says:    `"audit" is not the ID of a hold`,
			Allows:  "follow audit; stderr LIFTED",
		}, {
			Name:     "without a name all holds end, and each is listed with its Units",
			Given:    frozen + "follow freeze; hold -e dev --stack blog --reason migration",
			Succeeds: "lift-hold -e dev",
			Says:     "¶…LIFTED …(errors), which kept the rollback of shop/api, shop/web",
			Then:     "stderr ¶…LIFTED …(migration), which stopped changes to blog/api, blog/web",
		}, {
			Name:    "a branch that only the checkout names",
			Given:   "hold -e dev --reason audit; branch copy desired/dev; set dev spec.refs.desired copy",
			Refuses: "lift-hold -e dev",
			Says:    "copy…main",
			Allows:  "unset dev spec.refs; lift-hold -e dev; stderr LIFTED",
		}, {
			Name:     "a lift warns of the rolled-back release that the next push deploys",
			Given:    "rollback -e dev --to ${good} --stack shop --reason errors --yes --converge",
			Succeeds: "lift-hold -e dev",
			Says:     "the next deployment of main brings back the release that dev rolled back",
		}, {
			Name:   "nothing is held",
			Skips:  "lift-hold -e dev",
			Says:   "NONE nothing holds dev",
			Allows: "hold -e dev --reason audit; lift-hold -e dev; stderr LIFTED",
		}, {
			Name:     "a fix needs no warning",
			Given:    "rollback -e dev --to ${good} --stack shop --reason errors --yes --converge; release shop fixed; push",
			Succeeds: "lift-hold -e dev",
			Then:     "stderr LIFTED; omits brings back",
		}},
	}.Run(t)
}
