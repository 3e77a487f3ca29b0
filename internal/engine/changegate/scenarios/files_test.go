package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The directory teams/core has a partition with the Unit db, its consumer api and a Stack. teams/another has another Unit db.
func TestCandidateOfOtherFiles(t *testing.T) {
	hosttest.Long(t)
	const (
		core   = " -e dev --source-revision HEAD --partition core --yes -f teams/core"
		own    = " -e dev --source-revision HEAD --partition own --yes -f teams/other/cache.yaml"
		accept = "; accept dev"
		both   = "apply" + own + " -f deployment/environments/dev/units"
	)
	enginetest.Table{
		Steps: candidateSteps,
		Given: `unit dev/web; var dev/web size small; unit prod/web; var prod/web size large; unit dev/db; unit dev/api db; unit dev/cache
			stack dev/jobs; copy dev/db teams/core/database.yaml; copy dev/api teams/core/api.yaml; copy dev/jobs teams/core/stack/jobs.yaml
			copy template teams/core/stack/template.yaml; copy dev/db teams/another/db.yaml; var teams/another/db.yaml size 9
			copy dev/cache teams/other/cache.yaml; remove dev/db dev/api dev/cache dev/jobs template
			write charts/templates/service.yaml {{ include "gitopsctr.io/v1" . }}: [
			set dev spec.changeGate pullRequest; set prod spec.changeGate pullRequest; push`,
		Rows: []enginetest.Row{{
			Name:     "a partition with a waiting Unit, which then drops a Unit whose file stays",
			Succeeds: "converge" + core,
			Then: "check-proposal dev; stderr authors for dev in teams/core; merge dev; converge" + core + accept +
				"; apply" + core + "/database.yaml -f teams/core/stack" + accept,
		}, {
			Name:    "an edit of a file beside the environment's own",
			Given:   both + "; edit; var units/cache.yaml size huge; amend",
			Refuses: checkDev,
			Says:    "it differs in units/cache.yaml",
			Allows:  "verify dev",
		}, {
			Name:    "an edit that gives a Unit its document of another environment",
			Given:   both + "; edit; replace units/web.yaml small large; amend",
			Refuses: checkDev,
			Says:    "it differs in units/web.yaml",
			Allows:  "verify dev",
		}, {
			Name:     "a partition drops a Unit of the environment's own directory",
			Given:    both + "; merge dev",
			Succeeds: "apply" + own,
			Then:     "check-proposal dev",
		}, {
			Name: "a promotion with documents of its own",
			Given: both + "; merge dev; converge -e dev --authored=false --yes; copy prod/web teams/other/site.yaml; " +
				"var teams/other/site.yaml size huge; push",
			Succeeds: "promote -e prod -f teams/other/site.yaml --yes",
			Then:     "check-proposal prod; stderr the promotion of dev to prod",
		}},
	}.Run(t)
}

// Every Unit of the Stacks orders and billing has a pending change.
func TestCandidateOfOneUnitOfAStack(t *testing.T) {
	hosttest.Long(t)
	const orders = "converge -e dev --unit orders/api --yes"
	steps := maps.Clone(candidateSteps)
	// accept-only UNIT asserts that the candidate changes the document of this Unit and of no other, checks it and merges it.
	steps["accept-only"] = func(w *enginetest.World, unit string) {
		before := w.At("desired/dev").Files
		var changed []string
		for path, text := range w.At("candidate").Files {
			if strings.HasPrefix(path, "units/") && text != before[path] {
				changed = append(changed, path)
			}
		}
		if want := []string{"units/" + unit + ".yaml"}; !slices.Equal(changed, want) {
			w.T.Fatalf("want changes of %v, got %v", want, changed)
		}
		w.Do("accept dev")
	}
	enginetest.Table{
		Steps: steps,
		Given: `stack dev/orders; stack dev/billing; set template spec.unitTemplates.web.spec.terraform.variables.size 1; deploy dev
			mark good desired/dev; set dev spec.changeGate pullRequest; set template spec.unitTemplates.web.spec.terraform.variables.size 2
			set template spec.unitTemplates.api.spec.terraform.variables.size 2; push`,
		Rows: []enginetest.Row{{
			Name:     "is proposed, deployed and rolled back alone",
			Succeeds: orders,
			Then: `accept-only orders/api; converge -e dev --authored=false --yes; live dev/orders/api v1 size=2; live dev/billing/api v1
				live dev/orders/web v1 input=v1 size=1; converge -e dev --unit billing/api --yes; check-proposal dev; merge dev
				rollback -e dev --stack orders --to ${good} --reason test; accept-only orders/api`,
		}, {
			Name: "cannot leave out a Unit that the template gains",
			Given: `set template spec.unitTemplates.job {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: "true"}}}
				push`,
			Refuses: orders,
			Says:    "also changes billing/job, orders/job",
			Allows:  "converge -e dev --yes; check-proposal dev",
		}},
	}.Run(t)
}

