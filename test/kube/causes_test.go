package kube

import (
	"os"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestConflictOfAReleaseIsNotBlamedOnAnUnknownValue(t *testing.T) {
	r := newRepository(t)
	r.tagProducer("one")
	r.shopChart(web("{{ .Values.tag }}", "replicas: 1", "") + configMap("a", "x: one"))
	r.shop("wait: false, values: {" + builtTag + "}")
	r.converge(0)
	r.scale("kubectl", 3)
	r.edit(configMaps, "a", `{"data": {"x": "edited"}}`)
	r.tagProducer("two")
	for _, out := range []string{r.preview(1), r.converge(1)} {
		r.contains(out, `2 objects: apply ConfigMap NS/a: .data.x belongs to "kubectl-edit"`, `.spec.replicas belongs to "kubectl"`)
		r.lacks(out, "cannot be planned with unknown values")
	}
}

func TestOutdatedDefinitionIsNamed(t *testing.T) {
	const advice = "set crds: upgrade in the Unit"
	t.Parallel()
	for name, next := range map[string]struct{ definition, thing string }{
		"a new field":   {thingCRD("b", "v1"), thing("main", "v1", "b: 1")},
		"a new version": {thingCRD("a", "v1", "v2"), thing("main", "v2", "a: 1")},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.kubectlApply(thingCRD("a", "v1"))
			r.awaitThing()
			release := func(definition, thing, fields string) {
				r.write("chart/crds/things.yaml", definition)
				r.shopChart(thing)
				r.shop("wait: false, " + fields)
			}
			release(next.definition, next.thing, "")
			r.contains(failureOf(r.converge(1)), advice) // an installation sends no dry run

			release(thingCRD("a", "v1"), thing("main", "v1", "misspelt: 1"), "")
			r.lacks(r.preview(1), advice)
			release(thingCRD("a", "v1"), thing("main", "v1", "a: 1"), "")
			r.converge(0)

			release(next.definition, next.thing, "crds: install")
			r.contains(r.preview(1), advice)
			r.contains(failureOf(r.converge(1)), advice)

			release(next.definition, next.thing, "crds: upgrade")
			r.reviewed()
			r.verify(0)
		})
	}
}

func TestWorkloadThatWasNotReadyBefore(t *testing.T) {
	const before, rollback = "Deployment NS/web was not ready before", "gitopsctr rollback"
	forEachDriver(t, func(t *testing.T, s *subject) {
		forge := forgetest.New(t)
		// failingJob runs the Action on the worktree, and returns its summary.
		failingJob := func(event string) string {
			s.push()
			temp := t.TempDir()
			gittest.Write(t, temp+"/event.json", `{"repository": {"default_branch": "main"}}`)
			s.runWith([]string{"GITHUB_EVENT_NAME=" + event, "GITHUB_EVENT_PATH=" + temp + "/event.json", "GITHUB_WORKSPACE=" + s.dir,
				"GITHUB_OUTPUT=" + temp + "/output", "GITHUB_STEP_SUMMARY=" + temp + "/summary", "GITHUB_REF=refs/heads/main",
				"GITHUB_SHA=" + strings.TrimSpace(gittest.Run(t, s.dir, "rev-parse", "HEAD")), "GITHUB_SERVER_URL=" + forge.URL, "GITHUB_API_URL=" + forge.URL,
				"GITHUB_REPOSITORY=" + forgetest.Repository, "GITHUB_RUN_ID=", "INPUT_GITHUB-TOKEN=token-of-the-job", "INPUT_ENVIRONMENT=dev"}, 1, "action")
			page, err := os.ReadFile(temp + "/summary")
			check(t, err)
			return string(page)
		}
		s.set(web("one", "", "")+configMap("a", "x: one"), noWait) // no pod of this namespace becomes ready
		s.deployAuthored(0)

		s.set(web("one", "", "")+configMap("a", "x: two"), shortWait)
		first := failingJob("push")
		s.write("README.md", "This commit changes no Unit.")
		s.contains(first, before)
		s.lacks(first+failingJob("push")+failingJob("workflow_dispatch"), rollback)
		s.contains(s.value("a", "x"), "two")

		s.set(web("two", "", "")+configMap("a", "x: two"), shortWait)
		changed := failingJob("push")
		s.contains(changed, rollback)
		s.lacks(changed, before)
		s.contains(failingJob("workflow_dispatch"), before, rollback) // the failed release may be the cause
	})
}
