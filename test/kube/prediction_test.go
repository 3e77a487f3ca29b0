package kube

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// A prediction is a change that is planned with each kind of access, and then deployed.
type prediction struct {
	name string
	// container and more are added to the Deployment's container and to the chart. edit is an old and a new text of the chart.
	container, more string
	edit            [2]string
	// field and queue are added to the producers' CRD and map, so the row needs a pending producer.
	field, queue string
	// fails is a part of the deployment's error, or "". A release of Helm 3 accepts the change if lenient is set.
	fails   string
	lenient bool
	// unnoticed are the gaps with which the plan passes although the deployment fails.
	unnoticed, unnoticedByHelm3 gap
}

// A gap is a set of things that a plan lacks.
type gap int

const (
	noCluster gap = 1 << iota
	noDryRuns
	pendingProducer
)

// predictions returns the rows. Those that deploy come last, because all rows share one release.
func predictions() []prediction {
	const hook = "helm.sh/hook: pre-upgrade"
	return []prediction{
		{name: "a nil pointer, beside lookup", more: configMap("b", "x: '{{ .Values.cache.size }}'"), fails: "nil pointer"},
		{name: "an unknown kind", more: doc("{apiVersion: monitoring.example.test/v1, kind: ServiceMonitor, metadata: {name: a}}"),
			fails: "ServiceMonitor", unnoticed: noCluster | pendingProducer},
		{name: "a number as a variable", container: "env: [{name: PORT, value: 8080}]", fails: "string", unnoticed: noCluster},
		{name: "a changed selector", edit: [2]string{"app: web", "app: web, team: a"}, fails: "immutable", unnoticed: noCluster | pendingProducer},
		{name: "a port out of range", container: "ports: [{containerPort: 99999}]", fails: "65535", unnoticed: noCluster | noDryRuns},
		{name: "a malformed custom resource", more: thing("a", "v1", "size: big"), fails: "size", unnoticed: noCluster | pendingProducer, unnoticedByHelm3: noDryRuns},
		{name: "a malformed hook", more: job("migrate", "one", hook, "parallelism: many"), fails: "parallelism", unnoticed: noCluster},
		{name: "misindented limits", container: "limits: {memory: 1Gi}", fails: "limits", lenient: true, unnoticed: noCluster},
		{name: "a sound change", container: "resources: {limits: {cpu: 0.5, memory: 1Gi}}, env: null, readinessProbe: {httpGet: {port: web}}"},
		{name: "a new field of a CRD", field: "weight", more: thing("a", "v1", "weight: 1")},
		{name: "a new key of a map", queue: "mail", more: configMap("b", "x: '{{ .Values.queues.mail.id }}'")},
	}
}

func TestPlanPredictsItsDeployment(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind, helm3Kind} {
		for _, pending := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, pending=%t", kind, pending), func(t *testing.T) {
				if kind == helm3Kind {
					hosttest.Full(t)
				}
				p := &predictor{repository: newRepository(t), kind: kind}
				p.install()
				for i, row := range predictions() {
					if pending {
						p.writeProducers(i+1, row)
						p.compare(row, pendingProducer)
					} else if row.field+row.queue == "" {
						p.compare(row, 0)
					}
				}
			})
		}
	}
}

// A predictor has the Unit app. It reads a map from the Command infra, which depends on the Unit with the CRD.
type predictor struct {
	*repository
	kind string
	// planners has the repository with each kind of access.
	planners map[gap]*repository
}

func (p *predictor) install() {
	p.setPolicy("destroy: allow, adoption: allow")
	offline := p.asReader()
	check(p.t, os.Remove(offline.kubeconfig))
	p.planners = map[gap]*repository{0: p.repository, noDryRuns: p.asReader(), noCluster: offline}
	p.write(unitFile("infra"), "apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: infra}\n"+
		`spec: {source: {path: infra}, dependsOn: [operator], commands: {apply: 'cp outputs.json "$GITOPSCTR_OUTPUTS"'}, observeOutputs: [queues]}`)
	p.writeProducers(0, prediction{})
	p.writeApp(prediction{})
	if p.kind == helm3Kind {
		p.helm("install", "shop", filepath.Join(p.dir, "app"), "--server-side=false")
	}
	p.converge(0)
}

