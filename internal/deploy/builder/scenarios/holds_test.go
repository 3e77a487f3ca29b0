package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

func TestFrozenUnit(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/db; unit dev/app db; unit dev/cron; deploy dev --authored --partition all
			hold -e dev --unit app --reason incident`,
		Rows: []enginetest.Row{{
			Name:      "new files",
			Given:     "release app v2; release cron v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "app is left out: it is on hold",
			Allows:    "live dev/cron v2; live dev/app v1 input=v1",
		}, {
			Name:   "a new setting",
			Given:  "var dev/app size 2; push",
			Skips:  "converge -e dev --yes",
			Says:   "app is left out: it is on hold",
			Allows: "deploy dev --lift-hold; live dev/app v1 input=v1 size=2",
		}, {
			Name:   "its deletion",
			Given:  "remove dev/app; push",
			Skips:  "converge -e dev --yes --authored --partition all",
			Says:   "app is left out: it is on hold",
			Allows: "converge -e dev --yes --authored --partition all --lift-hold; live dev/app none",
		}, {
			Name:   "a lift for other Units",
			Given:  "release app v2; release cron v2; deploy dev --unit cron --lift-hold",
			Skips:  "converge -e dev --yes",
			Says:   "app is left out: it is on hold",
			Allows: "deploy dev --unit app --lift-hold; live dev/app v2 input=v1",
		}, {
			Name:   "a new Unit in a frozen environment",
			Given:  "hold -e dev --reason freeze; unit dev/web; push",
			Skips:  "converge -e dev --yes",
			Says:   "the documents would change web",
			Allows: "lift-hold -e dev; converge -e dev --yes; live dev/web v1",
		}, {
			Name: "a promotion that cannot select Units",
			Given: `set prod spec.policy.promote head; unit prod/app; unit prod/cron; push; promote -e prod; hold -e prod --unit app --reason incident; release app v2
				release cron v2; push`,
			LeavesOut: "promote -e prod",
			Says:      "app is left out: it is on hold",
			Allows:    "deploy prod; live prod/cron v2; deploy prod --unit app; live prod/app v1; promote -e prod --lift-hold --converge --yes; live prod/app v2",
		}, {
			Name: "a value that a rollback has pinned",
			Given: `lift-hold -e dev; release db v2; mark good desired/dev; deploy dev
				rollback -e dev --to ${good} --unit app --reason bad --converge --yes`,
			Skips:  "converge -e dev --yes",
			Says:   "app is left out: it is on hold",
			Allows: "live dev/app v1 input=v1; deploy dev --lift-hold; live dev/app v1 input=v2",
		}},
	}.Run(t)
}

func TestFrozenStack(t *testing.T) {
	enginetest.Table{
		Given: "stack dev/shop; stack dev/blog; deploy dev; mark good desired/dev; release shop v2; deploy dev",
		Rows: []enginetest.Row{{
			Name: "a freeze after a rollback and an exception",
			Given: `hold -e dev --reason freeze; unit dev/cron; release blog v2; push
				rollback -e dev --to ${good} --stack shop --reason bad; deploy dev --authored=false; live dev/shop/web v1 input=v1
				deploy dev --unit blog/web --lift-hold; live dev/blog/web v2 input=v2`,
			Skips:  "converge -e dev --yes --unit cron",
			Says:   "RESULT HELD",
			Allows: "lift-hold -e dev; deploy dev; live dev/cron v1",
		}, {
			Name: "new values without documents",
			Given: `set template spec.unitTemplates.web.spec.source.inputs [main.tf]; deploy dev
				hold -e dev --unit blog/web --reason busy; release blog v3; deploy dev --unit blog/api`,
			LeavesOut: "converge -e dev --yes --authored=false",
			Says:      "blog/web: this Unit keeps its old values until the hold is lifted",
			Allows:    "live dev/blog/api v3; live dev/blog/web v1 input=v1; deploy dev --lift-hold; live dev/blog/web v3 input=v3",
		}},
	}.Run(t)
}

func TestHeldService(t *testing.T) {
	enginetest.Table{
		Given: `stack dev/shop; stack dev/blog; deploy dev
			hold -e dev --stack shop --reason incident`,
		Rows: []enginetest.Row{{
			Name:      "beside another",
			Given:     "release shop v2; release blog v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "shop…incident",
			Allows:    "live dev/shop/api v1; live dev/blog/api v2; deploy dev --lift-hold; live dev/shop/api v2",
		}, {
			Name:   "selected alone",
			Given:  "release shop v2; push",
			Skips:  "converge -e dev --yes --stack shop",
			Says:   "the documents would change shop/api",
			Allows: "converge -e dev --yes --stack shop --lift-hold; live dev/shop/api v2",
		}, {
			Name: "with a template that no longer fits it",
			Given: `set template spec.parameters [{name: size, type: string}]
				set template spec.unitTemplates.api.spec.terraform.variables.size {fromParameter: {name: size}}
				set dev/shop spec.parameters.size big; set dev/blog spec.parameters.size big; push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "blog is left out: the new version of its template does not fit another service that is left out: the change to the StackTemplate service cannot be applied without shop",
			Allows:    "live dev/blog/api v1; deploy dev --lift-hold; live dev/blog/api v1 size=big",
		}, {
			Name:      "with a template that loses a Unit, until the other Stack uses a copy",
			Given:     "unset template spec.unitTemplates.web; release blog v2; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "blog is left out…let its Stack use a copy of the template under another name",
			Allows: `copy template deployment/stack-templates/next.yaml; set deployment/stack-templates/next.yaml metadata.name next
				set dev/blog spec.template next; deploy dev; live dev/blog/api v2; live dev/shop/web v1 input=v1`,
		}, {
			Name: "with an output that another needs",
			Given: `set dev/shop spec.overrides.api.terraform {variables: {size: 2}, observeOutputs: [release, size]}; unit dev/app
				var dev/app input {fromReceipt: {unit: shop/api, pointer: /outputs/size}}; push`,
			LeavesOut: "converge -e dev --yes",
			Says:      "app needs the new version of shop/api, which is left out",
			Allows:    "live dev/app none; deploy dev --lift-hold; live dev/app v1 input=2",
		}},
	}.Run(t)
}

func TestRequestLeavesOutAService(t *testing.T) {
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do("unit dev/db; unit dev/app; push")
	request := apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD",
		LeaveOut: selection.Unreviewed([]string{"app"}, "it failed earlier")}
	_, err := w.Engine().Apply(t.Context(), request)
	w.Check(err)
	w.Do("deploy dev --authored=false; live dev/db v1; live dev/app none")
}
