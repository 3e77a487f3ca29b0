package scenarios

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	// waiting has the Unit app between its producer and its consumer, under afterFailure: wait.
	waiting = "set dev spec.policy {afterFailure: wait}; unit dev/db; unit dev/app db; unit dev/web app; unit dev/other; deploy dev"
	// leavesApp is the warning of a pull request whose merge does not start app.
	leavesApp = "merge does not deploy `app`"
	// repeatsApp is the warning of one whose merge may start its failed release again.
	repeatsApp = "last deployment of `app` has failed, and the merge can repeat it"
	// badRelease fails after its first change, and is then restored by hand.
	badRelease = "release app v2; push; fail apply pushed fails; drift dev/app by-hand"
	badRepair  = "drift dev/app manual; fail apply night fails repair-drift=true; drift dev/app by-hand"
)

// A failing driver ends the runs of the Unit app in one way.
type failing struct {
	driver.Driver
	step string
}

func (d failing) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	verifier, ok := d.Driver.(driver.Verifier)
	if !ok {
		return driver.Drift{}, errors.ErrUnsupported
	}
	return verifier.Verify(ctx, u)
}

func (d failing) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if u.QualifiedName != "app" {
		return d.Driver.Reconcile(ctx, u)
	}
	if d.step == "plan" {
		return driver.Result{}, &driver.Error{Op: "plan", Detail: "the login has expired"}
	}
	if err := u.BeginChange(ctx, driver.Change{Step: "apply"}); err != nil {
		return driver.Result{}, err
	}
	if d.step == "timeout" {
		return driver.Result{}, &driver.Error{Op: "apply", Err: context.DeadlineExceeded}
	}
	return driver.Result{}, &driver.Error{Op: "apply", Detail: "rate limit"}
}

// fail HOW STEP carries out a step during which app fails in its "plan", in its "apply", by a "timeout", or by a "cancel" of its job.
func fail(w *enginetest.World, args string) {
	how, step, _ := strings.Cut(args, " ")
	if how == "cancel" {
		w.Do("interrupt dev/app; " + step + "; mend dev/app")
		return
	}
	w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = failing{c.Drivers["Terraform"], how} }
	w.Do(step)
	w.Configure = nil
}

// A differing driver renders manifests, and finds a difference in each comparison.
type differing struct {
	driver.Driver
	driver.Materializer
}

func (differing) Compare(context.Context, driver.Unit) (driver.Plan, error) {
	return driver.Plan{Changes: driver.Changes{Update: 1}}, nil
}

func differingManifests(w *enginetest.World, _ string) {
	w.Configure = func(c *engine.Config) {
		d := c.Drivers["KubernetesManifests"]
		if materializer, ok := d.(driver.Materializer); ok {
			c.Drivers["KubernetesManifests"] = differing{d, materializer}
		}
	}
}

// TestFailuresCrossed crosses the occasion of a run of app, the step in which it fails, and the routine run that follows.
func TestFailuresCrossed(t *testing.T) {
	occasions := []struct {
		name string
		// given leads to the run that fails. revert restores the files and values that the Unit had before.
		given, run, revert string
		// isRelease is set if a failure after the first change waits for a person.
		isRelease bool
	}{
		{"release", "release app v2; push", "pushed fails", "release app v1", true},
		{"new value", "release db v2; push", "pushed fails", "release db v1", true},
		{"repair", "drift dev/app manual", "night fails repair-drift=true", "", false},
		{"rollback", "release app v2; deploy dev", "! rollback -e dev --service app --to previous --reason slow --converge --yes", "", false},
	}
	table := enginetest.Table{Steps: steps, Given: waiting}
	for _, occasion := range occasions {
		for _, step := range []string{"plan", "apply", "timeout", "cancel"} {
			if occasion.name == "rollback" && step == "cancel" { // only a job can be cancelled
				continue
			}
			waits := occasion.isRelease && (step == "apply" || step == "timeout")
			// A repair that fails in its plan leaves the Unit deployed, so only the night starts it.
			isPending := occasion.name != "repair" || step != "plan"
			followers := []follower{{"night", "", !waits}, {"unrelated merge", "release other v2", isPending && !waits}}
			if occasion.name != "rollback" { // its hold refuses every edit
				followers = append(followers, follower{"fix", "release app v3", true})
			}
			if occasion.revert != "" {
				followers = append(followers, follower{"revert", occasion.revert, true})
			}
			table.Rows = append(table.Rows, enginetest.Row{
				Name: occasion.name + "/" + step, Given: occasion.given, Succeeds: "fail " + step + " " + occasion.run,
				Then: followEach(followers, waits),
			})
		}
	}
	table.Run(t)
}

