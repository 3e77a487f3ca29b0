package kube

import (
	"strings"
	"testing"
)

const imageConflict = `.spec.template.spec.containers[name="web"].image belongs to "kubectl`

// awaitRevision waits until the Deployment's controller has recorded a revision, which kubectl rollout undo needs.
func (c *cluster) awaitRevision(number string) {
	eventually(c.t, "revision "+number, func() bool {
		return c.get(deployments, "web").GetAnnotations()["deployment.kubernetes.io/revision"] == number
	})
}

func (c *cluster) undo() {
	c.tool("kubectl", "", "rollout", "undo", "deployment/web", "--namespace", c.namespace)
}

func TestFixTakesBackARolloutUndo(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		hasConflicts := s.kind != helm3Kind
		s.deploy(web("one", "", ""))
		s.awaitRevision("1")
		s.set(web("bad", "", ""), shortWait)
		s.converge(1)
		s.awaitRevision("2")
		s.undo()
		if hasConflicts { // an unrelated change must not bring the bad image back
			s.set(web("bad", "replicas: 2", ""), noWait)
			s.contains(s.converge(1), imageConflict)
			s.wantWeb("one", 1)
		}

		s.set(web("fix", "", ""), noWait)
		s.contains(s.reviewed(), "takes back: "+imageConflict)
		s.wantWeb("fix", 1)
		if hasConflicts { // the Unit never deployed this image
			s.tool("kubectl", "", "set", "image", "deployment/web", "web=example.test/web:by-hand", "--namespace", s.namespace)
			s.set(web("next", "", ""), noWait)
			s.contains(s.converge(1), imageConflict)
			s.wantWeb("by-hand", 1)
		}
	})
}

func TestFixOfOneFieldTakesBackTheWholeUndo(t *testing.T) {
	const settings = "env: [{name: QUEUE, value: new}]"
	release := func(chart, tag, container string) string {
		return strings.Replace(web(tag, "", container), "{labels: {", "{labels: {chart: "+chart+", ", 1)
	}
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(release("a", "one", "env: [{name: QUEUE, value: old}, {name: LEGACY, value: old}], livenessProbe: {httpGet: {port: 80}}"))
		s.awaitRevision("1")
		s.deploy(release("b", "bad", settings))
		s.awaitRevision("2")
		s.undo()
		s.tool("kubectl", "", "set", "env", "deployment/web", "DEBUG=by-hand", "--namespace", s.namespace)
		if s.kind != helm3Kind { // a new label is no fix
			s.set(release("c", "bad", settings), noWait)
			s.contains(s.converge(1), imageConflict)
			s.wantWeb("one", 1)
		}

		s.set(release("b", "fix", settings), noWait)
		_, taken, _ := strings.Cut(s.reviewed(), "takes back: ")
		taken, _, _ = strings.Cut(taken, "\n")
		s.contains(taken, imageConflict, `"QUEUE"].value`, `"LEGACY"]`, ".livenessProbe", ".labels.chart")
		live := spec(s.get(deployments, "web"))
		s.contains(live, "web:fix", "value:new", "chart:b", "by-hand")
		s.lacks(live, "LEGACY", "livenessProbe")
	})
}

// tagProducer writes the Unit "build", whose output is known only after it has run.
func (r *repository) tagProducer(tag string) {
	r.write("build/outputs.json", `{"tag": "`+tag+`"}`)
	r.write(unitFile("build"), "apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: build}\n"+
		"spec: {source: {path: build}, observeOutputs: [tag], commands: {apply: 'cp outputs.json $GITOPSCTR_OUTPUTS'}}\n")
}

const builtTag = "tag: {fromReceipt: {unit: build, pointer: /outputs/tag}}"

// The plan of the fix still has the bad image, because the next one is not built yet.
func TestFixWithAnUnknownImageTakesBackARolloutUndo(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) {
			r := newRepository(t)
			if template := web("{{ .Values.tag }}", "", ""); kind == manifestsKind {
				r.chart("app", template, builtTag)
			} else {
				r.shopChart(template)
				r.shop("wait: false, values: {" + builtTag + "}")
			}
			for _, revision := range []string{"1", "2"} {
				r.tagProducer("release-number-" + revision)
				r.converge(0)
				r.awaitRevision(revision)
			}
			r.undo()
			r.tagProducer("release-number-3")
			r.contains(r.preview(0), "takes back: "+imageConflict)
			r.reviewed()
			r.contains(spec(r.get(deployments, "web")), "web:release-number-3")
		})
	}
}
