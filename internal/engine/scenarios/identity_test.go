package scenarios

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The tests in this file put every consumer of a version against every kind of edit.

const (
	ownSetting     = "own setting"
	foreignSetting = "foreign setting"
)

// editKinds have a step that takes the new content.
var editKinds = []struct {
	name, step   string
	isNewVersion bool
}{
	{"own file", "release app", true},
	{"shared module", "release shared", true},
	{"link target", "release linked", true},
	{ownSetting, "zone prod/app", true},
	{foreignSetting, "zone dev/app", false},
	{"unrelated commit", "write README", false},
}

const (
	runsFirst  = "live prod/app v1 linked=v1 shared=v1 zone=a"
	runsSecond = "live prod/app v2 linked=v1 shared=v1 zone=a"
	restore    = "rollback -e prod --unit app --reason errors --converge --yes --to "
)

// versionConsumers start when prod has run two releases. EDIT stands for the step of an edit. The steps differs follow a new version, and
// same any other edit.
var versionConsumers = []struct {
	name, given, differs, same string
	promoted                   bool
	// hashes is set for a token that contains the input hash, so that those of earlier releases stay valid.
	hashes bool
	// seeksFix is set if the consumer asks whether withdrawn code was fixed, which no setting does.
	seeksFix bool
}{
	{name: "run", given: "EDIT v3; ship", differs: "ran prod/app", same: "ran none"},
	{name: "plan", given: "EDIT v3; push; plan -e prod", differs: "prints 1 to change", same: "omits 1 to change"},
	{name: "status", given: "EDIT v3; commit Third; push; status -e prod", differs: "prints UNDEPLOYED", same: "omits UNDEPLOYED"},
	{name: "history", given: "EDIT v3; ship; history -e prod --service app",
		differs: "prints ¶…deployed…Second", same: "prints ¶…live…Second; omits ¶…deployed…Second"},
	{name: "previous", given: "EDIT v3; ship; " + restore + "previous", differs: runsSecond, same: runsFirst},
	{name: "previous after promotions", promoted: true, given: "EDIT v3; ship; " + restore + "previous", differs: runsSecond, same: runsFirst},
	{name: "a revert", given: "EDIT v3; release app v4; ship; release app v2; EDIT v3; ship; history -e prod --service app",
		differs: "omits reverted", same: "prints reverted"},
	{name: "a named release", given: "EDIT v3; tag skipped; release app v4; ship",
		differs: "unchanged ! " + restore + "skipped", same: restore + "skipped; " + runsSecond},
	{name: "a lift", seeksFix: true,
		given: restore + "previous; EDIT v3; push; lift-hold -e prod", differs: "omits rolled back", same: "prints rolled back"},
	{name: "a promotion", promoted: true, given: "EDIT v3; deploy dev; promote -e prod --unit web --converge --yes",
		differs: "prints app is promoted too; prints BRINGS", same: "omits app is promoted too; omits BRINGS; ran none"},
	{name: "an approval code", hashes: true,
		given:   "set prod spec.policy.reviewedPlan require; var prod/app size 2; push; ! converge -e prod --yes; EDIT v3; push",
		differs: "! converge -e prod --yes --approve ${code}; " + runsSecond, same: "converge -e prod --yes --approve ${code}; ran prod/app"},
	{name: "a plan ID", promoted: true, hashes: true,
		given: `EDIT v3; tag third; deploy dev; EDIT v4; var prod/app size 2; deploy dev; read-plan
			checkout main third; promote -e prod --release third --converge --yes; checkout main; plan-again`,
		differs: "prints another ID", same: "prints the same ID"},
}

func TestVersionHasOneIdentity(t *testing.T) {
	hosttest.Long(t)
	const releases = `unit dev/app; unit prod/app; share app; zone dev/app a; zone prod/app a
		set dev/app spec.terraform.varFiles [dev.tfvars]; set prod/app spec.terraform.varFiles [prod.tfvars]
		set prod spec.policy.equalInputs carry; ship; release app v2; commit Second; ship`
	byPromotion := map[bool]*enginetest.Table{
		false: {Given: "unset prod spec.promotion; " + releases, Steps: identitySteps("deploy prod")},
		true: {Given: "set prod spec.policy.promote proven; unit dev/web app; unit prod/web app; " + releases,
			Steps: identitySteps("deploy dev; promote -e prod --converge --yes")},
	}
	for _, consumer := range versionConsumers {
		for _, edit := range editKinds {
			row := enginetest.Row{Name: consumer.name + "/" + edit.name, Succeeds: strings.ReplaceAll(consumer.given, "EDIT", edit.step), Then: consumer.same}
			differs := edit.isNewVersion
			switch edit.name {
			case ownSetting:
				differs = !consumer.seeksFix
			case foreignSetting:
				differs = consumer.hashes
			}
			if differs {
				row.Then = consumer.differs
			}
			table := byPromotion[consumer.promoted]
			table.Rows = append(table.Rows, row)
		}
	}
	for _, table := range byPromotion {
		table.Run(t)
	}
}

func identitySteps(ship string) map[string]enginetest.Step {
	return map[string]enginetest.Step{
		"ship":      enginetest.Macro(ship),
		"read-plan": func(w *enginetest.World, _ string) { w.Remote.SetBranch("read-"+planDigest(w), w.Revision("HEAD")) },
		"plan-again": func(w *enginetest.World, _ string) {
			_, wasRead := w.Remote.Branches()["read-"+planDigest(w)]
			w.Stdout = map[bool]string{true: "the same ID", false: "another ID"}[wasRead]
		},
	}
}

// planDigest runs the job that plans a promotion, and returns the digest of the plan's ID.
func planDigest(w *enginetest.World) string {
	if w.FormJob(map[string]string{"operation": "plan-promotion", "environment": "prod"}, "operation=deliver", "plan=true", "environment=prod") != 0 {
		w.Check(errors.New("the plan has failed"))
	}
	var plan struct{ Promotion struct{ Digest string } }
	w.Check(json.Unmarshal([]byte(w.Read("gitopsctr-promotion.json")), &plan))
	if plan.Promotion.Digest == "" {
		w.Check(errors.New("the plan has no ID"))
	}
	return plan.Promotion.Digest
}