// A follower is a night that repairs drift, or the merge of a pull request with an edit. starts is set if it must start app.
type follower struct {
	name, edit string
	starts     bool
}

// followEach returns a step for each follower. It asserts what the follower does with app, and that its plan has said so.
func followEach(followers []follower, waits bool) string {
	var all []string
	for _, f := range followers {
		result, warning := "passes", "omits does not deploy"
		if waits && !f.starts {
			result, warning = "fails", "prints "+leavesApp+" & omits The next deployment makes"
		}
		run := "night " + result + " repair-drift=true"
		if f.edit != "" {
			run = "checkout topic main & " + f.edit + " & push & check passes & " + warning + " & checkout main & merge-commit topic & pushed " + result
		}
		all = append(all, fmt.Sprintf("apart %s: %s & started-app %t", f.name, run, f.starts))
	}
	return strings.Join(all, "; ")
}

// apart NAME: STEPS carries out steps, separated by " & ", as a subtest on a copy of the situation.
func apart(w *enginetest.World, args string) {
	name, others, _ := strings.Cut(args, ": ")
	w.T.Run(name, func(t *testing.T) { w.Fork(t).Do(strings.ReplaceAll(others, " & ", "\n")) })
}

// startedApp asserts whether the last job has started the driver of app.
func startedApp(w *enginetest.World, want string) {
	got := false
	for _, start := range w.Starts() {
		got = got || start.Unit == "dev/app"
	}
	if fmt.Sprint(got) != want {
		w.T.Fatalf("started app: want %s, got %t:\n%s", want, got, w.Output())
	}
}

