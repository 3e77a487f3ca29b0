package scenarios

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// formSteps run the jobs of a manual run for dev, and print their pages. Their arguments are the form's fields, as NAME=VALUE.
var formSteps = map[string]enginetest.Step{
	"preview": func(w *enginetest.World, fields string) {
		formJob(w, fields, 0, "operation=route", "source-branch=main")
	},
	"job": func(w *enginetest.World, fields string) {
		formJob(w, fields, 0, "operation=deliver", "environment=dev")
	},
	"failing": func(w *enginetest.World, fields string) {
		formJob(w, fields, 1, "operation=deliver", "environment=dev")
	},
	// misentered is preview for a form with a usage error.
	"misentered": func(w *enginetest.World, fields string) {
		formJob(w, fields, 2, "operation=route", "source-branch=main")
	},
	"failing-preview": func(w *enginetest.World, fields string) {
		formJob(w, fields, 1, "operation=route", "source-branch=main")
	},
	// prod-job is job for the environment prod.
	"prod-job": func(w *enginetest.World, fields string) {
		formJob(w, fields+" environment=prod", 0, "operation=deliver", "environment=prod")
	},
	"failing-prod": func(w *enginetest.World, fields string) {
		formJob(w, fields+" environment=prod", 1, "operation=deliver", "environment=prod")
	},
	// failure makes the Terraform driver of a job end with one of failures, until new-machine.
	"failure": func(w *enginetest.World, name string) {
		w.Configure = func(c *engine.Config) {
			c.LeaseOwner = "9001-1-runner-7"
			c.Drivers["Terraform"] = failing{c.Drivers["Terraform"], failures[name]}
		}
	},
	"failing-promotion": func(w *enginetest.World, _ string) {
		formJob(w, "operation=promote environment=prod", 1, "operation=deliver", "plan=true")
	},
	// follow runs both jobs with the entries that the last page gives for an operation, and prints both pages.
	"follow": func(w *enginetest.World, operation string) {
		fields := advisedFields(w, operation)
		w.Do("preview " + fields)
		preview := w.Stdout
		formJob(w, fields, 0, "operation=deliver", "environment=dev", "previewed-effects="+w.JobOutput("previewed-effects"),
			"rollback-revision="+w.JobOutput("rollback-revision"))
		w.Stdout = preview + w.Stdout
	},
	"preview-of":      func(w *enginetest.World, operation string) { w.Do("preview " + advisedFields(w, operation)) },
	"shorten-form":    func(w *enginetest.World, _ string) { writeWorkflow(w, strings.NewReplacer("- cancel-delete", "")) },
	"update-workflow": func(w *enginetest.World, _ string) { writeWorkflow(w, strings.NewReplacer()) },
	// new-machine forgets the local block of an unsaved state.
	"new-machine": func(w *enginetest.World, _ string) { w.Configure = nil },
	"lose-backend": func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = withoutState{c.Drivers["Terraform"]} }
	},
}

var failures = map[string]error{
	"killed":  &driver.Error{Op: "apply", EffectUnknown: true},
	"unsaved": &driver.Error{Op: "apply", Leftover: &driver.Leftover{Files: []string{"errored.tfstate"}, Blocks: true}},
	"locked":  &driver.Error{Op: "plan", Remedies: []remedy.Remedy{{Operation: remedy.UnlockState, ID: "lock-1"}}},
}

var formEntry = regexp.MustCompile("(?:,| and) `(\\w+)` set to `([^`]+)`")

// advisedFields returns the entries that the last page gives for an operation.
func advisedFields(w *enginetest.World, operation string) string {
	advice := regexp.MustCompile("the operation `" + operation + "`((?:(?:,| and) `\\w+` set to `[^`]+`)*)").FindStringSubmatch(w.Summary())
	if advice == nil {
		w.T.Fatalf("the page does not offer %s:\n%s", operation, w.Summary())
	}
	return "operation=" + operation + formEntry.ReplaceAllString(advice[1], " $1=$2")
}

// workspace returns the directory with the workflow that a job finds.
func workspace(w *enginetest.World) string { return w.Dir + "-workspace" }

// writeWorkflow gives the jobs an edited copy of the generated workflow.
func writeWorkflow(w *enginetest.World, edits *strings.Replacer) {
	text, err := os.ReadFile("../../../../examples/workflows/gitopsctr.yml")
	w.Check(err)
	gittest.Write(w.T, filepath.Join(workspace(w), ".github/workflows/gitopsctr.yml"), edits.Replace(strings.ReplaceAll(string(text), "production", "prod")))
}

