package scenarios

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// waitingSteps split a manual run for dev into its two jobs, so that other steps can happen between them.
var waitingSteps = map[string]enginetest.Step{
	// start NAME=VALUE... runs the job route, and keeps the form and the outputs that the workflow passes on.
	"start": func(w *enginetest.World, fields string) {
		w.Do("mark started HEAD")
		if w.FormJob(formOf(fields), "operation=route", "source-branch=main") != 0 {
			w.T.Fatalf("the first job failed:\n%s", w.Stdout)
		}
		keep(w, fields, "rollback-revision="+w.JobOutput("rollback-revision"), "previewed-effects="+w.JobOutput("previewed-effects"))
		w.Stdout = w.Summary()
	},
	// release-job runs the job that has waited, at the commit of its run. It prints the page and the exit code.
	"release-job": func(w *enginetest.World, _ string) {
		kept := kept(w)
		event := map[string]any{"inputs": formOf(kept[0])}
		variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_SHA": w.Revision("started")}
		exit := w.EventJob(event, variables, append(kept[1:], "operation=deliver", "environment=dev")...)
		w.Stdout = w.Summary() + []string{"\nsucceeded", "\nexit 1", "\nexit 2"}[exit]
	},
	// lock-unsaved fails a run of billing whose state cannot be stored.
	"lock-unsaved": func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) {
			c.LeaseOwner = "9001-1-runner-7"
			c.Drivers["Terraform"] = losingState{c.Drivers["Terraform"]}
		}
		w.Do("! reconcile -e dev --unit billing --reapply --yes")
		w.Configure = nil
	},
	// withhold-effects forgets the output, as the runner does if it contains a secret.
	"withhold-effects": func(w *enginetest.World, _ string) { keep(w, kept(w)[:2]...) },
	// follow starts the run that the last page advises, and releases its job.
	"follow": func(w *enginetest.World, _ string) {
		fields := "operation=" + advisedOperation.FindStringSubmatch(w.Stdout)[1]
		for _, entry := range advisedEntry.FindAllStringSubmatch(w.Stdout, -1) {
			fields += " " + entry[1] + "=" + entry[2]
		}
		w.Do("start " + fields + "; release-job")
	},
}

type losingState struct{ driver.Driver }

func (losingState) Reconcile(context.Context, driver.Unit) (driver.Result, error) {
	return driver.Result{}, &driver.Error{Op: "apply", Leftover: &driver.Leftover{Files: []string{"errored.tfstate"}, Blocks: true}}
}

var (
	advisedOperation = regexp.MustCompile("with the operation `([a-z-]+)`")
	advisedEntry     = regexp.MustCompile("`(\\w+)` set to `([^`]+)`")
)

func keptFile(w *enginetest.World) string { return filepath.Join(w.Dir, "..", "waiting-job") }

func keep(w *enginetest.World, lines ...string) {
	w.Check(os.WriteFile(keptFile(w), []byte(strings.Join(lines, "\n")), 0o600))
}

func kept(w *enginetest.World) []string {
	text, err := os.ReadFile(keptFile(w))
	w.Check(err)
	return strings.Split(string(text), "\n")
}

// refusedJob returns a row whose job must change nothing, because it would have an effect on some Units that its preview lacked.
func refusedJob(name, given, units, allows string) enginetest.Row {
	return enginetest.Row{Name: name, Given: given, Skips: "release-job", Allows: allows,
		Prints: "its preview did not show what it would now do to " + units + "…run the workflow…exit 1"}
}

func allowedJob(name, given, then string) enginetest.Row {
	return enginetest.Row{Name: name, Given: given, Succeeds: "release-job", Prints: "¶succeeded¶", Then: then}
}

