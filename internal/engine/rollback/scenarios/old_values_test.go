package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	keepsOldValues = "this Unit keeps its old values until the hold is lifted"
	ifBroken       = "if the old values no longer work"

	// beforeTheMove has the Stack shop and the direct Unit app, which read the address of db, in dev and in a promoted prod.
	beforeTheMove = `unit dev/db; unit prod/db; unit dev/app db; unit prod/app db; stack dev/shop; stack prod/shop
		set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/release}}
		set dev spec.policy {serviceUnits: {db: [db], app: [app]}}
		set prod spec.policy {promote: proven, changesBy: promotion, serviceUnits: {db: [db], app: [app]}}
		ship`
	move         = "release db moved; release app bad; release shop bad; ship"
	rollBackApp  = "rollback -e prod --service app --to previous --reason errors --yes"
	rollBackShop = "rollback -e prod --service shop --to previous --reason errors --yes"
)

var (
	advisedSteps   = regexp.MustCompile(ifBroken + `.*(?:\s+then, .*)+`)
	advisedCommand = regexp.MustCompile(`gitopsctr (.*)`)
)

var oldValueSteps = map[string]enginetest.Step{
	// follow runs the steps of the first warning about old values. Their converge must run its argument, which is that of ran.
	"follow":         func(w *enginetest.World, units string) { followSteps(w, "%s --yes; ran "+units) },
	"follow-failing": func(w *enginetest.World, _ string) { followSteps(w, "! %s --yes") },
}

// followSteps runs the commands of a warning. converge is the format of the steps for that command.
func followSteps(w *enginetest.World, converge string) {
	steps := advisedSteps.FindString(w.Output())
	if steps == "" {
		w.Check(errors.New("no warning has the steps"))
	}
	for _, match := range advisedCommand.FindAllStringSubmatch(steps, -1) {
		command := match[1]
		if strings.HasPrefix(command, "converge") {
			command = fmt.Sprintf(converge, command)
		}
		w.Do(command)
	}
}

func TestStepsToThePresentValues(t *testing.T) {
	hosttest.Long(t)
	const omitted = "prints " + keepsOldValues + "; omits " + ifBroken
	enginetest.Table{
		Steps: oldValueSteps,
		Given: beforeTheMove + "; " + move,
		Rows: []enginetest.Row{{
			Name:     "a direct Unit keeps its release, and is on hold again",
			Succeeds: rollBackApp + " --converge",
			Then: `live prod/app v1 input=v1; follow prod/app; live prod/app v1 input=moved
				release app worse; release shop v3; ship; live prod/app v1 input=moved; live prod/shop/api v3 input=moved`,
		}, {
			Name:     "the Unit of a Stack",
			Succeeds: rollBackShop + " --converge",
			Then: `follow prod/shop/api; live prod/shop/api v1 input=moved; live prod/shop/web v1 input=v1
				release shop worse; release app v3; ship; live prod/shop/api v1 input=moved; live prod/app v3 input=moved`,
		}, {
			Name:     "a rollback that is not deployed never deploys the old value",
			Succeeds: rollBackApp,
			Then:     "live prod/app bad input=moved; follow prod/app; live prod/app v1 input=moved",
		}, {
			Name:     "the hold lets a failed converge be repeated",
			Given:    "break prod/app",
			Succeeds: rollBackApp,
			Then:     "follow-failing; mend prod/app; converge -e prod --yes --unit app; live prod/app v1 input=moved",
		}, {
			Name:     "the hold lets a blocked converge be approved",
			Given:    "set prod spec.policy.reviewedPlan require; push; " + rollBackApp + " --converge",
			Succeeds: "status -e prod",
			Then: `follow-failing; live prod/app v1 input=v1; ! converge -e prod --yes --unit app; converge -e prod --yes --approve ${code}
				live prod/app v1 input=moved`,
		}, {
			Name:     "behind a change gate, after the merge",
			Given:    "set prod spec.changeGate pullRequest; push",
			Succeeds: rollBackApp,
			Then:     omitted + "; merge prod; converge -e prod --yes; follow none; merge prod; converge -e prod --yes --unit app; live prod/app v1 input=moved",
		}, {
			Name:     "the lift names the hold of the rollback, and so leaves a later one",
			Succeeds: rollBackApp,
			Says:     "¶" + ifBroken + ": gitopsctr lift-hold --environment prod --hold … --unit app¶",
		}, {
			Name:     "pushes deploy the environment",
			Given:    "rollback -e dev --service shop --to previous --reason errors --converge --yes; prints first revert; release shop v1; push",
			Succeeds: "status -e dev",
			Then:     "omits gitopsctr hold; follow dev/shop/api dev/shop/web; live dev/shop/api v1 input=moved; release shop v3; deploy dev; live dev/shop/web v3 input=v3",
		}, {
			Name:     "a preview has no hold to lift",
			Succeeds: rollBackApp + " --dry-run",
			Then:     omitted,
		}, {
			Name:     "a manual hold",
			Given:    "hold -e prod --unit app --reason freeze",
			Succeeds: rollBackApp,
			Then:     omitted,
		}, {
			Name:     "a producer whose last change is not deployed",
			Given:    "release db v3; deploy dev; break prod/db; ! promote -e prod --converge --yes",
			Succeeds: rollBackApp,
			Then:     omitted + "; mend prod/db; converge -e prod --yes --unit db; status -e prod; follow prod/app; live prod/app v1 input=v3",
		}, {
			Name: "a pinned Artifact",
			Given: `image dev/build app; unit dev/cron; image dev/build cron; deploy dev; mark good desired/dev
				release build v2; release db v3; deploy dev`,
			Succeeds: "rollback -e dev --unit app --to ${good} --reason errors --converge --yes",
			Then:     "prints build has changed; " + omitted,
		}},
	}.Run(t)
}

func TestRollbackOverRenamedOutput(t *testing.T) {
	hosttest.Long(t)
	const reference = " {fromReceipt: {unit: db, pointer: /outputs/size}}"
	steps := `var dev/db size v1; var prod/db size v1; release app bad; release shop bad
		set dev/db spec.terraform.observeOutputs [size]; set prod/db spec.terraform.observeOutputs [size]
		var dev/app input` + reference + "; var prod/app input" + reference + `
		set template spec.unitTemplates.api.spec.terraform.variables.input` + reference
	const settled = "; prints db no longer has /outputs/release; omits " + ifBroken + "; omits gitopsctr promote; unchanged converge -e prod --yes --fail-on waiting"
	enginetest.Table{
		Steps: oldValueSteps,
		Given: beforeTheMove + "; " + steps + "; ship",
		Rows: []enginetest.Row{{
			Name:     "a direct Unit",
			Succeeds: rollBackApp + " --converge --fail-on waiting",
			Then:     "live prod/app v1 input=v1" + settled,
		}, {
			Name:     "a Stack",
			Succeeds: rollBackShop + " --converge --fail-on waiting",
			Then:     "live prod/shop/api v1 input=v1" + settled,
		}, {
			Name:    "it waits once the hold is lifted",
			Given:   rollBackShop + " --converge; lift-hold -e prod",
			Refuses: "converge -e prod --yes --fail-on waiting",
			Says:    "db no longer has /outputs/release",
			Allows:  "release shop fixed; ship; live prod/shop/api fixed input=v1",
		}},
	}.Run(t)
}
