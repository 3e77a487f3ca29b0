package kube

import (
	"context"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// definedThing prints the live definition of Thing.
func (c *cluster) definedThing() string {
	c.t.Helper()
	crd, err := c.client.Resource(crds).Get(c.t.Context(), c.fill("things.NS.example.test"), metav1.GetOptions{})
	check(c.t, err)
	return spec(crd)
}

func TestRollbackLeavesDefinitions(t *testing.T) {
	for _, file := range []string{"shop/crds/thing.yaml", "shop/templates/thing.yaml"} {
		t.Run(file, func(t *testing.T) {
			r := newRepository(t)
			release := func(tag, definition string) string {
				r.chart("shop", configMap("app", "x: "+tag), "")
				r.write(file, definition)
				return r.converge(0, "--lift-hold")
			}
			release("one", thingCRD("width", "v1"))
			good := r.desiredRevision()
			release("two", thingCRD("depth", "v2", "v1")) // it renames a field and stores a new version
			r.rollBack(good)
			r.contains(r.value("app", "x")+r.definedThing(), "one", "depth", "name:v2")
			r.run(0, "verify", "--environment", "dev")

			r.contains(release("three", thingCRD("width", "v1")), "a rollback has recorded this definition as an older one")
			r.contains(r.value("app", "x")+r.definedThing(), "three", "depth", "name:v2")
			release("four", thingCRD("height", "v2", "v1"))
			r.contains(r.definedThing(), "height")
		})
	}
}

func TestRollbackOfPlainDefinitions(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(thingCRD("width", "v1"), direct, nil))
	last = c.deliver(c.next(last, thingCRD("depth", "v1"), direct))
	for _, manifests := range []string{thingCRD("width", "v1"), configMap("a", "")} {
		u := c.next(last, manifests, direct)
		u.Mode.RolledBack = true
		last = c.deliver(u)
		c.wantAlive(crds, "things.NS.example.test", true)
		c.contains(c.definedThing(), "depth")
	}
}

// release is a Unit whose chart has only a definition, labelled with the Unit's name.
func (c *cluster) release(name string, last driver.Result, definition string) driver.Unit {
	c.t.Helper()
	u := c.next(last, strings.NewReplacer("---", "# Source: shop/crds/thing.yaml", "metadata: {", "metadata: {labels: {release: "+name+"}, ").Replace(definition), direct)
	u.QualifiedName, u.Spec = name, u.Spec.With("materialize", node("{type: helm, releaseName: "+name+", namespace: "+c.namespace+"}"))
	return u
}

// A reviewer runs between the dry runs and the first write.
type reviewer func()

func (reviewer) ReviewLosses(context.Context, driver.Losses, driver.Plan) error { return nil }

func (r reviewer) Review(context.Context, driver.Proposal) error {
	r()
	return nil
}

func TestConcurrentUnitsKeepTheNewerDefinition(t *testing.T) {
	c := newCluster(t)
	for _, versions := range [][]string{{"v1", "v2"}, {"v1", "v2", "v3", "v4"}} { // a creation, then an update
		older := c.release("a", driver.Result{}, thingCRD("width", versions[:len(versions)-1]...))
		older.Reviewer = reviewer(func() { c.deliver(c.release("b", driver.Result{}, thingCRD("width", versions...))) })
		c.deliver(older)
		c.contains(c.definedThing(), "name:"+versions[len(versions)-1])
	}
}

func TestUnitsShareTheDefinitionsOfAChart(t *testing.T) {
	c := newCluster(t)
	last := map[string]driver.Result{}
	deliver := func(name, definition string) {
		t.Helper()
		u := c.release(name, last[name], definition)
		last[name] = c.deliver(u)
		if drift, err := c.driver.Verify(t.Context(), u); err != nil || drift.Drifted {
			t.Errorf("%s: want no drift, got %v\n%s", name, err, drift.Text)
		}
	}
	deliver("a", thingCRD("width", "v1"))
	deliver("b", thingCRD("width", "v1"))
	deliver("a", thingCRD("depth", "v1"))
	deliver("b", thingCRD("width", "v1"))
	c.contains(c.definedThing(), "depth")
	deliver("b", thingCRD("depth", "v1", "v2"))
	c.contains(c.definedThing(), "name:v2")
	deliver("b", thingCRD("depth", "v1")) // a Git revert
	c.contains(c.definedThing()+c.log.String(), "name:v2", "the chart's definition lacks v2;")
}