func (p *predictor) writeProducers(version int, row prediction) {
	p.plain("operator", thingCRD(cmp.Or(row.field, "unused"), "v1"), delivery(""))
	if row.field == "" { // otherwise only the indirect producer is pending
		p.write("infra/outputs.json", fmt.Sprintf(`{"queues": {%q: {"id": "q%d"}}}`, cmp.Or(row.queue, "orders"), version))
	}
}

func (p *predictor) writeApp(row prediction) {
	const values = "queues: {fromReceipt: {unit: infra, pointer: /outputs/queues}}"
	template := `{{ $_ := lookup "v1" "ConfigMap" "NS" "none" }}` + "\n" + web("one", "", row.container) + row.more
	p.chart("app", strings.ReplaceAll(template, row.edit[0], row.edit[1]), values)
	if p.kind != manifestsKind {
		p.helmUnit("app", "source: {path: app}, "+shopRelease+"wait: false, values: {"+values+"}")
	}
}

// compare requires that each plan of a change ends as its deployment does, or has a page that names its gap.
func (p *predictor) compare(row prediction, pending gap) {
	if row.lenient && p.kind == helm3Kind {
		row.fails = ""
	}
	if p.kind == helm3Kind {
		row.unnoticed |= row.unnoticedByHelm3
	}
	p.writeApp(row)
	p.push()
	for access, planner := range p.planners {
		file := filepath.Join(p.t.TempDir(), "plan.md")
		out, code := planner.execute(nil, "plan", "-e", "dev", "--partition", "all", "--markdown", file, "--out", file+".json")
		page, err := os.ReadFile(file)
		check(p.t, err)
		excuses := row.unnoticed & (access | pending)
		wantFailure := row.fails != "" && excuses == 0
		wantText := row.fails
		switch {
		case row.fails == "":
		case excuses&noCluster != 0:
			wantText = "cluster was not asked"
		case excuses&noDryRuns != 0:
			wantText = "not validated"
		}
		if (code != 0) != wantFailure || !strings.Contains(string(page), wantText) {
			p.t.Errorf("%s, with the gaps %03b: want failure to be %t and a page with %q, got exit code %d:\n%s\n%s",
				row.name, access|pending, wantFailure, wantText, code, page, out)
		}
	}
	out, code := p.execute(nil, "converge", "-e", "dev", "--authored", "--partition", "all", "--yes")
	if (code != 0) != (row.fails != "") || !strings.Contains(out, row.fails) {
		p.t.Errorf("%s: want a deployment with the error %q, got exit code %d:\n%s", row.name, row.fails, code, out)
	}
}

// An operator's Unit often belongs to a shared environment, which the merge deploys first.
func TestPlanOfAKindFromAnotherEnvironment(t *testing.T) {
	r := newRepository(t)
	const shared = "deployment/environments/shared/"
	r.write(shared+"environment.yaml", "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: shared}, spec: {}}")
	r.write(shared+"units/platform.yaml", "apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: platform}\n"+
		`spec: {dependsOn: [operator], commands: {apply: 'echo {\"id\": 1} > "$GITOPSCTR_OUTPUTS"'}, observeOutputs: [id]}`)
	r.plain("operator", configMap("operator", ""), delivery(""))
	check(t, os.Rename(filepath.Join(r.dir, unitFile("operator")), filepath.Join(r.dir, shared, "units/operator.yaml")))
	r.shopChart(thing("a", "v1", ""))
	r.shop("wait: false, values: {id: {fromReceipt: {environment: shared, unit: platform, pointer: /outputs/id}}}")
	r.push()
	r.run(0, "converge", "-e", "shared", "--yes")
	r.contains(r.preview(1), `kind "Thing"`)

	r.write("operator/all.yaml", thingCRD("unused", "v1"))
	r.contains(r.preview(0), "not checked", "operator")
	r.run(0, "converge", "-e", "shared", "--yes")
	r.converge(0)
}