func TestSeriesOfFailures(t *testing.T) {
	const (
		lostRevert = badRelease + "; release app v1; push; fail plan pushed fails"
		hold       = "; hold -e dev --service app --reason incident"
		// sharedRoot gives app a var file of prod beside its own.
		sharedRoot = "unit prod/app; set dev/app spec.terraform.varFiles [dev.tfvars]; set prod/app spec.terraform.varFiles [prod.tfvars]; " +
			"zone dev/app a; zone prod/app a; deploy dev; "
		// forget removes the field of the attempt record that earlier releases did not write.
		forget = "; checkout observed/dev; replace .gitopsctr/attempts/units/app.json lastChange unknownField; push; checkout main"
		// idleProducer gives db a new Receipt, and changes nothing.
		idleProducer = "write modules/db/notes.txt text; push"
	)
	enginetest.Table{Steps: steps, Given: waiting, Rows: []enginetest.Row{{
		Name: "a revert that never began is repeated", Given: lostRevert + "; prints Each push or scheduled run tries `app` again",
		Succeeds: "night passes", Then: "live dev/app v1 input=v1",
	}, {
		Name: "also after the record that comes with a lease", Given: "lock dev/other; unlock dev/other; " + lostRevert,
		Succeeds: "night passes", Then: "live dev/app v1 input=v1",
	}, {
		Name:     "a revert that fails half way is no repair",
		Given:    sharedRoot + badRelease + "; release app v1; zone prod/app b; push; fail apply pushed fails",
		Succeeds: "night fails", Then: "ran none; rerun passes; started-app true",
	}, {
		Name: "a re-run that never began ends no wait", Given: "lock dev/other; unlock dev/other; " + badRelease + "; fail plan rerun fails",
		Succeeds: "night fails", Then: "ran none; live dev/app by-hand",
	}, {
		Name:     "nor does a fix that never began and is reverted",
		Given:    badRelease + "; release app v3; push; fail plan pushed fails; prints gitopsctr rollback; release app v2; push",
		Succeeds: "pushed fails", Then: "ran none",
	}, {
		Name: "a repair is repeated as often as it fails", Given: badRepair + "; omits gitopsctr rollback; fail apply night fails",
		Succeeds: "night passes", Then: "live dev/app v1 input=v1",
	}, {
		Name: "also after an edit that it does not read", Given: sharedRoot + badRepair + "; zone prod/app b; push; fail apply pushed fails",
		Succeeds: "night passes", Then: "started-app true",
	}, {
		Name:     "but not if that edit comes with a producer's change",
		Given:    sharedRoot + "zone prod/app b; var dev/db size 2; push; fail apply pushed fails",
		Succeeds: "night fails", Then: "ran none",
	}, {
		Name:     "a test that fails after a release is no repair",
		Given:    "set dev/app spec.rerunAfter [other]; deploy dev; release other v2; push; fail apply pushed fails; prints gitopsctr rollback",
		Succeeds: "night fails", Then: "ran none",
	}, {
		Name:     "a cancelled deletion is no release",
		Given:    "delete unit -e dev --name other --yes; break dev/other; ! " + converge + " --authored=false; mend dev/other; delete unit -e dev --name other --cancel --yes",
		Succeeds: "night passes", Then: "ran dev/other",
	}, {
		Name: "a hold protects the fix of a repair", Given: badRepair + hold,
		Succeeds: "night fails", Then: "ran none; lift-hold -e dev; night passes; live dev/app v1 input=v1",
	}, {
		Name: "and that of a revert that never began", Given: lostRevert + hold,
		Succeeds: "night fails", Then: "ran none; live dev/app by-hand",
	}, {
		Name:     "a build is repeated",
		Given:    "image dev/build; deploy dev; release build v2; push; break dev/build; pushed fails; omits gitopsctr rollback; mend dev/build",
		Succeeds: "night passes", Then: "live dev/build v2",
	}, {
		Name:     "the var file of another environment is no new version",
		Given:    sharedRoot + badRelease + "; checkout topic main; zone prod/app b; push; check passes; prints " + leavesApp + "; checkout main; merge-commit topic",
		Succeeds: "pushed fails", Then: "ran none; zone dev/app b; push; pushed passes; started-app true",
	}, {
		Name:     "a producer that only runs ends no wait, and one that changes does",
		Given:    badRelease + "; checkout topic main; " + idleProducer + "; check passes; prints " + leavesApp + "; checkout main; merge-commit topic",
		Succeeds: "pushed fails",
		Then: "ran dev/db; checkout grant main; var dev/db size 2; push; check passes; omits does not deploy; checkout main; merge-commit grant; " +
			"pushed passes; live dev/app v2 input=v1",
	}, {
		Name:     "nor does its new source commit",
		Given:    "var dev/app size {fromReceipt: {unit: db, pointer: /applied/sourceRevision}}; deploy dev; " + badRelease + "; " + idleProducer,
		Succeeds: "pushed fails", Then: "ran dev/db",
	}, {
		Name: "the same holds for a producer in another environment",
		Given: "unit prod/dns; unset prod spec.promotion; deploy prod; var dev/app size {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}; " +
			"deploy dev; " + badRelease + "; write modules/dns/notes.txt text; deploy prod",
		Succeeds: "night fails", Then: "ran none; var prod/dns size 2; deploy prod; night passes; started-app true",
	}, {
		Name: "a run after the tests of a push is routine", Given: badRelease,
		Succeeds: "after push fails", Then: "ran none; after schedule fails; ran none; after workflow_dispatch passes; started-app true",
	}, {
		Name: "the record of an earlier release keeps a repair waiting", Given: badRepair + forget,
		Succeeds: "night fails", Then: "ran none; omits gitopsctr rollback; fail plan rerun fails; night fails; ran none; rerun passes; started-app true",
	}, {
		Name: "and a release that timed out", Given: "release app v2; push; fail timeout pushed fails" + forget,
		Succeeds: "night fails", Then: "ran none",
	}, {
		Name: "and a revert that never began", Given: lostRevert + forget,
		Succeeds: "night fails", Then: "ran none; release app v3; push; pushed passes; started-app true",
	}, {
		Name:     "but not a plan that was blocked",
		Given:    "set dev spec.policy.destroy approve; " + badRelease + " disk=1; rerun fails" + forget,
		Succeeds: "night fails", Prints: "`approve` set to", Then: "started-app true",
	}, {
		Name:     "nor a Unit whose producer has run",
		Given:    badRelease + forget + "; night fails; ran none; prints gitopsctr rollback; drift dev/db manual; reconcile -e dev --unit db --reapply --yes",
		Succeeds: "night passes", Then: "started-app true",
	}}}.Run(t)
}

