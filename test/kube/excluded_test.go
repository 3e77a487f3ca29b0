package kube

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	ifNotPresent = "kustomize.toolkit.fluxcd.io/ssa: IfNotPresent"
	ignored      = "kustomize.toolkit.fluxcd.io/ssa: Ignore"
	suspended    = "kustomize.toolkit.fluxcd.io/reconcile: disabled"
)

// annotated returns a ConfigMap with annotations, and a value for the key x.
func annotated(name, annotations, x string) string {
	return bare("ConfigMap", "name: "+name+", namespace: NS, annotations: {"+annotations+"}") + "data: {x: " + x + "}\n"
}

func (c *cluster) wantValues(want map[string]string) {
	c.t.Helper()
	for name, x := range want {
		if got := c.value(name, "x"); got != x {
			c.t.Errorf("ConfigMap %s: want %q, got %q", name, x, got)
		}
	}
}

func TestDirectDeliveryLeavesExcludedObjectsAlone(t *testing.T) {
	c := newCluster(t)
	c.deployWith(byKubectl, annotated("flags", ifNotPresent, "live")+annotated("hotfix", suspended, "live"))
	manifests := func(x, later string) string {
		return annotated("flags", ifNotPresent, x) + annotated("hotfix", "", x) + annotated("seed", ifNotPresent, x) + annotated("missing", suspended, x) +
			annotated("reset", ignored, x) + annotated("uninstall", "helm.sh/hook: pre-delete", x) + annotated("install", "helm.sh/hook: pre-install", x) +
			annotated("later", later, x)
	}
	last := c.deliver(c.unit(manifests("one", ""), direct, nil))
	c.contains(c.log.String(), "ConfigMap NS/flags stays as it is", "ConfigMap NS/hotfix stays as it is", "ConfigMap NS/reset is skipped", "ConfigMap NS/uninstall is skipped")
	for range 2 {
		last = c.deliver(c.next(last, manifests("two", ignored), direct))
	}
	c.wantOnly(configMaps, "flags", "hotfix", "install", "later", "missing", "seed")
	c.wantValues(map[string]string{"flags": "live", "hotfix": "live", "seed": "one", "missing": "one", "later": "one", "install": "two"})
	c.contains(c.plan(c.next(last, manifests("two", ignored), direct)), "[no changes]")

	// Without the annotation an object is adopted. Only the objects that the Unit has written are pruned.
	c.deliver(c.next(last, annotated("flags", "", "three"), direct))
	c.wantValues(map[string]string{"flags": "three"})
	c.wantOnly(configMaps, "flags", "hotfix", "later", "missing")
}

// Releases up to cce80a63 applied such objects like all others.
func TestExcludedObjectsOfAnEarlierReleaseAreStillApplied(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(annotated("seed", "", "one")+annotated("reset", "", "one"), direct, nil))
	c.edit(configMaps, "seed", `{"metadata": {"annotations": {"kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"}}}`)
	c.edit(configMaps, "reset", `{"metadata": {"annotations": {"kustomize.toolkit.fluxcd.io/ssa": "Ignore"}}}`)
	for _, x := range []string{"two", "three"} {
		last = c.deliver(c.next(last, annotated("seed", ifNotPresent, x)+annotated("reset", ignored, x), direct))
		c.wantValues(map[string]string{"seed": x, "reset": x})
	}
	if slices.ContainsFunc(last.Inventory.Entries, func(e driver.InventoryEntry) bool { return e.UID == "" }) {
		t.Errorf("want the Unit to own both objects, got %v", last.Inventory.Entries)
	}
}

func TestHookThatArgoCDSkipsIsADifference(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.deployWith(byArgoCD, configMap("a", "x: one"))
	s.setExisting(configMap("a", "x: one") + annotated("reset", "helm.sh/hook: pre-install, argocd.argoproj.io/hook: Skip", "one") + hookMap("migrate", "pre-install"))
	blocked := s.converge(1)
	s.contains(blocked, "create ConfigMap NS/reset")
	s.lacks(blocked, "create ConfigMap NS/migrate")
	s.wantOnly(configMaps, "a")
}
