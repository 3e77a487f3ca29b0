package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// prod has run the tag v1. dev has run v2 with new files of app and a new image of web, and v3 with newer ones and the service search.
// main also has a new setting for prod.
func TestReleasesByName(t *testing.T) {
	hosttest.Long(t)
	const (
		ship     = "promote -e prod --converge --yes "
		rollBack = "rollback -e prod --reason bad --yes "
		mixed    = ship + "--release v2; " + ship + "--unit web --release ${v3}; "
	)
	enginetest.Table{
		Given: `unit dev/app; unit prod/app; unit dev/web; unit prod/web; var dev/web image i1; var prod/web image {fromPromotion: {}}
			var prod/web size small; set prod spec.policy.promote proven; tag v1; deploy dev; ` + ship + `
			release app v2; var dev/web image i2; tag v2; deploy dev
			release app v3; var dev/web image i3; var prod/web size large; unit dev/search; unit prod/search; tag v3; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "a promotion brings the settings of HEAD, and no later release or service",
			Succeeds: ship + "--release v2",
			Then:     "live prod/app v2; live prod/web v1 image=i2 size=large; live prod/search none",
		}, {
			Name:    "a release is no setting",
			Refuses: "promote -e prod --settings --release v2",
			Exit:    cli.ExitUsage,
			Says:    "--settings cannot be used together with --release",
			Allows:  ship + "--settings; live prod/web v1 image=i1 size=large",
		}, {
			Name:    "a rollback needs a release that the selection has run, and does not run now",
			Given:   mixed + rollBack + "--to v2 --converge; live prod/web v1 image=i2 size=large",
			Refuses: rollBack + "--to v2",
			Says:    "prod already runs v2",
			Allows:  "unchanged ! " + rollBack + "--to v3 --unit app; stderr prod has not run v3 (other files or documents: app)",
		}, {
			Name:     "previous passes over a withdrawn image, and goes back once until it is deployed",
			Given:    mixed + rollBack + "--to v2 --converge; " + rollBack + "--to previous --unit web",
			Succeeds: rollBack + "--to previous --unit web --converge",
			Then: "live prod/web v1 image=i1 size=small; live prod/app v2; ! " + rollBack + "--to previous --unit web; " +
				"stderr prod has no previous state of web; ! " + rollBack + "--to previous --unit wbe; stderr did you mean",
		}, {
			Name: "a hotfix is a release of its own, and a later setting is a state of its own",
			Given: ship + "--release v2; checkout fix v2; release app fixed; push; checkout main; ! " + ship + "--unit app --hotfix fix; " +
				"converge -e prod --yes --approve ${code}; var prod/app size 2; push; " + ship + "--unit app --settings; live prod/app fixed size=2",
			Succeeds: rollBack + "--unit app --to v2 --converge",
			Then:     "live prod/app v2; " + rollBack + "--unit app --to fix --converge; live prod/app fixed",
		}},
	}.Run(t)
}

// The merges of a gate have no trailers. app has no files, and its releases differ in a value of the Environment.
func TestReleasesBehindAGate(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			// merged COMMAND proposes a change, merges it with a merge commit and deploys it.
			"merged": func(w *enginetest.World, command string) {
				w.Do("push; " + command + " -e dev --yes")
				merge := w.At("candidate")
				merge.Parents, merge.Message = []string{w.Revision("desired/dev"), w.Revision("candidate")}, "Merge\n"
				revision, err := w.Remote.Store(merge)
				w.Check(err)
				w.Remote.SetBranch("gitopsctr/desired/dev", revision)
				w.Do("converge -e dev --authored=false --yes")
			},
			"runs": enginetest.Macro("status -e dev; omits READY; show desired/dev:units/app.yaml; stdout VERSION: $1"),
		},
		Given: `write deployment/environments/dev/units/app.yaml apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: app}
			set dev/app spec {inputs: {VERSION: {fromEnvironment: {pointer: /parameters/version}}, RUNTIME: 1.10}, commands: {apply: "true"}}
			set dev spec {changeGate: pullRequest, parameters: {version: one}}; merged converge
			replace dev one two; tag v2; merged converge; replace dev two three; merged converge`,
		Rows: []enginetest.Row{{
			Name:     "a rollback finds a tag, and withdraws the release that it replaces",
			Succeeds: "merged rollback --to v2 --reason bad",
			Then: `runs two; history --complete -e dev; stdout ¶…[rolled back: bad]¶; omits rolled back: bad…rolled back: bad
				merged rollback --to previous --reason worse; runs one`,
		}},
	}.Run(t)
}