func TestPlanBehindAFailedRelease(t *testing.T) {
	const merge = "checkout main; merge-commit topic; pushed fails"
	enginetest.Table{Steps: steps, Given: waiting + "; " + badRelease + "; checkout topic main", Rows: []enginetest.Row{{
		Name: "a consumer waits", Given: "release web v2; push",
		Succeeds: "check passes", Prints: leavesApp + " and `web`",
		Then: "omits Merge to deploy; omits The next deployment makes; " + merge + "; ran none",
	}, {
		Name: "only the other Units are counted", Given: "release web v2; release other v2; push",
		Succeeds: "check passes", Prints: "Merge to deploy 1 Unit.", Then: merge + "; ran dev/other",
	}, {
		Name: "a new Unit behind the consumer waits too", Given: "unit dev/cdn web; push",
		Succeeds: "check passes", Prints: "merge does not deploy…`cdn`", Then: "omits Merge to deploy; " + merge + "; ran none",
	}, {
		Name: "other pending work is still promised", Given: "checkout main; release other v2; push; checkout later main; unit dev/new; push",
		Succeeds: "check passes", Prints: "Already pending…The next deployment makes…`other`…Behind a failed deployment…`app`…Merge to deploy.",
	}, {
		Name: "dependsOn also stops a publication",
		Given: "checkout main; stack dev/shop; write modules/site/manifests.yaml {}; release site v1; set template spec.unitTemplates.site " +
			"{apiVersion: unit.gitopsctr.io/v1, kind: KubernetesManifests, dependsOn: [api], " +
			"spec: {source: {path: modules/site}, materialize: {type: plain}, delivery: {mode: external}}}; deploy dev; " +
			"release shop v2; push; break dev/shop/api; pushed fails; checkout later main; release site v2; push; differing-manifests",
		Succeeds: "check passes", Prints: "merge does not deploy `shop/api`…`shop/site`",
		Then: "checkout main; merge-commit later; pushed fails; show desired/dev:materialized/shop/site/release; stdout v1",
	}, {
		Name:     "the teardown of a consumer does not wait",
		Given:    "checkout main; remove dev/web; push; delete unit -e dev --name web --yes; checkout later main; release other v2; push",
		Succeeds: "check passes", Prints: leavesApp + ", and its job fails", Then: "checkout main; merge-commit later; pushed fails; live dev/web none",
	}, {
		Name: "a producer in another environment may change first",
		Given: "checkout main; unit prod/dns; unset prod spec.promotion; deploy prod; " +
			"var dev/app size {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}; set dev spec.policy.reviewedPlan warn; push; " +
			"fail apply pushed fails; checkout later main; var prod/dns size 2; push",
		Succeeds: "check passes", Prints: repeatsApp, Then: "omits does not deploy; checkout main; merge-commit later; deploy prod; pushed passes; started-app true",
	}, {
		Name: "the rollback of a consumer does not wait",
		Given: "checkout main; rerun passes; release web v2; deploy dev; release app v3; push; fail apply pushed fails; " +
			"rollback -e dev --service web --to previous --reason slow --yes; checkout later main; write notes.txt text; push",
		Succeeds: "check passes", Prints: leavesApp + ", and its job fails", Then: "checkout main; merge-commit later; pushed fails; ran dev/web",
	}, {
		Name: "a fix frees the consumer", Given: "release app v3; release web v2; push",
		Succeeds: "check passes", Prints: "Merge to deploy.", Then: "omits does not deploy; omits has failed",
	}, {
		Name: "a change of its producer repeats it", Given: "var dev/db size 2; push",
		Succeeds: "check passes", Prints: repeatsApp, Then: "checkout main; merge-commit topic; pushed passes; live dev/app v2 input=v1",
	}, {
		Name: "so does a new value", Given: "release db v2; push",
		Succeeds: "check passes", Prints: repeatsApp, Then: "checkout main; merge-commit topic; pushed passes; live dev/app v2 input=v2",
	}, {
		Name: "a fix beside a change of its producer repeats nothing", Given: "release db v2; release app v3; push",
		Succeeds: "check passes", Prints: "Merge to deploy.", Then: "omits has failed",
	}, {
		Name: "nor does an unrelated change", Given: "release other v2; push",
		Succeeds: "check passes", Prints: leavesApp, Then: "omits can repeat",
	}}}.Run(t)
}
