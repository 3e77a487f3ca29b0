package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The branch rename gives dev other state branches, which would have no holds and a second state for the same resources.
func TestBranchesThatOnlyTheCheckoutNames(t *testing.T) {
	const (
		butMain = `the desired ref of dev is "state/desired", but main names "gitopsctr/desired/dev"`
		merged  = "branch main rename; "
	)
	refuses := func(name, command string) enginetest.Row {
		return enginetest.Row{Name: name, Refuses: command, Says: butMain, Allows: merged + command}
	}
	enginetest.Table{
		Steps: map[string]enginetest.Step{"job": func(w *enginetest.World, _ string) {
			exit := w.Job("operation=converge", "environment=dev")
			w.Stdout += fmt.Sprint("exit ", exit)
		}},
		Given: `unit dev/app; unit prod/app; deploy dev; release app v2; deploy dev; mark old HEAD; checkout rename main
			set dev spec.refs {desired: state/desired, observed: state/observed}; push; branch state/desired desired/dev
			branch state/observed observed/dev`,
		Rows: []enginetest.Row{
			refuses("apply", "apply -e dev --authored"),
			refuses("reconcile", "reconcile -e dev --unit app --reapply"),
			refuses("rollback", "rollback -e dev --to previous --reason slow --yes"),
			refuses("delete", "delete unit app -e dev --yes"),
			refuses("hold", "hold -e dev --reason incident"),
			refuses("promote", "promote -e prod --yes"),
			{
				Name:    "converge, at the field that names them",
				Refuses: "converge -e dev --yes",
				Says:    "environment.yaml:…: /spec/refs/desired: " + butMain,
				Allows:  "unchanged plan -e dev; unchanged apply -e dev --authored --dry-run; status -e dev",
			}, {
				Name:    "a flag for one of them does not cover the other",
				Refuses: "converge -e dev --desired-ref gitopsctr/desired/dev --yes",
				Says:    `/spec/refs/observed: the observed ref of dev is "state/observed", but main names "gitopsctr/observed/dev"`,
				Allows:  "converge -e dev --desired-ref state/desired --observed-ref state/observed --yes",
			}, {
				Name:     "a job may use those of its source branch, but a late one not those from before the merge",
				Succeeds: "job",
				Prints:   "exit 0",
				Then: merged + `converge -e dev --yes; checkout main old; unchanged job; stdout exit 1
					stdout ¶::error …the desired ref of dev is "gitopsctr/desired/dev", but main names "state/desired"`,
			},
		},
	}.Run(t)
}

func TestDefaultBranchWithoutReadableRules(t *testing.T) {
	longInvalid := strings.Repeat("commit; ", 52) + "push; "
	enginetest.Table{
		Steps: map[string]enginetest.Step{"website": func(w *enginetest.World, _ string) {
			revision, err := w.Remote.Store(gittest.Content{Files: map[string]string{"index.html": "\n"}, Message: "Website\n", Time: w.At("HEAD").Time})
			w.Check(err)
			w.Remote.SetBranch("website", revision)
			w.Remote.SetDefaultBranch("website")
		}},
		Given: "unit dev/app; unit prod/app; tag valid; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "one without documents has no rules",
			Given:    "website",
			Succeeds: "promote -e prod --converge --yes",
			Then:     "live prod/app v1",
		}, {
			Name:     "one whose Project has long been invalid stops no hold and no deletion",
			Given:    "website; checkout website; write gitopsctr.yaml kind: [; " + longInvalid + "checkout main",
			Succeeds: "hold -e prod --reason incident",
			Then:     "delete unit app -e dev --yes",
		}, {
			Name:    "an invalid policy stops only the commands that deploy",
			Given:   "set dev spec.policy.services apart; " + longInvalid + "checkout topic valid",
			Refuses: "converge -e dev --yes",
			Says:    "/spec/policy/services",
			Allows: `hold -e dev --reason incident; status -e dev; stdout incident; get units -e dev; stdout app; history -e dev
				lift-hold -e dev`,
		}},
	}.Run(t)
}