func TestPreviewBindsItsJob(t *testing.T) {
	const (
		rollback       = "start operation=rollback revision=previous reason=errors"
		rollbackOrders = rollback + " service=orders; "
		holdOrders     = "hold -e dev --unit orders --reason audit; "
	)
	enginetest.Table{
		Steps: waitingSteps,
		Given: `set dev spec.policy {serviceUnits: {db: [db]}}; unit dev/db; unit dev/orders db; unit dev/billing db
			deploy dev; release orders bad; deploy dev`,
		Rows: []enginetest.Row{
			allowedJob("nothing happens meanwhile", rollback, "live dev/orders v1 input=v1"),
			refusedJob("a rollback would revert another release", rollback+"; release billing v2; deploy dev", "`billing`",
				"follow; live dev/orders v1 input=v1; live dev/billing v1 input=v1"),
			refusedJob("or another setting", rollback+"; var dev/billing size 2; deploy dev", "`billing`", "live dev/billing v1 input=v1 size=2"),
			refusedJob("a rollback would remove the fix", rollbackOrders+"release orders fixed; deploy dev", "`orders`", "live dev/orders fixed input=v1"),
			refusedJob("so would its re-run", rollbackOrders+"release-job; release orders fixed; deploy dev --lift-hold", "`orders`",
				"live dev/orders fixed input=v1"),
			refusedJob("a rollback would remove a fixed image",
				"image dev/image orders; image dev/image billing; deploy dev; release orders worse; deploy dev; "+rollbackOrders+"release image fixed; deploy dev",
				"`orders`", "follow; prints ¶succeeded¶"),
			allowedJob("a release of a service that it does not touch", rollbackOrders+"release billing v2; deploy dev",
				"live dev/orders v1 input=v1; live dev/billing v2 input=v1"),
			allowedJob("a new value from a producer", rollbackOrders+"release db v2; deploy dev", "live dev/orders v1 input=v1"),
			allowedJob("a re-run finishes the rollback", rollbackOrders+"break dev/orders; release-job; mend dev/orders", "live dev/orders v1 input=v1"),
			allowedJob("another run has done the rollback", rollbackOrders+"rollback -e dev --service orders --to previous --reason first --converge --yes",
				"ran none"),
			allowedJob("the runner has withheld the effects", rollback+"; withhold-effects; release billing v2; deploy dev", "live dev/billing v1 input=v1"),
			refusedJob("behind a change gate", rollback+"; release billing v2; deploy dev; set dev spec.changeGate pullRequest; push", "`billing`",
				"follow; prints needs a review"),

			refusedJob("a lift would end a later hold", holdOrders+"start operation=lift-hold; hold -e dev --unit billing --reason incident", "`billing`",
				"follow; release billing v2; deploy dev; live dev/billing v2 input=v1"),
			refusedJob("or a second one of the same Unit", holdOrders+"start operation=lift-hold unit=orders; hold -e dev --unit orders --reason incident",
				"`orders`", "follow; prints ¶succeeded¶"),
			refusedJob("although its preview had none", "start operation=lift-hold; "+holdOrders, "`orders`", "follow; prints ¶succeeded¶"),
			allowedJob("a later hold that it leaves", holdOrders+"start operation=lift-hold unit=orders; hold -e dev --unit billing --reason incident",
				"release orders v3; release billing v3; deploy dev; ran dev/orders"),
			allowedJob("a hold is never refused", "start operation=hold reason=freeze; unit dev/cache; release billing v2; deploy dev",
				"release billing v3; deploy dev; ran none"),

			refusedJob("a reapply would deploy a newer release",
				"start operation=reapply unit=billing; release billing v2; push; apply -e dev --authored", "`billing`", "follow; live dev/billing v2 input=v1"),
			allowedJob("a reapply with a new value", "start operation=reapply unit=billing; release db v2; deploy dev", "ran dev/billing"),
			allowedJob("a preview that failed", "start operation=reapply unit=cache; unit dev/cache; deploy dev", "ran dev/cache"),

			refusedJob("a deletion would destroy a successor",
				"remove dev/billing; push; start operation=delete unit=billing; release-job; unit dev/billing db; deploy dev", "`billing`",
				"live dev/billing v1 input=v1"),
			allowedJob("a re-run finishes a deletion",
				"remove dev/billing; push; start operation=delete unit=billing; break dev/billing; release-job; mend dev/billing", "live dev/billing none"),
			refusedJob("its converge would destroy what another run has marked",
				"remove dev/billing; push; start operation=delete-removed; remove dev/orders; push; delete unit -e dev --name orders --yes", "`orders`",
				"follow; live dev/orders none; live dev/billing none"),

			refusedJob("a converge would deploy a service whose hold has ended",
				holdOrders+"release orders v3; release billing v2; push; start operation=converge; lift-hold -e dev", "`orders`",
				"follow; live dev/orders v3 input=v1"),
			allowedJob("a converge does less", "release orders v3; release billing v2; push; start operation=converge; "+holdOrders, "ran dev/billing"),
			allowedJob("a re-run finishes a converge with new Units",
				"unit dev/queue; unit dev/worker queue; release db v2; release orders v3; push; start operation=converge; break dev/worker; break dev/orders\n"+
					"release-job; mend dev/worker; mend dev/orders", "live dev/worker v1 input=v1; live dev/orders v3 input=v2"),

			refusedJob("a recovery would release a later lease", "lock dev/orders; start operation=confirm-state-stored unit=billing; lock-unsaved", "`billing`",
				"follow; prints ¶succeeded¶"),
		},
	}.Run(t)
}
