package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestRefusalsInAPlan(t *testing.T) {
	pending := with(func(u *driver.Unit) { u.Upstream.Pending = []string{"operator"} })
	awaits := []string{"was not checked, because the deployment of operator"}
	newField := given(applied("operator", definition("v1")), failing("try apply", kubetest.ErrInvalid))
	number := manifestOf("ConfigMap", "name: a", "data: {x: 1}")
	set := func(service string) string {
		return manifestOf("apps/v1 StatefulSet", "name: db", "spec: {serviceName: "+service+"}")
	}
	claim := func(size string) string {
		return manifestOf(claimKind, "name: data", "spec: {resources: {requests: {storage: "+size+"}}}")
	}
	bound := edited("controller", manifestOf(claimKind, "name: data", "status: {capacity: {storage: 2Gi}}"))
	immutable := []string{"error:", "field is immutable"}
	hook := hookOf("Pod", "clean", "pre-upgrade", "")
	runScenarios(t, planning, map[string]scenario{
		"an unknown kind":                  {chart: database, want: wantFailure},
		"that a producer may bring":        {chart: database, unit: pending, want: awaits},
		"that crds/ has":                   {chart: database, files: files{"crds/a.yaml": definition("v1")}, want: []string{"!WARN", "must be applied first"}},
		"that a template defines":          {chart: definition("v1") + database, want: wantFailure},
		"a malformed custom resource":      {given: newField, chart: database, want: wantFailure},
		"that a producer may redefine":     {given: newField, chart: database, unit: pending, want: awaits},
		"a built-in one, beside that":      {given: newField, chart: aOne, unit: pending, want: wantFailure},
		"a wrong type, read-only":          {given: given(readOnly), chart: number, want: wantFailure},
		"a wrong type, with Helm 3":        {given: given(deployed(aOne, ""), clientSide, readOnly), chart: number, want: wantFailure},
		"a wrong type, in a new namespace": {chart: number, fields: "namespace: team, createNamespace: true", want: wantFailure},
		"an invalid value, in a new namespace": {given: given(failing("try create ConfigMap default", kubetest.ErrInvalid)), chart: aOne,
			fields: "namespace: team, createNamespace: true", want: wantFailure},
		"a wrong type, with a placeholder": {given: given(readOnly), chart: number, fields: "values: {x: " + expression.Placeholder + "}",
			want: []string{"not checked with its real values"}},
		"an immutable field, read-only": {given: given(deployed(set("a"), ""), readOnly), chart: set("b"), want: []string{"error:", "spec.serviceName"}},
		"a removed immutable field":     {given: given(deployed(set("a"), ""), readOnly), chart: manifestOf("apps/v1 StatefulSet", "name: db", ""), want: []string{"error:", "spec.serviceName"}},
		"one that is set to null":       {given: given(deployed(set("a"), ""), readOnly), chart: set("null"), want: []string{"error:", "spec.serviceName"}},
		"one that another manager has too": {given: given(deployed(set("a"), ""), applied("other", set("a")), readOnly),
			chart: manifestOf("apps/v1 StatefulSet", "name: db", ""), want: []string{"not validated"}},
		"a number as an annotation":     {given: given(readOnly), chart: annotated("ConfigMap", "a", "x: 600"), want: wantFailure},
		"as a label":                    {given: given(readOnly), chart: manifestOf("ConfigMap", "name: a, labels: {x: 1}", ""), want: wantFailure},
		"of a custom resource":          {given: given(applied("operator", definition("v1")), readOnly), chart: annotated("example.test/v1 Database", "a", "x: 600"), want: wantFailure},
		"of a release of Helm 3":        {given: given(deployed(aOne, ""), clientSide), chart: annotated("ConfigMap", "a", "x: 600"), want: wantFailure},
		"an annotation without a value": {given: given(readOnly), chart: annotated("ConfigMap", "a", "x: null"), want: []string{"not validated"}},
		"whose hook runs too late":      {given: given(deployed(set("a"), ""), readOnly), chart: set("b") + hookOf("Pod", "clean", "post-upgrade", ""), want: immutable},
		"beside a random value":         {given: given(deployed(set("a"), ""), readOnly), chart: set("b, x: {{ randAlpha 9 }}"), want: immutable},
		"beside a value of a producer": {given: given(deployed(set("a"), ""), failing("try", kubetest.ErrImmutable)), chart: set("'{{ .Values.x }}'"),
			fields: "values: {x: b}", unit: with(func(u *driver.Unit) { u.Unknown = []string{"/values/x"} }), want: []string{"WARN", "immutable"}},
		"a smaller claim, read-only": {given: given(deployed(claim("2Gi"), ""), bound, readOnly), chart: claim("1Gi"), want: []string{"error:", "commit 2Gi"}},
		"that a hook may delete":     {given: given(deployed(set("a"), ""), readOnly), chart: set("b") + hook, want: []string{"WARN", "immutable"}},
	})
}

// The plan relies on this when it refuses such a kind.
func TestHelmNeedsAllKindsBeforeItWrites(t *testing.T) {
	refused := []string{"error:", `no matches for kind "Database"`, "!wrote:"}
	runScenarios(t, deploying, map[string]scenario{
		"a definition in a template": {chart: definition("v1") + database, want: refused},
		"a pre hook":                 {given: given(deployed(aOne, "")), chart: database + hookOf("ConfigMap", "h", "pre-upgrade", ""), want: refused},
	})
}

func TestErrorInAGuessedValue(t *testing.T) {
	const newKey = "{{ .Values.x.mail.id }}"
	guessed := func(pointer, chart string, more files, want []string) scenario {
		return scenario{chart: chart, files: more, fields: "values: {x: {orders: {id: a}}}", want: want,
			unit: with(func(u *driver.Unit) { u.Guessed = []string{"/values" + pointer} })}
	}
	dependency := func(name string) files {
		return files{"charts/" + name + "/Chart.yaml": "{apiVersion: v2, name: " + name + ", version: 1.0.0}",
			"charts/" + name + "/templates/a.yaml": "{{ .Values.orders.dead.id }}"}
	}
	runScenarios(t, planning, map[string]scenario{
		"a new key":                 guessed("/x", newKey, nil, wantExcuse),
		"the plan knows the keys":   guessed("/x/orders/id", newKey, nil, wantFailure),
		"another value":             guessed("/x", "{{ $.Values.xy.size }}", nil, wantFailure),
		"a relative path":           guessed("/x", "{{ with .Values.x }}{{ .mail.id }}{{ end }}", nil, wantExcuse),
		"a required key":            guessed("/x", `{{ required "no queue" .Values.x.mail }}`, nil, wantExcuse),
		"a missing template":        guessed("/x", `{{ include "gone" . }}`, nil, wantFailure),
		"a key of the schema":       guessed("/x", "", files{"values.schema.json": `{"properties": {"x": {"required": ["mail"]}}}`}, wantExcuse),
		"another key of the schema": guessed("/x", "", files{"values.schema.json": `{"required": ["size"]}`}, wantFailure),
		"a dependency's value":      guessed("/x/orders", "", dependency("x"), wantExcuse),
		"another dependency":        guessed("/x/orders", "", dependency("db"), wantFailure),
	})
}