func TestEventNamesTheCandidate(t *testing.T) {
	const check = "check-candidate --event ${dir}/event.json"
	steps := maps.Clone(candidateSteps)
	steps["group-in-upper-case"] = func(w *enginetest.World, _ string) {
		const event = `{"merge_group": {"head_sha": %q, "base_sha": %q}}`
		w.Write("event.json", fmt.Sprintf(event, strings.ToUpper(w.Revision("HEAD")), w.Revision("desired/prod")))
	}
	// pull names the checked-out commit as the head of a pull request from the branch of the candidate.
	steps["pull"] = func(w *enginetest.World, _ string) {
		const event = `{"pull_request": {"head": {"sha": %q, "ref": %q}, "base": {"sha": %q, "ref": "gitopsctr/desired/prod"}}}`
		for branch, head := range w.Remote.Branches() {
			if head == w.Revision("candidate") {
				w.Write("event.json", fmt.Sprintf(event, w.Revision("HEAD"), branch, w.Revision("desired/prod")))
			}
		}
	}
	enginetest.Table{
		Steps: steps,
		Given: "unit dev/db; unit prod/db; set prod spec.changeGate pullRequest; deploy dev; promote -e prod",
		Rows: []enginetest.Row{{
			Name:     "a merge group, also in upper case",
			Given:    "checkout candidate; group-in-upper-case",
			Succeeds: check,
			Says:     "is the promotion of dev to prod",
		}, {
			Name:    "the name of its branch does not vouch for an edit",
			Given:   "edit; var units/db.yaml size 9; amend; pull",
			Refuses: check,
			Says:    "cannot be reproduced on…it was changed since it was proposed…it differs in units/db.yaml",
			Allows:  "checkout candidate; pull; " + check,
		}},
	}.Run(t)
}

// Only their directory selects the Stacks that an Environment lists, and it also selects the Stack documents.
func TestCandidateOfListedStacks(t *testing.T) {
	const (
		stacks = " -e dev --source-revision HEAD --yes -f deployment/environments/dev/stacks -f deployment/stack-templates"
		other  = " -f teams/cache.yaml"
	)
	enginetest.Table{
		Steps: candidateSteps,
		Given: `stack dev/jobs; stack dev/service; remove dev/service; set dev spec.stacks [service]
			unit dev/cache; copy dev/cache teams/cache.yaml; remove dev/cache; gate dev`,
		Rows: []enginetest.Row{{
			Name:     "a partition with another file",
			Succeeds: "apply" + stacks + other + " --partition all",
			Then:     "accept dev; files desired/dev; stdout stacks/service.yaml",
		}, {
			Name:    "an edit of a listed Stack's Unit",
			Given:   "apply" + stacks + other + "; edit; var units/service/api.yaml size huge; amend",
			Refuses: checkDev,
			Says:    "units/service/api.yaml",
			Allows:  "verify dev",
		}, {
			Name:     "one approval for all levels",
			Succeeds: "converge" + stacks + " --gate-covers chain",
			Then:     "accept dev; converge" + stacks + " --gate-covers chain; live dev/service/web v1 input=v1; live dev/jobs/web v1 input=v1",
		}},
	}.Run(t)
}
