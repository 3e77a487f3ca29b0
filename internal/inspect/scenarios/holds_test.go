package scenarios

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

const promote = "promote -e prod --converge --yes"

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
			Name:     "another service is released around it",
			Given:    releases + "hold -e prod --stack shop --reason audit",
			Succeeds: "predicts app | shop/api shop/web",
			Then:     "next prod; live prod/app v2; live prod/shop/api v1; next prod; next prod; live prod/shop/api v2",
		}, {
			Name:     "a service that needs the held one waits with it",
			Given:    "unit dev/db; unit prod/db; deploy dev; " + promote + "; hold -e prod --unit db --reason audit; " + readsNewOutput,
			Succeeds: "predicts app | db shop/api",
			Then:     "next prod; live prod/app v2; live prod/shop/api v1; next prod; next prod; live prod/shop/api v1 size=2",
		}, {
			Name:     "a selection lists only its own",
			Given:    releases + "hold -e prod --reason freeze",
			Succeeds: "status -e prod --unit app",
			Then:     "stdout would not bring: app:; omits shop/api: source",
		}, {
			Name:     "a hold on an unchanged service stops nothing",
			Given:    "release app v2; deploy dev; hold -e prod --stack shop --reason audit",
			Succeeds: "predicts app |",
			Then:     "next prod; live prod/app v2",
		}, {
			Name:     "a fix waits for the end of a rollback's hold",
			Given:    releases + promote + "; rollback -e prod --unit app --to previous --reason errors --converge --yes; release app v3; deploy dev",
			Succeeds: "predicts | app",
			Then:     promote + "; live prod/app v1; next prod; next prod; live prod/app v3",
		}, {
			Name: "a held consumer gets no promoted value, although the promotion of its producer starts",
			Given: `var prod/app size {fromPromotion: {unit: app, pointer: /terraform/variables/size}}; var dev/app size 1
				var prod/app input {fromReceipt: {unit: shop/api, pointer: /outputs/release}}; deploy dev; ` + promote + `
				hold -e prod --unit app --reason audit; var dev/app size 2; release shop v2; deploy dev`,
			Succeeds: "predicts shop/api shop/web | app",
			Then:     "next prod; live prod/shop/api v2; live prod/app v1 input=v1 size=1",
		}, {
			Name:     "a new Stack is kept out",
			Given:    "hold -e prod --reason freeze; stack dev/blog; stack prod/blog; deploy dev",
			Succeeds: "predicts | blog",
			Then:     promote + "; live prod/blog/api none; next prod; next prod; live prod/blog/api v1",
		}},
	}.Run(t)
}

// readsNewOutput gives db a new output, which shop reads, and releases app.
const readsNewOutput = `var dev/db size 2; var prod/db size 2; release app v2
	set dev/db spec.terraform.observeOutputs [release, size]; set prod/db spec.terraform.observeOutputs [release, size]
	set template spec.unitTemplates.api.spec.terraform.variables.size {fromReceipt: {unit: db, pointer: /outputs/size}}; deploy dev`

