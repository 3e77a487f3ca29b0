package helm

import (
	"testing"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestAdoptionGuard(t *testing.T) {
	const taking, none = "takeOwnership: true", "!adoption:"
	policy := with(reviewingAdoption)
	wrongName := deployed(bOne, "releaseName: guessed")
	kept := annotated("ConfigMap", "a", keep+", meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop")
	leftBehind := given(applied("helm", kept), applied("other", manifestOf("ConfigMap", "name: a, labels: {app.kubernetes.io/managed-by: Helm}", "")))
	runScenarios(t, planning, map[string]scenario{
		"nothing runs":             {chart: aOne, unit: policy, want: []string{none}},
		"nothing runs, but marked": {chart: aOne, unit: with(marked), want: []string{"empty state"}},
		"a release":                {given: given(installedByHand(aOne, "")), chart: aTwo, unit: policy, want: []string{"adoption: [] the release shop/web", "differs: update ConfigMap shop/a"}},
		"a release that matches":   {given: given(installedByHand(aOne, "")), chart: aOne, unit: policy, want: []string{"adoption:", "!differs:", "takes over the existing release"}},
		"without the policy":       {given: given(installedByHand(aOne, "")), chart: aTwo, want: []string{none}},
		"an object": {given: given(applied("kubectl", aOne)), chart: aTwo + bOne, fields: taking, unit: policy,
			want: []string{"adoption: [ConfigMap shop/a]", "differs: update ConfigMap shop/a", "differs: create ConfigMap shop/b"}},
		"an object without the policy": {given: given(applied("kubectl", aOne)), chart: aTwo + bOne, fields: taking,
			want: []string{none, "review: update ConfigMap shop/a", "!review: create ConfigMap"}},
		"a corrected release name": {given: given(installedByHand(aOne+manifestOf(claimKind, "name: data", ""), "values: {host: shop}"), wrongName), chart: aTwo, unit: policy,
			want: []string{"differs: update ConfigMap shop/a", "differs: destroy PersistentVolumeClaim shop/data", "values that the Unit lacks: host"}},
		"a corrected release name without the policy": {given: given(installedByHand(aOne, "values: {host: shop}"), wrongName), chart: aTwo,
			want: []string{none, "!the Unit lacks", "the release shop/guessed is no longer managed"}},
		"a corrected name after a failed takeover": {given: given(installedByHand(aOne, ""), wrongName, attempted(aOne)), chart: aTwo, unit: policy, want: []string{"differs:"}},
		"a corrected namespace": {given: given(applied("kubectl", aOne), deployed(bOne, "namespace: default")), chart: aOne + bOne, fields: taking, unit: policy,
			want: []string{"differs: create ConfigMap shop/b"}},
		"a corrected cluster": {given: given(deployed(aOne, ""), inAnotherCluster, applied("kubectl", bOne)), chart: aTwo + bOne, fields: taking, unit: policy,
			want: []string{"differs: update ConfigMap shop/a", "not the cluster of the last deployment"}},
		"installed anew by hand": {given: given(deployed(aOne, ""), lastRevision("", func(r *release.Release) { byHand(r) })), chart: aTwo, unit: policy, want: []string{"differs:"}},
		"upgraded by hand until our revisions are gone": {given: given(deployed(aOne, ""), lastRevision("", func(r *release.Release) { r.Info.Description = "Upgrade complete" })),
			chart: aTwo, unit: policy, want: []string{none}},
		"an upgrade": {given: given(deployed(aOne, "")), chart: aTwo + bOne, unit: policy, want: []string{none}},
		"an upgrade that takes an object": {given: given(deployed(aOne, ""), applied("kubectl", bOne)), chart: aTwo + bTwo, fields: taking, unit: policy,
			want: []string{"adoption: [ConfigMap shop/b]  \n", "differs: update ConfigMap shop/b", "!differs: update ConfigMap shop/a", "review: update ConfigMap shop/a"}},
		"an upgrade that takes an object of a Unit": {given: given(deployed(aOne, ""), applied("gitopsctr-dev-other", bOne)), chart: aOne + bTwo, fields: taking, unit: policy, want: []string{none}},
		"an upgrade that takes an object of a release": {given: given(deployed(aOne, ""), installedByHand(bOne, "releaseName: old")), chart: aOne + bTwo, fields: taking, unit: policy,
			want: []string{none, "takeover: [ConfigMap shop/b] from the release shop/old \n", "!WARN"}},
		"a takeover without the policy": {given: given(installedByHand(bOne, "releaseName: old")), chart: bTwo, fields: taking,
			want: []string{"!takeover:", "this takes ConfigMap shop/b from the release shop/old", "set releaseName to old", "!second release"}},
		"the same, in an upgrade": {given: given(deployed(aOne, ""), installedByHand(bOne, "releaseName: old")), chart: aOne + bTwo, fields: taking,
			want: []string{"to keep them, deploy them here with the annotation helm.sh/resource-policy: keep"}},
		"a second release":            {given: given(installedByHand(bOne, "releaseName: old")), chart: aOne, want: []string{"a second release of the chart beside the release shop/old"}},
		"a second release, marked":    {given: given(installedByHand(bOne, "releaseName: old")), chart: aOne, unit: with(marked), want: []string{"To continue it, set releaseName to old.", "!second release"}},
		"a release of another chart":  {given: given(installedByHand(bOne, "releaseName: old")), chart: aOne, files: files{"Chart.yaml": "{apiVersion: v2, name: other, version: 1.0.0}"}, want: []string{"!WARN"}},
		"an upgrade beside a release": {given: given(installedByHand(bOne, "releaseName: old"), deployed(aOne, "")), chart: aTwo, want: []string{"!WARN"}},
		"left by an unknown release":  {given: leftBehind, chart: aOne, unit: policy, want: []string{"adoption: [ConfigMap shop/a]"}},
		"left by a deleted Unit of the same name": {given: leftBehind, chart: aOne,
			unit: with(reviewingAdoption, owning(driver.Ownership{Deleted: func(kind, name string) bool { return kind == Kind && name == "app" }})), want: []string{none}},
		"marked, without the cluster": {given: given(unreachable), chart: aOne, unit: with(marked), want: []string{"incomparable", "a: import"}},
		"marked, and unreadable": {given: given(failing("get ConfigMap", kubetest.ErrDenied)), chart: aOne, unit: with(marked),
			want: []string{"incomparable", "inexact: its credentials cannot read"}},
		"other values": {given: given(installedByHand(aOne, "values: {db: {host: a, port: 1}, a.b: c}")), chart: aOne, fields: "values: {db: {host: b, port: 1}}", unit: policy,
			want: []string{`the Unit lacks: a\.b, and other values for: db.host;`, "--kube-context test"}},
		"other values without the policy": {given: given(installedByHand(aOne, "values: {host: a}")), chart: aOne, fields: "values: {host: b}", want: []string{"!WARN"}},
	})
}

func TestAdoptionNamesTheDifferencesThatTheChartGenerates(t *testing.T) {
	const generated, none = "generated: [ConfigMap shop/a]", "generated: []"
	random := configMap("a", "{{ .Values.x | default (randAlpha 9) }}")
	mixed := manifestOf("ConfigMap", "name: a", "data: {x: '{{ randAlpha 9 }}', tag: '{{ .Values.tag }}'}")
	key := hookOf("Secret", "key", "pre-upgrade", "") + "stringData: {x: '{{ randAlpha 9 }}'}\n"
	adopting := func(chart, released, fields, want string) scenario {
		return scenario{given: given(installedByHand(chart, released)), chart: chart, fields: fields, unit: with(marked), want: []string{"differs:", want}}
	}
	hook := adopting(aOne+key, "", "", "generated: [Secret shop/key]")
	hook.given = append(hook.given, applied("helm", manifestOf("Secret", "name: key", "")))
	runScenarios(t, planning, map[string]scenario{
		"the same values":               adopting(random, "", "", generated),
		"another value for another one": adopting(random+configMap("b", "{{ .Values.tag }}"), "values: {tag: one}", "values: {tag: two}", generated),
		"another value for the same":    adopting(mixed, "values: {tag: one}", "values: {tag: two}", none),
		"a value that the Unit lacks":   adopting(random, "values: {x: one}", "", none),
		"a value that the Unit adds":    adopting(random, "", "values: {x: one}", none),
		"the Secret of a hook":          hook,
	})
}

func TestRecordsInAnotherNamespace(t *testing.T) {
	const elsewhere = "namespace: default"
	flux := manifestOf("ConfigMap", "name: a, labels: {helm.toolkit.fluxcd.io/namespace: flux, app.kubernetes.io/managed-by: Helm}, "+
		"annotations: {meta.helm.sh/release-name: web, meta.helm.sh/release-namespace: shop}", "")
	runScenarios(t, planning, map[string]scenario{
		"only the records are here": {given: given(installedByHand(aOne, ""), lastRevision("", func(r *release.Release) { r.Namespace = "default" })), chart: aOne,
			want: []string{"error:", "only its records are in shop", "set namespace to default", "move Helm's records"}},
		"a release of the same name":  {given: given(installedByHand(aOne, elsewhere)), chart: aOne, want: []string{"exists in default; to take that one over, set namespace to default\n"}},
		"that of another environment": {given: given(deployedBy("prod/app", aOne, elsewhere)), chart: aOne, want: []string{"!WARN"}},
		"after a failed installation": {given: given(installedByHand(aOne, ""), withStatus("failed")), chart: aOne, want: []string{"!WARN"}},
		"beside an upgrade":           {given: given(deployed(aOne, ""), installedByHand(aOne, elsewhere)), chart: aTwo, want: []string{"!WARN"}},
		"named by the label of Flux":  {given: given(applied("helm-controller", flux), failing("list Secret ", kubetest.ErrDenied)), chart: aOne, want: []string{"exists in flux; to take that one over, stop Flux"}},
	})
}
