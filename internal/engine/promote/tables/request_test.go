package tables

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
		Given: `stack dev/shop; stack dev/blog; stack prod/shop; stack prod/blog; set prod spec.policy {promote: proven, services: named}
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
