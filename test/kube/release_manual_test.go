package kube

import (
	"strings"
	"testing"
)

func TestPushDoesNotUndoAHelmRollback(t *testing.T) {
	r := newRepository(t)
	r.shopChart(tagged("app"))
	for _, tag := range []string{"one", "two"} {
		r.shop("values: {tag: " + tag + "}")
		r.converge(0)
	}
	r.helm("rollback", "shop")
	r.shopChart(tagged("app") + configMap("limits", "x: raised"))
	refused := r.converge(1)
	r.contains(refused, "helm rollback has undone a change of its manifests in revision 3")
	r.contains(r.value("app", "x"), "one")
	r.run(0, strings.Fields(r.printed(refused, `reconcile .*--reapply`))...)
	r.contains(r.value("app", "x")+" "+r.value("limits", "x"), "two raised")
}
