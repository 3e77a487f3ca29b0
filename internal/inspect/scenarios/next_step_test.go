package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestNextStepMovesTheEnvironmentForward(t *testing.T) {
	enginetest.Table{
		Steps: nextSteps,
		Given: "services; push",
		Rows: []enginetest.Row{{
			Name: "before the first promotion",
			Given: `take-next prod; stdout Deployment status for dev; take-next dev --yes; take-next prod --yes; stderr RESULT
				omits RESULT…RESULT`,
			Succeeds: "promote -e prod --converge --yes",
			Says:     "RESULT",
			Then:     "omits RESULT…RESULT; live prod/orders/web v1 input=v1; live prod/billing/web v1 input=v1",
		}, {
			Name: "under a hold on one service: first the other service, then the hold",
			Given: `ship; hold -e dev --stack orders --reason incident; hold -e prod --stack orders --reason incident; release orders v2
				release billing v2; push`,
			Succeeds: "describe unit billing/api -e dev",
			Prints:   "State: UNDEPLOYED: its pushed changes are not deployed Next: gitopsctr converge -e dev applies",
			Then: `take-next dev --yes; live dev/orders/web v1 input=v1; live dev/billing/web v2 input=v2; take-next dev
				take-next dev --yes
				take-next prod --yes; live prod/orders/web v1 input=v1; live prod/billing/web v2 input=v2
				take-next prod; take-next prod --yes; live prod/orders/web v2 input=v2`,
		}, {
			Name: "a blocked hotfix",
			Given: `ship; checkout fix main; release orders fixed; push; checkout main
				promote -e prod --stack orders --specification-revision ${fix} --yes`,
			Blocks: "converge -e prod --yes",
			Says:   "blocked",
			Then: `job operation=status environment=prod
				stdout --unit orders/api --approve CODE…orders/api… is blocked: its plan needs an approval`,
			Allows: "take-next prod --yes; live prod/orders/api fixed",
		}, {
			Name:     "a rollback that is published",
			Given:    "deploy dev; mark good desired/dev; release orders v2; deploy dev",
			Succeeds: "rollback -e dev --stack orders --reason errors --to ${good} --yes",
			Then: `take-next dev --yes; live dev/orders/web v1 input=v1; take-next dev; take-next dev --yes
				live dev/orders/web v2 input=v2`,
		}, {
			Name:   "a failure with a pushed fix",
			Given:  "deploy dev; release billing broken; push; break dev/billing/api",
			Blocks: "converge -e dev --stack billing --yes",
			Says:   "the Unit is broken",
			Allows: `mend dev/billing/api; release billing v3; push; take-next dev --yes; live dev/billing/api v3; take-next dev --yes
				live dev/billing/web v3 input=v3`,
		}, {
			Name:     "a deletion",
			Given:    "deploy dev; remove dev/billing; push",
			Succeeds: "delete removed -e dev --yes",
			Then:     "take-next dev --yes; live dev/billing/api none",
		}, {
			Name:     "a change gate",
			Given:    "deploy dev; release orders v3; gate dev; take-next dev --yes",
			Succeeds: "status -e dev",
			Prints:   "NEXT …merge the pull request of the candidate gitopsctr/candidates/dev/",
			Then:     "merge dev; take-next dev --yes; live dev/orders/api v3",
		}},
	}.Run(t)
}

var nextSteps = map[string]enginetest.Step{
	// take-next ENVIRONMENT [FLAG...] runs the command in the NEXT line of status, with the last approval code.
	"take-next": func(w *enginetest.World, args string) {
		environment, flags, _ := strings.Cut(args, " ")
		w.Do("status -e " + environment)
		command := regexp.MustCompile(`NEXT +gitopsctr (.*)`).FindStringSubmatch(w.Stdout)
		if command == nil {
			w.T.Fatalf("status names no command:\n%s", w.Output())
		}
		w.Do(strings.ReplaceAll(command[1], "CODE", w.Code()) + " " + flags)
	},
}
