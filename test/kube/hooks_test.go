package kube

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func hook(phases string, weight int, policy string) string {
	annotations := fmt.Sprintf("helm.sh/hook: '%s', helm.sh/hook-weight: '%d'", phases, weight)
	if policy != "" {
		annotations += ", helm.sh/hook-delete-policy: '" + policy + "'"
	}
	return annotations
}

const tag = "{{ .Values.tag }}"

var hookChart = doc("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app-"+tag+"}\ndata: {x: one}") +
	job("migrate", tag, hook("pre-install,pre-upgrade", 10, ""), "") +
	bare("ConfigMap", "name: settings, annotations: {"+hook("pre-install,pre-upgrade", 2, "hook-succeeded")+"}") +
	job("seed", tag, hook("post-install", 0, "hook-succeeded"), "") +
	job("notify", tag, hook("post-upgrade", 0, "hook-succeeded"), "") +
	job("restore", tag, hook("pre-rollback", 0, "hook-succeeded"), "") +
	job("backup", tag, hook("pre-delete", 0, "hook-succeeded"), "") +
	job("cleanup", tag, hook("post-delete", 0, "hook-succeeded"), "") +
	job("smoke", tag, hook("test", 0, ""), "")

// recordEvents returns a function that lists the creations, completions and deletions so far. ConfigMaps and Jobs share one
// etcd, so their resource versions give the true order.
func (c *cluster) recordEvents() func() []string {
	var mu sync.Mutex
	events, ended := map[int]string{}, 0
	for _, kind := range []schema.GroupVersionResource{configMaps, jobs} {
		c.watch(kind, func(event watch.EventType, o *unstructured.Unstructured) {
			mu.Lock()
			defer mu.Unlock()
			version, _ := strconv.Atoi(o.GetResourceVersion())
			switch {
			case o.GetName() == "end":
				if event == watch.Added {
					ended++
				}
			case event != watch.Modified:
				events[version] = string(event) + " " + o.GetName()
			case manifest.String(o, "status", "completionTime") != "":
				events[version] = "COMPLETE " + o.GetName()
			}
		})
	}
	return func() (ordered []string) {
		c.deliver(c.unit(configMap("end", "")+job("end", "one", "", "suspend: true"), delivery(""), nil))
		eventually(c.t, "the last events", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return ended == 2
		})
		for _, version := range slices.Sorted(maps.Keys(events)) {
			ordered = append(ordered, events[version])
		}
		return slices.Compact(ordered)
	}
}

func TestHooksRunAsInHelm(t *testing.T) {
	r := newRepository(t)
	native := connect(t)
	r.runNode()
	native.runNode()
	ours, helms := r.recordEvents(), native.recordEvents()
	r.plain("other", bare("ServiceAccount", "name: other"), delivery(""))
	var revisions []string
	for _, version := range []string{"one", "two"} {
		r.chart("shop", hookChart, "tag: "+version)
		plan := r.preview(0)
		r.contains(plan, "Job NS/migrate: create (pre-")
		r.lacks(plan, "/smoke", "/backup")
		r.converge(0)
		revisions = append(revisions, r.desiredRevision())
		native.helm("upgrade", "--install", "shop", filepath.Join(r.dir, "shop"), "--set", "tag="+version)
	}
	r.write("shop/README.md", "The same manifests run no hooks.")
	r.converge(0)
	r.run(0, "verify", "--environment", "dev")
	r.rollBack(revisions[0])
	native.helm("rollback", "shop", "1")
	r.drop("shop")
	r.converge(0, "--lift-hold")
	native.helm("uninstall", "shop")

	want := append(helms(), "DELETED migrate") // Helm leaves the objects of hooks behind
	if got := ours(); !slices.Equal(want, got) || !slices.Contains(got, "COMPLETE cleanup") {
		t.Errorf("want\n%q\ngot\n%q", want, got)
	}
}

func TestFailedHookStopsTheRelease(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	template := configMap("app", "x: one") + job("migrate", tag, hook("pre-install", 0, "hook-failed"), "")
	r.chart("shop", template, "tag: broken")
	r.contains(r.converge(1), "pre-install hook Job NS/migrate", "it has failed")
	r.wantOnly(configMaps)
	r.wantOnly(jobs)
	r.chart("shop", template, "tag: fixed")
	r.converge(0)
	r.wantOnly(configMaps, "app")
	r.wantOnly(jobs, "migrate")
}

func TestSelfDeletingJob(t *testing.T) {
	c := newCluster(t)
	c.runNode()
	manifests, how := job("once", "one", "", "ttlSecondsAfterFinished: 0"), waitFor("job/once", "Complete", 600)
	first := c.deliver(c.unit(manifests, how, nil))
	eventually(t, "the Job's deletion", func() bool { return len(c.uids(jobs)) == 0 })
	c.contains(c.plan(c.next(first, manifests, how)), "[no changes]")
	c.refused(c.unit(job("fails", "broken", "", "ttlSecondsAfterFinished: 0"), waitFor("job/fails", "Complete", 600), nil), "it has failed")
}

func TestReleaseNamespace(t *testing.T) {
	r := newRepository(t)
	r.chart("shop", bare("ConfigMap", "name: NS"), "")
	r.declare("shop", "{type: helm, releaseName: shop, namespace: NS, values: {}}", direct)
	r.contains(r.converge(0), "rendered for namespace NS, but objects without a namespace go to default")
	r.wantOnly(configMaps)
	r.chart("shop", bare("ConfigMap", "name: NS"), "")
	r.contains(r.preview(0), "ConfigMap NS/NS: create", "ConfigMap default/NS: destroy")
	r.lacks(r.converge(0), "rendered for namespace")
	r.wantOnly(configMaps, r.namespace)
}

// The manual shows these two Units as the replacement of a hook.
func TestMigrationAsAUnitOfItsOwn(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true // a library may write the unwanted text too
	r.runNode()
	const warning = "its annotation argocd.argoproj.io/hook: PreSync has no effect"
	hooked := job("migrate", "one", "argocd.argoproj.io/hook: PreSync", "")
	r.plain("web", web("one", "", "")+hooked, delivery(""))
	r.plain("published", hooked, "{mode: external}")
	if plan := r.preview(0); strings.Count(plan, warning) != 1 {
		t.Errorf("want one warning %q in:\n%s", warning, plan)
	}

	release := func(exit int, tag string) string {
		r.plain("migrate", job("migrate", tag, "", ""), delivery("recreate: true, waitForWorkloads: true"))
		r.plain("web", web(tag, "", ""), delivery("")+", dependsOn: [migrate]")
		return r.converge(exit)
	}
	r.drop("published")
	r.lacks(release(0, "one"), warning)
	release(1, "broken")
	r.wantWeb("one", 1)
	release(0, "two")
	r.wantWeb("two", 1)
}
