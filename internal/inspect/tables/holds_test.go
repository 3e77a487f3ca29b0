package tables

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var nextCommand = regexp.MustCompile(`NEXT +(?:[^\n]*: )?gitopsctr (.*)`)

var predictionSteps = map[string]enginetest.Step{
	// follow runs the last command that was printed as NEXT.
	"follow": func(w *enginetest.World, _ string) {
		commands := nextCommand.FindAllStringSubmatch(w.Output(), -1)
		if commands == nil {
			w.T.Fatalf("no next command:\n%s", w.Output())
		}
		command := commands[len(commands)-1][1]
		if !strings.HasPrefix(command, "lift-hold") {
			command += " --yes"
		}
		w.Do(command)
	},
	// predicts BROUGHT | HELD asserts the Units of the next promotion to prod.
	"predicts": func(w *enginetest.World, want string) {
		type changes []struct{ Unit string }
		var status struct {
			Promotion struct{ Changes, Held changes }
		}
		w.Do("unchanged status -e prod -o json")
		w.Check(json.Unmarshal([]byte(w.Stdout), &status))
		var got []string
		for _, c := range slices.Concat(status.Promotion.Changes, changes{{"|"}}, status.Promotion.Held) {
			got = append(got, c.Unit)
		}
		if got := strings.Join(slices.Compact(got), " "); got != want {
			w.T.Errorf("want the promotion %q, got %q", want, got)
		}
	},
	"next": enginetest.Macro("status -e $1; follow"),
}

const (
	promote     = "promote -e prod --converge --yes"
	independent = "set prod spec.policy.services independent; push; "
)

func TestNextPromotionUnderHold(t *testing.T) {
	const releases = "release app v2; release shop v2; deploy dev; "
	enginetest.Table{
		Steps: predictionSteps,
		Given: `unit dev/app; stack dev/shop; unit prod/app; stack prod/shop; set prod spec.policy.promote proven; deploy dev
			` + promote,
		Rows: []enginetest.Row{{
			Name:   "a freeze stops everything",
			Given:  releases + "hold -e prod --reason freeze",
			Skips:  "status -e prod",
			Prints: "On hold, so promoting dev to prod would not bring: app: source",
			Then:   "omits would bring; predicts | app shop/api shop/web; unchanged " + promote,
			Allows: "next prod; predicts app shop/api shop/web |; next prod; live prod/app v2; live prod/shop/web v2 input=v2",
		}, {
			Name:     "a hold on one service stops the whole promotion, and a selection releases the other",
			Given:    releases + "hold -e prod --unit app --reason audit",
			Succeeds: "predicts | app shop/api shop/web",
			Then:     "unchanged " + promote + "; next prod; live prod/app v1; live prod/shop/web v2 input=v2",
		}, {
			Name:     "an independent service is released around it",
			Given:    independent + releases + "hold -e prod --stack shop --reason audit",
			Succeeds: "predicts app | shop/api shop/web",
			Then:     "next prod; live prod/app v2; live prod/shop/api v1; next prod; next prod; live prod/shop/api v2",
		}, {
			Name:     "a service that needs the held one waits with it",
			Given:    independent + "unit dev/db; unit prod/db; deploy dev; " + promote + "; hold -e prod --unit db --reason audit; " + readsNewOutput,
			Succeeds: "predicts app | db shop/api",
			Then:     "next prod; live prod/app v2; live prod/shop/api v1; next prod; next prod; live prod/shop/api v1 size=2",
		}, {
			Name:     "a hold on an unchanged service stops nothing",
			Given:    "release app v2; deploy dev; hold -e prod --stack shop --reason audit",
			Succeeds: "predicts app |",
			Then:     "next prod; live prod/app v2",
		}, {
			Name:     "a fix waits for the end of a rollback's hold",
			Given:    independent + releases + promote + "; rollback -e prod --unit app --to previous --reason errors --converge --yes; release app v3; deploy dev",
			Succeeds: "predicts | app",
			Then:     promote + "; live prod/app v1; next prod; next prod; live prod/app v3",
		}, {
			Name:     "a new Stack is kept out",
			Given:    independent + "hold -e prod --reason freeze; stack dev/blog; stack prod/blog; deploy dev",
			Succeeds: "predicts | blog",
			Then:     promote + "; live prod/blog/api none; next prod; next prod; live prod/blog/api v1",
		}},
	}.Run(t)
}

// readsNewOutput gives db a new output, which shop reads, and releases app.
const readsNewOutput = `var dev/db size 2; var prod/db size 2; release app v2
	set dev/db spec.terraform.observeOutputs [release, size]; set prod/db spec.terraform.observeOutputs [release, size]
	set template spec.unitTemplates.api.spec.terraform.variables.size {fromReceipt: {unit: db, pointer: /outputs/size}}; deploy dev`