func formJob(w *enginetest.World, fields string, want int, inputs ...string) {
	if _, err := os.Stat(workspace(w)); err != nil {
		writeWorkflow(w, strings.NewReplacer())
	}
	form := map[string]string{"environment": "dev"}
	for field := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": workspace(w)}
	if got := w.EventJob(map[string]any{"inputs": form}, variables, inputs...); got != want {
		w.T.Fatalf("%s: want the exit code %d, got %d:\n%s%s", fields, want, got, w.Stdout, w.Summary())
	}
	w.Stdout = w.Summary()
	w.Check(reporttest.CheckVocabulary(w.Stdout))
	w.Check(reporttest.CheckRemedies(w.Stdout))
	if advisedCommand.MatchString(quotedError.ReplaceAllString(w.Stdout, "")) && !strings.Contains(w.Stdout, "adds the missing entry") {
		w.T.Errorf("%s: the page advises a command:\n%s", fields, w.Stdout)
	}
}

var (
	// advisedCommand matches a command outside a quotedError, which has the text that the log has too.
	advisedCommand = regexp.MustCompile(`gitopsctr [a-z]`)
	quotedError    = regexp.MustCompile("(?s)```.*?```|\n  > [^\n]*")
)

// withoutState is a driver that deploys only in a rebuild.
type withoutState struct{ driver.Driver }

func (d withoutState) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if u.Mode.Rebuild {
		return d.Driver.Reconcile(ctx, u)
	}
	return driver.Result{}, &driver.Error{Op: "plan", Detail: "its state is missing", Remedies: remedy.ForUnit(remedy.Rebuild)}
}

