package helm

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestSpecChecks(t *testing.T) {
	t.Parallel()
	const valid = "{releaseName: shop, namespace: shop, source: {path: charts/shop}, cluster: {kubeContext: prod}}"
	for _, tc := range []struct{ fields, want string }{
		{"source: null", "names no chart"},
		{"source: null, chart: {repository: 'oci://host:5000/charts', name: a, version: v1.2.3-rc.1+b}", ""},
		{"source: null, chart: {repository: 'https://host', name: a, version: 1.2.3}, valuesFiles: [a.yaml]", "spec/valuesFiles: needs a source"},
		{"chart: {repository: 'https://host', name: a, version: '1.2'}", "spec/chart/version: is not an exact version"},
		{"chart: {repository: 'https://host', name: a, version: {fromPromotion: {}}}", ""},
		{"chart: {repository: 'https://user:password@host', name: a, version: 1.2.3}", "spec/chart/repository"},
		{"chart: {repository: stable, name: a, version: 1.2.3}", "spec/chart/repository"},
		{"chart: {repository: 'https://host', name: a, version: 1.2.3, digest: abc}", "spec/chart/digest"},
		{"releaseName: Shop", "spec/releaseName"},
		{"releaseName: shop.v2", ""},
		{"namespace: shop.v2", "spec/namespace"},
		{"valuesFiles: [../../dev.yaml]", ""},
		{"valuesFiles: [../../../dev.yaml]", "spec/valuesFiles/0"},
		{"cluster: {kubeContext: ''}", "spec/cluster/kubeContext: is empty"},
		{"cluster: {server: host}", "exactly one way to log in"},
		{"cluster: {server: host, token: A, exec: {command: a}}", "exactly one way to log in"},
		{"cluster: {server: host, clientKey: A}", "only one of clientCertificate and clientKey"},
		{"cluster: {server: {fromReceipt: {unit: a}}, clientCertificate: A, clientKey: B}", ""},
	} {
		n := decode(t, valid)
		for _, f := range decode(t, "{"+tc.fields+"}").Fields() {
			n = n.With(f.Key, f.Value)
		}
		err := New(Options{}).Analyze(driver.Subject{Spec: n}).Invalid
		if (tc.want == "") != (err == nil) || !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: want %q, got %v", tc.fields, tc.want, err)
		}
	}
}

func decode(t testing.TB, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("spec.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestSecretValuesAreSetByPointer(t *testing.T) {
	t.Parallel()
	for pointer, want := range map[string]string{
		"/a/b":         `{"a":{"b":"secret"},"env":[{"name":"A"}],"text":"x"}`,
		"/a~1b":        `{"a/b":"secret","env":[{"name":"A"}],"text":"x"}`,
		"/env/0/value": `{"env":[{"name":"A","value":"secret"}],"text":"x"}`,
		"/text":        `{"env":[{"name":"A"}],"text":"secret"}`,
		"/env/1/value": "",
		"/text/below":  "",
	} {
		values, got := tree{"env": []any{tree{"name": "A"}}, "text": "x"}, []byte(nil)
		if setAt(values, pointer, "secret") {
			got, _ = json.Marshal(values)
		}
		if string(got) != want {
			t.Errorf("%s: want %s, got %s", pointer, want, got)
		}
	}
}

func TestTeardownNeedsOnlyTheSecretsThatConnect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		op              driver.Operation
		fields, pointer string
		want            driver.SecretNeed
	}{
		{driver.OpApply, "", "/secretValues/a", driver.SecretRequired},
		{driver.OpTeardown, "", "/secretValues/a", driver.SecretUnused},
		{driver.OpTeardown, "", "/cluster/token", driver.SecretRequired},
		{driver.OpTeardown, "", "/secretEnv/KUBECONFIG", driver.SecretRequired},
		{driver.OpTeardown, "deletionPolicy: orphan", "/cluster/token", driver.SecretUnused},
	} {
		if got := New(Options{}).SecretNeed(c.op, driver.Unit{Spec: specOf(t, c.fields)}, c.pointer); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