func TestAdviceAfterALift(t *testing.T) {
	const waiting = "hold -e prod --reason freeze; release app v2; release cron v2; deploy dev; "
	enginetest.Table{
		Steps: predictionSteps,
		Given: "unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy.promote proven; deploy dev; " + promote,
		Rows: []enginetest.Row{{
			Name:     "a promoted environment is promoted",
			Given:    waiting,
			Succeeds: "lift-hold -e prod",
			Says:     "the next promotion from dev changes app, cron in prod",
			Then:     "follow; live prod/app v2; live prod/cron v2",
		}, {
			Name:     "from the source of its last promotion",
			Given:    "copy dev deployment/environments/qa/environment.yaml; set qa metadata.name qa; set prod spec.promotion.allowedSources [qa, dev]; " + waiting,
			Succeeds: "lift-hold -e prod",
			Then:     "follow; live prod/app v2",
		}, {
			Name:     "around the hold that remains",
			Given:    waiting,
			Succeeds: "lift-hold -e prod --unit app",
			Says:     "the next promotion from dev changes app in prod",
			Then:     "follow; live prod/app v2; live prod/cron v1",
		}, {
			Name:     "not if that hold stops every change",
			Given:    "hold -e prod --reason freeze; release cron v2; deploy dev",
			Succeeds: "lift-hold -e prod --unit app",
			Says:     "the next promotion from dev still stops at the hold on cron",
			Then:     "omits NEXT; " + promote + "; live prod/cron v1",
		}, {
			Name:     "without a service that has failed in the source",
			Given:    waiting + "release app v3; push; break dev/app; ! converge -e dev --yes",
			Succeeds: "lift-hold -e prod",
			Says:     "the next promotion from dev changes cron in prod",
			Then:     "follow; live prod/app v1; live prod/cron v2",
		}, {
			Name:     "not if the source has failed",
			Given:    waiting + "release app v3; release cron v3; push; break dev/app; break dev/cron; ! converge -e dev --yes",
			Succeeds: "lift-hold -e prod",
			Says:     "the next promotion waits until dev has deployed app",
			Then:     "omits NEXT; ! " + promote,
		}, {
			Name:     "not if it would bring back a rolled-back release",
			Given:    "release app v2; deploy dev; " + promote + "; rollback -e prod --unit app --to previous --reason errors --converge --yes",
			Succeeds: "lift-hold -e prod",
			Says:     "the next promotion from dev changes nothing in prod",
			Then:     "omits NEXT; " + promote + "; live prod/app v1",
		}, {
			Name:     "published work needs only a converge",
			Given:    "release app v2; deploy dev; promote -e prod; hold -e prod --reason freeze",
			Succeeds: "lift-hold -e prod",
			Then:     "stderr gitopsctr converge; follow; live prod/app v2",
		}, {
			Name:     "any other environment is converged",
			Given:    "hold -e dev --reason freeze; release app v2; push",
			Succeeds: "lift-hold -e dev",
			Says:     "the next deployment of main changes app in dev",
			Then:     "follow; live dev/app v2",
		}, {
			Name:     "unless another hold refuses that",
			Given:    "hold -e dev --reason freeze; release app v2; push",
			Succeeds: "lift-hold -e dev --unit cron",
			Says:     "the next deployment of main still stops at the hold on app",
			Then:     "omits NEXT; deploy dev; stderr RESULT HELD; live dev/app v1",
		}, {
			Name:     "or there is nothing to deploy",
			Given:    "hold -e dev --reason freeze",
			Succeeds: "lift-hold -e dev",
			Says:     "main has no edits that wait",
			Then:     "omits NEXT; deploy dev; ran none",
		}},
	}.Run(t)
}

func TestAdviceAfterARollback(t *testing.T) {
	const (
		rollback = "rollback -e dev --unit app --to previous --reason errors --yes"
		restored = "stderr RESULT CLEAN; live dev/app v1"
	)
	enginetest.Table{
		Steps: predictionSteps,
		Given: "unit dev/app; unit dev/cron; deploy dev; release app v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "the rollback names the converge without documents",
			Succeeds: rollback,
			Says:     "1 unit ready (app): the rollback is not deployed yet…gitopsctr converge -e dev --authored=false",
			Then:     "deploy dev --authored=false; " + restored,
		}, {
			Name:     "so does status",
			Given:    rollback,
			Succeeds: "next dev",
			Then:     restored,
		}, {
			Name:     "and after the rollback has failed",
			Given:    "break dev/app; ! " + rollback + " --converge; mend dev/app",
			Succeeds: "next dev",
			Then:     restored,
		}, {
			Name:     "the retry of another Unit applies its fix",
			Given:    "release cron v2; push; break dev/cron; ! converge -e dev --yes; mend dev/cron; " + rollback + " --converge; release cron v3; push",
			Succeeds: "next dev",
			Then:     restored + "; live dev/cron v3",
		}, {
			Name:     "reverted documents are not refused",
			Given:    rollback + "; release app v1; push",
			Succeeds: "status -e dev",
			Then:     "omits --authored=false; follow; " + restored,
		}, {
			Name:     "a plain converge still deploys the rollback, and is held",
			Given:    rollback,
			Succeeds: "deploy dev",
			Says:     "RESULT HELD",
			Then:     "live dev/app v1",
		}},
	}.Run(t)
}
