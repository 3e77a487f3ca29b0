package helm

import (
	"fmt"
	"strings"
	"testing"
	"time"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// patching returns the field patches with one patch, which sets the key z of a ConfigMap.
func patching(name, value string) string {
	return "patches: [{target: {kind: ConfigMap, name: " + name + "}, patch: [{op: add, path: /data/z, value: " + value + "}]}]"
}

const (
	unmatchedError   = "error: /spec/patches/0: the patch matches no object"
	unmatchedWarning = "spec.patches[0] matches no object"
	patchedValue     = "/patches/0/patch/0/value"
)

var (
	blue, green = patching("a", "blue"), patching("a", "green")
	// bOnce has the ConfigMap b only until a exists.
	bOnce = aOne + `{{ if not (lookup "v1" "ConfigMap" "shop" "a") }}` + "\n" + bOne + "{{ end }}\n"
)

func TestDeployPatches(t *testing.T) {
	first := given(deployed(aOne, blue))
	hidden := given(deployed(bOnce, patching("b", "blue")))
	const lookup = `{{ dig "data" "password" "b2xk" (lookup "v1" "Secret" "shop" "login") }}`
	password := manifestOf("Secret", "name: login", "data: {password: '"+lookup+"'}") + configMap("b", lookup)
	copying := "patches: [{target: {name: b}, patch: [{op: copy, from: /data/x, path: /data/z}]}]"
	rotated := edited("kubectl", manifestOf("Secret", "name: login", "data: {password: bmV3}"))
	runScenarios(t, deploying, map[string]scenario{
		"an installation":    {chart: aOne + bOne, fields: blue, want: []string{"live: a map[x:one z:blue]", "live: b map[x:one]", "!WARN"}},
		"a first patch":      {given: given(deployed(aOne, "")), chart: aOne, fields: blue, want: []string{"live: a map[x:one z:blue]"}},
		"an edited patch":    {given: first, chart: aOne, fields: green, want: []string{"live: a map[x:one z:green]", "superseded deployed."}},
		"the same patch":     {given: first, chart: aOne, fields: blue, want: []string{"is up to date", "!wrote:"}},
		"a removed patch":    {given: first, chart: aOne, want: []string{"live: a map[x:one]"}},
		"an empty list":      {given: given(deployed(aOne, "")), chart: aOne, fields: "patches: []", want: []string{"is up to date", "!wrote:"}},
		"a repair":           {given: given(deployed(aOne, blue), removed("ConfigMap shop/a")), chart: aOne, fields: blue, want: []string{"restore", "z:blue"}},
		"a rollback":         {given: given(deployed(aOne, blue), deployed(aOne, green)), chart: aOne, fields: blue, unit: with(rolledBack), want: []string{"HELM    rollback", "z:blue"}},
		"hidden from charts": {chart: configMap("a", "{{ len .Chart.Annotations }}"), fields: blue, want: []string{"live: a map[x:0 z:blue]"}},
		"a rollback patches the rotated password": {given: given(deployed(password+aOne, copying), deployed(password+aTwo, copying), rotated),
			chart: password + aOne, fields: copying, unit: with(rolledBack), want: []string{"HELM    rollback", "live: b map[x:bmV3 z:bmV3]"}},

		"a new patch without a match":     {chart: aOne, fields: patching("typo", "blue"), want: []string{unmatchedError, "!wrote:", "revisions:."}},
		"a chart that renames its object": {given: first, chart: bOne, fields: blue, want: []string{unmatchedError, "!wrote:"}},
		"a patch for crds/": {chart: aOne, files: files{"crds/a.yaml": definition("v1")}, want: []string{unmatchedError, "crds/ directory is not patched"},
			fields: "patches: [{target: {kind: CustomResourceDefinition}, patch: [{op: remove, path: /spec}]}]"},
		"a match only in upgrades":            {chart: aOne + "{{ if .Release.IsUpgrade }}\n" + bOne + "{{ end }}", fields: patching("b", "blue"), want: []string{"!WARN"}},
		"a match only in installations":       {given: first, chart: aOne + "{{ if .Release.IsInstall }}\n" + bOne + "{{ end }}", fields: patching("b", "blue"), want: []string{"!WARN"}},
		"an old patch whose object is hidden": {given: hidden, chart: bOnce, fields: patching("b", "blue") + ", values: {x: y}", want: []string{unmatchedWarning, "superseded deployed."}},
		"that patch after an edit":            {given: hidden, chart: bOnce, fields: patching("b", "green"), want: []string{unmatchedError}},
		"a rollback without a match":          {given: first, chart: aOne, fields: patching("b", "blue"), unit: with(rolledBack), want: []string{unmatchedWarning, "superseded deployed."}},
		"a patch that does not fit": {given: first, chart: aOne, fields: "patches: [{target: {}, patch: [{op: remove, path: /spec/a}]}]",
			want: []string{"error: /spec/patches/0: the patch cannot be applied", "ConfigMap a", "!wrote:"}},
	})
}

func TestPlanPatches(t *testing.T) {
	first, offline := given(deployed(aOne, blue)), given(deployed(aOne, blue), unreachable)
	unknown := patching("a", expression.Placeholder)
	mayChange := with(func(u *driver.Unit) { u.Unknown = []string{patchedValue} })
	image := "patches: [{target: {}, patch: [{op: add, path: /data/image, value: " + expression.Placeholder + "}]}]"
	copying := with(func(u *driver.Unit) { u.Upstream.Expected = map[string]string{patchedValue: "r.test/app@sha256:1"} })
	merging := func(name, data string) string {
		return "patches: [{patch: {apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}, data: " + data + "}}]"
	}
	runScenarios(t, planning, map[string]scenario{
		"an installation shows its patches": {chart: aOne, fields: blue, want: []string{"value: blue", "z: blue"}},
		"an edit":                           {given: first, chart: aOne, fields: green, want: []string{"review: update ConfigMap shop/a", "z: green"}},
		"no cluster, an edit":               {given: offline, chart: aOne, fields: green, want: []string{"a: update", "z: blue", "z: green"}},
		"no cluster, no edit":               {given: offline, chart: aOne, fields: blue, want: []string{"!: update"}},
		"an adoption":                       {given: given(installedByHand(aOne, blue)), chart: aOne, fields: blue, unit: with(marked), want: []string{"adoption:", "!differs:"}},
		"an adoption without the patch":     {given: given(installedByHand(aOne, blue)), chart: aOne, unit: with(marked), want: []string{"differs: update ConfigMap shop/a"}},
		"a patched field with a secret": {chart: configMap("a", "{{ .Values.x | upper }}"), want: []string{"z: '***", "!CANARY"},
			fields: "secretValues: {/x: X}, patches: [{target: {}, patch: [{op: move, from: /data/x, path: /data/z}]}]",
			unit: with(func(u *driver.Unit) {
				u.Secrets = driver.Secrets{{Variable: "X"}: {Value: document.NewString("canary")}}
			})},

		"an unknown value":                    {given: first, chart: aOne, fields: unknown, want: []string{"z: (known after apply)", "!" + expression.Placeholder}},
		"an unknown value in an installation": {chart: aOne, fields: unknown, want: []string{"value: (known after apply)", "!" + expression.Placeholder}},
		"a value that may change":             {given: first, chart: aOne, fields: blue, unit: mayChange, want: []string{"z: (known after apply)"}},
		"an image that is yet to be copied":   {given: first, chart: aOne, fields: image, unit: copying, want: []string{"image: r.test/app@sha256:1"}},
		"an unknown mapping":                  {given: first, chart: aOne, fields: merging("a", expression.Placeholder), want: []string{"could not be rendered", "inexact:"}},
		"an unknown name":                     {given: first, chart: aOne, fields: merging(expression.Placeholder, "{z: b}"), want: []string{unmatchedWarning}},
		"an unknown value excuses no typo":    {given: first, chart: aOne, fields: patching("typo", expression.Placeholder), want: []string{unmatchedError, "fails anyway"}},
		"nor a missing path": {given: first, chart: aOne, want: []string{"error:", "cannot be applied", "fails anyway"},
			fields: "patches: [{target: {}, patch: [{op: add, path: /spec/a, value: " + expression.Placeholder + "}]}]"},

		"no cluster, a typo": {given: offline, chart: aOne, fields: patching("typo", "blue"), want: []string{unmatchedError}},
		"no cluster, an object that needs one": {given: offline, fields: patching("b", "blue"), want: []string{unmatchedWarning, "the deployment fails unless"},
			chart: aOne + `{{ if lookup "v1" "ConfigMap" "shop" "a" }}` + "\n" + bOne + "{{ end }}"},
		"an object with an unknown name": {given: first, chart: configMap("'{{ .Values.name }}'", "one"),
			fields: blue + ", values: {name: " + expression.Placeholder + "}", want: []string{unmatchedWarning}},
	})
}

func TestVerifyPatches(t *testing.T) {
	byOperator := lastRevision("", func(r *release.Release) { byHand(r) })
	runScenarios(t, verifying, map[string]scenario{
		"a patched release": {given: given(deployed(aOne, blue)), chart: aOne, fields: blue, want: []string{"drifted: false"}},
		"an edited field": {given: given(deployed(aOne, blue), edited("kubectl", manifestOf("ConfigMap", "name: a", "data: {z: red}"))),
			chart: aOne, fields: blue, want: []string{"drifted: true", "z: blue"}},
		"a hidden object is no error": {given: given(deployed(bOnce, patching("b", "blue")), byOperator), chart: bOnce, fields: patching("b", "blue"),
			want: []string{unmatchedWarning}},
	})
}

// BenchmarkPlanWithPatches compares the plans of a chart with 100 and with 10 patches that each add a field. A
// ratio over 10 is worse than linear.
func BenchmarkPlanWithPatches(b *testing.B) {
	var chart strings.Builder
	for i := range 5 {
		chart.WriteString(workload(fmt.Sprint("web-", i), "app:1"))
	}
	for name, patch := range map[string]string{
		"JSON Patch": "{target: {}, patch: [{op: add, path: /metadata/annotations/key-%d, value: v}]},",
		"merge":      "{target: {}, patch: {kind: Deployment, metadata: {name: any, labels: {key-%d: v}}}},",
		"merged list": "{target: {}, patch: {kind: Deployment, metadata: {name: any}, " +
			"spec: {template: {spec: {containers: [{name: main, env: [{name: key-%d}]}]}}}}},",
	} {
		b.Run(name, func(b *testing.B) {
			d := New(Options{Env: []string{"KUBECONFIG=" + b.TempDir() + "/missing"}, Mask: driver.NewMasker()})
			plan := func(count int) time.Duration {
				var patches strings.Builder
				for i := range count {
					fmt.Fprintf(&patches, patch, i)
				}
				u := unitOf(b, chart.String(), "patches: ["+patches.String()+"]")
				start := time.Now()
				_, err := d.Plan(b.Context(), u)
				must(b, err)
				return time.Since(start)
			}
			plan(1) // loads Kustomize's schema
			var few, many time.Duration
			for b.Loop() {
				few += plan(10)
				many += plan(100)
			}
			b.ReportMetric(many.Seconds()/float64(b.N), "100-patches-s/op")
			b.ReportMetric(many.Seconds()/few.Seconds(), "ratio")
		})
	}
}
