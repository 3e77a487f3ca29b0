package kube

import (
	"strings"
	"testing"
)

// Release a7ca6196 gave a chart the string "012345678901" as a number, and left the fields of the Unit whose objects it adopted.
func TestUpgradeOfGitopsctrChangesNoRelease(t *testing.T) {
	const written, misread = "012345678901", "1.2345678901e+10"
	r := newRepository(t)
	wantLive := func(want string) {
		t.Helper()
		if got := r.value("app", "x") + " " + r.value("app", "left"); got != want {
			t.Fatalf("want %q, got %q", want, got)
		}
	}
	r.shopChart(tagged("app"))
	r.shop("values: {tag: '" + written + "'}")
	r.converge(0)
	revision := r.revisions()[0]
	revision.Config["tag"], revision.Manifest = 12345678901.0, strings.ReplaceAll(revision.Manifest, written, misread)
	check(t, r.releaseStorage().Update(revision))
	r.tool("kubectl", "", "patch", "configmap", "app", "--namespace", r.namespace, "--field-manager", "helm", "--patch", `{"data": {"x": "`+misread+`"}}`)
	r.kubectlApply(configMap("app", "left: behind"), "--server-side", "--field-manager", "gitopsctr-dev-old")

	r.verify(0)
	r.edit(configMaps, "app", `{"data": {"x": "edited"}}`)
	r.converge(0, "--repair-drift")
	wantLive(misread + " behind")

	r.shop("values: {tag: '" + written + "'}, timeoutSeconds: 60")
	r.contains(r.reviewed(), `+  x: "`+written+`"`)
	wantLive(written + " ")

}
