package scenarios

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// services runs the Stacks orders and billing and the direct Unit web, in dev and in a prod that takes proven promotions with reviewed
// plans. All read the release of net as their input. The tag released is the commit that both environments run.
//
// The Units of a Stack have files of their own, such as the release orders-app. Their disk comes from the text of the template, and their
// size from the parameter replicas. web takes its image from the promotion, and has a file in limits that only its environment uses.
const services = `unit dev/net; unit prod/net; release net z1; unit dev/web net; unit prod/web net
	var dev/web image i1; var prod/web image {fromPromotion: {}}; var dev/web size small; var prod/web size small
	write limits/dev low; set dev/web spec.source.extraInputs [limits/dev]
	write limits/prod low; set prod/web spec.source.extraInputs [limits/prod]
	write template ` + template + `
	service orders; service billing
	set prod spec.parameters.replicas 1; set prod spec.policy {promote: proven, reviewedPlan: require}
	tag released; deploy dev; deliver`

const template = `apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: service}\nspec: {interpolate: true, ` +
	`parameters: [{name: replicas, type: integer, default: 1}, {name: directory, type: string, default: "${{ stack }}"}, ` +
	`{name: state, type: string, default: "${{ stack }}"}], unitTemplates: {app: ` + appOfTemplate + `, worker: ` + workerOfTemplate + `}}`

const (
	appOfTemplate = `{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {source: {path: "modules/${{ parameters.directory }}-app"}, ` +
		`terraform: {backend: {path: "/state/${{ environment }}/${{ parameters.state }}/app"}, ` + variables + `}}}`
	workerOfTemplate = `{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {source: {path: "modules/${{ parameters.directory }}-worker"}, ` +
		`terraform: {backend: {path: "/state/${{ environment }}/${{ parameters.state }}/worker"}, ` + variables + `}}}`
	jobOfTemplate = `{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: {source: {path: modules/net}, ` +
		`terraform: {backend: {path: "/state/${{ environment }}/${{ parameters.state }}/job"}, variables: {}, observeOutputs: []}}}`
	variables = `variables: {disk: t1, size: "${{ parameters.replicas }}", input: {fromReceipt: {unit: net, pointer: /outputs/release}}}, ` +
		`observeOutputs: [release]`
)

var serviceSteps = map[string]enginetest.Step{
	"service": enginetest.Macro(`files-of $1-app; files-of $1-worker
		write deployment/environments/dev/stacks/$1.yaml {apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: $1}, spec: {template: service}}
		copy dev/$1 deployment/environments/prod/stacks/$1.yaml`),
	"files-of": enginetest.Macro("copy modules/net/main.tf modules/$1/main.tf; release $1 v1"),
	// add-job adds a Unit to the template.
	"add-job": enginetest.Macro(`set template spec.unitTemplates.job ` + jobOfTemplate),

	// deliver-approved is deliver for a promotion that must ask for approvals.
	"deliver-approved": enginetest.Macro("deliver-blocked $1; approve"),
	"approve":          approve,
	"branch-from":      branchFrom,
	"merge-advised":    mergeAdvised,
	"limit":            expectLimit,
}

var approvalCode = regexp.MustCompile(`(?m)[a-z/]+:[0-9a-f]{16}$`)

// approve [FLAG...] deploys prod with the codes that the last step printed, and keeps the log of that step.
func approve(w *enginetest.World, flags string) {
	blocked := w.Stderr
	codes := slices.Compact(slices.Sorted(slices.Values(approvalCode.FindAllString(blocked, -1))))
	w.Do("converge -e prod --yes --approve " + strings.Join(codes, ",") + " " + flags)
	w.Stderr = blocked + w.Stderr
}

// branchFrom BRANCH UNIT checks out a new branch at the commit whose files a Unit has in prod.
func branchFrom(w *enginetest.World, args string) {
	branch, unit, _ := strings.Cut(args, " ")
	w.Do("get unit " + unit + " -e prod -o jsonpath=.spec.source.revision")
	w.Remote.SetBranch(branch, strings.TrimSpace(w.Stdout))
	w.Do("checkout " + branch)
}

var advisedMerge = regexp.MustCompile(`merge\s+commit\s+([0-9a-f]{12})`)

// mergeAdvised BRANCH REVISION asserts that the last command advised merging the revision, and merges it into the branch.
func mergeAdvised(w *enginetest.World, args string) {
	branch, revision, _ := strings.Cut(args, " ")
	if advice := advisedMerge.FindStringSubmatch(w.Stderr); advice == nil || !strings.HasPrefix(w.Revision(revision), advice[1]) {
		w.T.Fatalf("want the advice to merge %s, got:\n%s", w.Revision(revision), w.Stderr)
	}
	w.Do("checkout " + branch + "; merge-commit " + revision + "; checkout main")
}

// expectLimit TEXT asserts the file limits/prod in the commit from which web was last deployed in prod.
func expectLimit(w *enginetest.World, want string) {
	receipt, err := document.Decode("web.yaml", []byte(w.At("observed/prod").Files["units/web.yaml"]))
	w.Check(err)
	deployed, err := w.Remote.Read(receipt.Path("status", "result", "applied", "sourceRevision").Str())
	w.Check(err)
	if got := strings.TrimSpace(deployed.Files["limits/prod"]); got != want {
		w.T.Fatalf("want the limit %q, got %q", want, got)
	}
}
