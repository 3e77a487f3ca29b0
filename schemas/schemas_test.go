package schemas

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v5"
)

func decode(t *testing.T, text string) any {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		t.Fatal(err)
	}
	return v
}

// faults returns the errors of a value with their locations, or "".
func faults(t *testing.T, name string, value any) string {
	t.Helper()
	raw, _ := Raw(name)
	schema, err := jsonschema.CompileString(name, string(raw))
	if err != nil {
		t.Fatal(err)
	}
	if err := schema.Validate(value); err != nil {
		return fmt.Sprintf("%#v", err)
	}
	return ""
}

// TestSchemas compiles every schema and checks that it is what the catalog says.
func TestSchemas(t *testing.T) {
	t.Parallel()
	names := Names()
	if len(names) != 32 {
		t.Errorf("want 32 schemas, got %d", len(names))
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path, _ := Path(name)
			raw, ok := Raw(name)
			if !ok {
				t.Fatalf("%s is in the index, but not there", path)
			}
			var head struct {
				Schema, ID, Title string
			}
			tree, _ := decode(t, string(raw)).(map[string]any)
			head.Schema, _ = tree["$schema"].(string)
			head.ID, _ = tree["$id"].(string)
			if want := "https://json-schema.org/draft/2020-12/schema"; head.Schema != want {
				t.Errorf("$schema: want %s, got %s", want, head.Schema)
			}
			if want := "https://niklasrosenstein.github.io/gitopsctr/schemas/" + path; head.ID != want {
				t.Errorf("$id: want %s, got %s", want, head.ID)
			}
			if got := faults(t, name, map[string]any{}); !strings.Contains(got, "missing properties: 'apiVersion', 'kind'") {
				t.Errorf("want the missing fields of an empty document, got %s", got)
			}
		})
	}
}

func TestViolations(t *testing.T) {
	t.Parallel()
	terraform := func(spec string) string {
		return `{"apiVersion": "unit.gitopsctr.io/v1", "kind": "Terraform", "metadata": {"name": "net"}, "spec": ` + spec + `}`
	}
	for _, tt := range []struct {
		name, schema, value string
		want                []string // the locations of the errors
	}{
		{"valid", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": "a"}, "terraform": {"variables": {"x": {"fromReceipt": {"unit": "b"}}}}}`), nil},
		{"$schema is a text", "unit.gitopsctr.io/v1/Terraform/authored", `{"$schema": 1, ` + terraform(`{"source": {"path": "a"}}`)[1:], []string{"/$schema"}},
		{"unknown field", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": "a", "a/b": 1}}`), []string{"/spec/source"}},
		{"missing field", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {}}`), []string{"/spec/source"}},
		{"wrong type", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": ["a"]}, "terraform": {"observeOutputs": "url"}}`), []string{"/spec/source/path", "/spec/terraform/observeOutputs"}},
		{"pattern", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": "a/../b"}}`), []string{"/spec/source/path"}},
		{"value that is not allowed", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": "a"}, "terraform": {"checks": [{"type": "tcp", "urlOutput": "u"}]}}`), []string{"/spec/terraform/checks/0/type"}},
		{"fault inside a reference", "unit.gitopsctr.io/v1/Terraform/authored", terraform(`{"source": {"path": "a"}, "inputs": {"x": [{"fromReceipt": {"unit": "B"}}]}}`), []string{"/spec/inputs/x/0/fromReceipt/unit"}},
		{"reference that stays", "unit.gitopsctr.io/v1/Terraform/desired", `{"apiVersion": "unit.gitopsctr.io/v1", "kind": "Terraform", "metadata": {"name": "net", "uid": "u"}, "spec":
			{"source": {"path": "a", "revision": "1111111111111111111111111111111111111111"}, "inputs": {"x": {"fromReceipt": {}}}}}`, []string{"/spec/inputs/x/fromReceipt"}},
		{"fault of the chosen variant", "unit.gitopsctr.io/v1/KubernetesManifests/authored", `{"apiVersion": "unit.gitopsctr.io/v1", "kind": "KubernetesManifests", "metadata": {"name": "k"}, "spec":
			{"source": {"path": "a"}, "materialize": {"type": "helm", "releaseName": "r", "namespace": "n"}, "delivery": {"mode": "push"}}}`, []string{"/spec/delivery/mode", "/spec/materialize"}},
		{"alternative of null", "gitopsctr.io/v1/Project", `{"apiVersion": "gitopsctr.io/v1", "kind": "Project", "metadata": {"name": "p"}, "spec": {"effectLease": {"store": {"branch": {}}}}}`, []string{"/spec/effectLease/store/branch"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got := faults(t, tt.schema, decode(t, tt.value))
			if tt.want == nil && got != "" {
				t.Errorf("want no error, got %s", got)
			}
			for _, at := range tt.want {
				if !strings.Contains(got, "[I#"+at+"]") {
					t.Errorf("want an error at %s, got %s", at, got)
				}
			}
		})
	}
}

func TestUnknownSchema(t *testing.T) {
	t.Parallel()
	if _, ok := Raw("gitopsctr.io/v1/Nothing"); ok {
		t.Error("want no text for an unknown name")
	}
}
