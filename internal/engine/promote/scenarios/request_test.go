package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// requestSteps has one step: "follow OPERATION" runs the first printed command of that operation.
var requestSteps = map[string]enginetest.Step{
	"follow": func(w *enginetest.World, operation string) {
		name, flags, _ := strings.Cut(operation, " ")
		command := regexp.MustCompile(`gitopsctr (` + name + ` [^();\n]*)`).FindStringSubmatch(w.Output())
		if command == nil {
			w.T.Fatalf("no %s is offered:\n%s", name, w.Output())
		}
		w.Do(command[1] + " " + flags)
	},
}

func TestLiftKeepsTheSelection(t *testing.T) {
	const staysFrozen = "; promote -e prod --service blog --converge --yes; live prod/blog/api v1"
	enginetest.Table{
		Steps: requestSteps,
		Given: `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; set prod spec.policy {promote: proven}
			deploy dev; promote -e prod --converge --yes; hold -e prod --reason freeze; release shop v2; release blog v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "a promotion",
			Skips:  "promote -e prod --service shop --converge --yes",
			Says:   "gitopsctr lift-hold --environment prod --hold … --service shop",
			Allows: "follow lift-hold; follow promote --yes; live prod/shop/api v2" + staysFrozen,
		}, {
			Name:   "a new service",
			Given:  "stack dev/search; stack prod/search; deploy dev",
			Skips:  "promote -e prod --service search --converge --yes",
			Says:   "--unit search/api,search/web",
			Allows: "follow lift-hold; promote -e prod --service search --converge --yes; live prod/search/api v1" + staysFrozen,
		}, {
			Name:   "a converge",
			Given:  "hold -e dev --reason freeze; release shop v3; release blog v3; push",
			Skips:  "converge -e dev --service shop --yes",
			Says:   "gitopsctr lift-hold --environment dev --hold … --service shop",
			Allows: "follow lift-hold; deploy dev --service shop; live dev/shop/api v3; deploy dev --service blog; live dev/blog/api v2",
		}, {
			Name:   "a run without a selection ends the freeze",
			Skips:  "promote -e prod --converge --yes",
			Says:   "gitopsctr lift-hold",
			Allows: "follow lift-hold; promote -e prod --converge --yes; live prod/blog/api v2",
		}, {
			Name:    "a misspelt Unit is not new",
			Refuses: "lift-hold -e prod --unit serch/api",
			Says:    "serch/api",
			Allows:  "lift-hold -e prod --unit shop/api",
		}},
	}.Run(t)
}

func TestAdviceAboutTheSource(t *testing.T) {
	enginetest.Table{
		Steps: requestSteps,
		Given: "unit dev/app; unit prod/app; set prod spec.policy {promote: proven}; deploy dev; tag v1",
		Rows: []enginetest.Row{{
			Name:    "a tag in its place",
			Refuses: "promote -e prod --from-environment v1",
			Says:    "put the source before it: dev@v1",
			Allows:  "promote -e prod --release v1",
		}, {
			Name: "a target without a release",
			Given: `copy prod deployment/environments/canary/environment.yaml; set canary metadata.name canary; unit canary/app
				set prod spec.promotion.allowedSources [canary]; push`,
			Refuses: "promote -e prod --converge --yes",
			Says:    "gitopsctr promote --environment canary --converge",
			Allows:  "follow promote --yes; promote -e prod --converge --yes; live prod/app v1",
		}},
	}.Run(t)
}

// A desired commit of the source names a release as a tag does.
func TestNamedStateThatWasWithdrawn(t *testing.T) {
	const rollBack = "rollback -e dev --unit app --to previous --reason errors --converge --yes"
	const promote = "promote -e prod --release ${bad} --converge --yes"
	enginetest.Table{
		Given: `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy {promote: proven}
			deploy dev; promote -e prod --converge --yes; release app v2; release cron v2; deploy dev; mark bad desired/dev`,
		Rows: []enginetest.Row{{
			Name:    "a rollback",
			Given:   rollBack,
			Refuses: promote,
			Says:    "dev has rolled back app (errors)",
			Allows:  promote + " --unit cron; live prod/cron v2; live prod/app v1",
		}, {
			Name:     "the target has it already",
			Given:    promote + " --unit app; " + rollBack,
			Succeeds: promote,
			Then:     "live prod/cron v2",
		}, {
			Name:     "a later release",
			Given:    "release app v1; deploy dev",
			Succeeds: promote,
			Then:     "live prod/app v2",
		}},
	}.Run(t)
}