func TestPagesLeadThroughTheForm(t *testing.T) {
	const (
		guarded = "set dev spec.policy.destroy approve; push; "
		deploys = "release app v2; push; job operation=converge; live dev/app v2"
	)
	all := maps.Clone(steps)
	maps.Copy(all, formSteps)
	enginetest.Table{
		Given: "set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; unit dev/app; stack dev/shop; deploy dev",
		Steps: all,
		Rows: []enginetest.Row{{
			Name:     "a state that was stored by hand",
			Given:    "lose-state app; new-machine; unchanged failing operation=recover; prints lacks are then created again",
			Succeeds: "follow confirm-state-stored",
			Prints:   "CAUTION…Nothing checks that the state was stored…`app` | unlock…1 Unit was unlocked",
			Then:     deploys,
		}, {
			Name:   "the unsaved state of a later run",
			Given:  "lose-state app; new-machine",
			Skips:  "failing operation=confirm-state-stored unit=app id=lease-earlier",
			Prints: "is not the token of that lock",
			Allows: "failing operation=recover; follow confirm-state-stored; " + deploys,
		}, {
			Name:     "the lease of an unknown holder",
			Given:    "kill app; new-machine; release app v2; push; failing operation=converge; prints it may still be running",
			Succeeds: "follow release-lease",
			Prints:   "CAUTION…Nothing checks that the run with the lock has stopped…`app` | unlock",
			Then:     "job operation=converge; live dev/app v2",
		}, {
			Name:     "a tool that was killed",
			Given:    "release app v2; push; failure killed; failing operation=converge; run-is over",
			Succeeds: "follow recover",
			Then:     "job operation=converge; live dev/app v2",
		}, {
			Name:   "the lease of a later run",
			Given:  "kill app; new-machine",
			Skips:  "failing operation=release-lease unit=app id=lease-earlier",
			Prints: `"lease-earlier" is not the token of that lock`,
			Allows: "failing operation=recover; follow release-lease; " + deploys,
		}, {
			Name:     "a deletion that nobody approves",
			Given:    guarded + "failing operation=delete unit=app",
			Succeeds: "follow cancel-delete",
			Prints:   "`app` | keep…Cancelling the deletion in `dev` succeeded",
			Then:     "live dev/app v1; " + deploys,
		}, {
			Name:     "the deletion of a Stack that nobody approves",
			Given:    guarded + "failing operation=delete service=shop; prints `cancel-delete` and `service` set to `shop`",
			Succeeds: "follow cancel-delete",
			Prints:   "`shop/api` | keep…`shop/web` | keep",
			Then:     "job operation=converge; live dev/shop/api v1",
		}, {
			Name:     "a deletion that would lose data",
			Given:    "var dev/app disk big; set dev spec.policy.destroy data; deploy dev; remove dev/app; push; failing operation=delete unit=app",
			Succeeds: "follow delete",
			Then:     "live dev/app v1 disk=big; get units -e dev; omits app",
		}, {
			Name:     "the deletion of a Stack that would lose data",
			Given:    "set template spec.unitTemplates.api.spec.terraform.variables {disk: big}; set dev spec.policy.destroy data; deploy dev",
			Succeeds: "remove dev/shop; push; failing operation=delete service=shop; follow delete; job operation=converge",
			Then:     "live dev/shop/api v1 disk=big; get stacks -e dev; omits shop",
		}, {
			Name:     "a Unit that was moved to another environment",
			Given:    "copy dev/app deployment/environments/prod/units/app.yaml; remove dev/app; push; failing-prod operation=converge",
			Succeeds: "prints otherwise give Unit app one of its own; follow delete",
			Then:     "prod-job operation=converge; live dev/app v1",
		}, {
			Name: "a Unit that was renamed after its deletion",
			Given: "delete unit app -e dev --yes; rename dev/app core; unset dev/core spec.movedFrom; push; failing operation=converge; " +
				"prints add movedFrom: app",
			Succeeds: "follow cancel-delete",
			Then:     "set dev/core spec.movedFrom app; push; job operation=converge; live dev/app v1",
		}, {
			Name:     "a mark that stops a rollback",
			Given:    guarded + "mark good desired/dev; failing operation=delete unit=app; failing operation=rollback unit=app revision=${good} reason=errors",
			Succeeds: "follow cancel-delete",
			Then:     deploys,
		}, {
			Name: "a form that lacks the operation",
			Given: "shorten-form; " + guarded +
				"failing operation=delete service=shop; prints `gitopsctr create workflow --force`…`cancel-delete` and `service` set to `shop`; " +
				"update-workflow",
			Succeeds: "follow cancel-delete",
			Then:     "job operation=converge; live dev/shop/api v1",
		}, {
			Name:     "a teardown that fails",
			Given:    "break dev/app; remove dev/app; push; failing operation=delete unit=app; prints `cancel-delete`…`keep-resources`",
			Succeeds: "follow confirm-destroyed",
			Prints:   "Nothing checks that the resources were removed…`app` | stop managing…Deletion in `dev` succeeded",
			Then:     "ran none; get units -e dev; omits app",
		}, {
			Name:     "the teardown of a Stack that fails",
			Given:    "break dev/shop/web; remove dev/shop; push; failing operation=delete service=shop; prints `cancel-delete`…`keep-resources`",
			Succeeds: "follow confirm-destroyed",
			Prints:   "`shop/web` | stop managing…Deletion in `dev` succeeded",
			Then:     "job operation=converge; live dev/shop/api none; get stacks -e dev; omits shop",
		}, {
			Name:     "the teardown of a Stack that fails, and keeps its resources",
			Given:    "break dev/shop/web; remove dev/shop; push; failing operation=delete service=shop",
			Succeeds: "follow delete",
			Then:     "job operation=converge; live dev/shop/api none; live dev/shop/web v1 input=v1; get stacks -e dev; omits shop",
		}, {
			Name:     "a teardown that could not store its state",
			Given:    "failure unsaved; failing operation=delete unit=app; omits `cancel-delete`; new-machine",
			Succeeds: "follow confirm-state-stored",
			Then:     "job operation=cancel-delete unit=app; " + deploys,
		}, {
			Name:     "a teardown that meets a state lock",
			Given:    "failure locked",
			Succeeds: "failing operation=delete unit=app",
			Prints:   "`unlock-state`…`cancel-delete`",
		}, {
			Name: "a teardown that fails in a promoted environment",
			Given: "unit prod/app; set prod spec.policy.changesBy promotion; push; promote -e prod --converge --yes; " +
				"break prod/app; failing-prod operation=delete unit=app",
			Succeeds: "failing-prod operation=converge",
			Prints:   "cancel the deletion, promote the fix, and delete again",
			Then: "omits promote it after the merge; omits To destroy it, fix; prod-job operation=cancel-delete unit=app; mend prod/app; " +
				deploys + "; promote -e prod --converge --yes; live prod/app v2; prod-job operation=delete unit=app; live prod/app none",
		}, {
			Name:     "a teardown that fails behind a change gate",
			Given:    "delete unit app -e dev --yes; remove dev/app; set dev spec.changeGate pullRequest; push; break dev/app",
			Succeeds: "failing operation=converge unit=app",
			Prints:   "cancel the deletion, deploy the fix, and delete again",
		}, {
			Name:     "the confirmation of a teardown that has not begun",
			Given:    "remove dev/app; push; failing operation=confirm-destroyed unit=app; prints not marked for deletion",
			Succeeds: "follow delete",
			Then:     "ran none; get units -e dev; omits app",
		}, {
			Name:     "a repair that meets a state lock",
			Given:    "drift dev/app; failure locked; failing operation=reapply unit=app; prints If you remove the lock, run the job again too; new-machine",
			Succeeds: "job operation=converge",
			Then:     "ran none; job operation=reapply unit=app; ran dev/app",
		}, {
			Name: "a rollback that was interrupted",
			Given: "mark good desired/dev; " + deploys + "; failure killed; failing operation=rollback unit=app revision=${good} reason=errors; " +
				"new-machine; failing operation=recover",
			Succeeds: "follow release-lease",
			Prints:   "To finish the interrupted work, run the workflow for `dev` with the operation `converge`.",
			Then:     "job operation=converge; prints left out `app`; live dev/app v1",
		}, {
			Name: "a rollback that was interrupted, without the form",
			Given: "mark good desired/dev; " + deploys + "; failure killed; failing operation=rollback unit=app revision=${good} reason=errors; " +
				"run-is over; job operation=recover",
			Succeeds: "converge --environment dev --authored=false --yes",
			Then:     "live dev/app v1",
		}, {
			Name: "an interrupted deployment of a promoted environment",
			Given: "unit prod/app; push; promote -e prod --yes; failure killed; failing-prod operation=converge; " +
				"run-is over",
			Succeeds: "prod-job operation=recover",
			Prints:   "for `prod` with the operation `converge`.",
			Then:     "omits all stages; prod-job operation=converge; live prod/app v1",
		}, {
			Name:     "the previews of a Unit that needs state recovery",
			Given:    "lose-state app; new-machine",
			Succeeds: "preview operation=replace-resource unit=app id=size",
			Prints:   "`app` | none | needs state recovery…`confirm-state-stored`",
			Then:     "preview operation=rebuild-without-state unit=app; omits CAUTION; preview operation=reapply unit=app; prints `app` | none",
		}, {
			Name:     "the preview of deleting a Unit that needs state recovery",
			Given:    "lose-state app; new-machine",
			Succeeds: "preview operation=delete unit=app",
			Prints:   "`app` | fails | needs state recovery…`confirm-state-stored`",
			Then:     "omits **destroy**; failing operation=delete unit=app; preview operation=delete service=shop; prints `shop/api` | **destroy**",
		}, {
			Name:     "the end of a deletion that needs state recovery",
			Given:    "failure unsaved; failing operation=delete unit=app; new-machine; preview operation=cancel-delete unit=app; prints `app` | fails",
			Succeeds: "preview operation=confirm-destroyed unit=app",
			Prints:   "`app` | fails",
			Then: "omits CAUTION; failing operation=confirm-destroyed unit=app; follow confirm-state-stored; " +
				"job operation=confirm-destroyed unit=app; get units -e dev; omits app",
		}, {
			Name:     "the preview of a confirmation that releases nothing",
			Given:    "kill app; new-machine; failing operation=recover; run-is active",
			Succeeds: "preview-of release-lease",
			Prints:   "`app` | none",
			Then:     "omits Nothing checks",
		}, {
			Name:     "a preview that fails",
			Given:    "hold -e dev --reason audit",
			Succeeds: "preview operation=lift-hold revision=audit",
			Prints:   "will probably fail…is not the ID of a hold…for `dev` with the operation `status`",
		}, {
			Name: "the preview of a lift after which a promotion is refused",
			Given: "unit prod/app; set prod spec.policy.changesBy promotion; push; promote -e prod --converge --yes; " +
				"hold -e prod --reason audit; set prod/app spec.source.path missing; push",
			Succeeds: "preview operation=lift-hold environment=prod",
			Prints:   "would be refused…for `prod` with the operation `status`",
		}, {
			Name:     "a missing state",
			Given:    "lose-backend; release app v2; push; failing operation=converge; prints all its resources are then created again",
			Succeeds: "follow rebuild-without-state",
			Prints:   "CAUTION…`app` | **rebuild**",
			Then:     "live dev/app v2",
		}, {
			Name:     "a replacement that needs an approval",
			Given:    guarded + "var dev/app size 2; deploy dev; set dev/app spec.terraform.variables {}; push; apply -e dev --authored",
			Succeeds: "failing operation=replace-resource unit=app id=size",
			Prints:   "the operation `replace-resource`, `unit` set to `app`, `id` set to `size` and `approve` set to",
			Then:     "follow replace-resource; live dev/app v1",
		}, {
			Name: "a mark that stops a promotion",
			Given: "unit prod/app; stack prod/shop; set prod spec.policy.destroy approve; push; promote -e prod --converge --yes; " +
				"delete stack shop -e prod --yes; failing-promotion; prints `cancel-delete` and `service` set to `shop`",
			Succeeds: "delete stack shop -e prod --cancel --yes",
			Then:     "delete unit app -e prod --yes; failing-promotion; prints is being deleted…`cancel-delete` and `unit` set to `app`",
		}, {
			Name:     "the next step of a status",
			Given:    "hold -e dev --unit app --reason audit; release app v2; push; preview operation=status",
			Succeeds: "follow lift-hold",
			Then:     "preview operation=status; follow converge; live dev/app v2",
		}},
	}.Run(t)
}
