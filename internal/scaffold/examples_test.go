package scaffold

import (
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/yaml"
)

// Users copy the examples, so they have the fields that init adds to the defaults. Only those of the demo show an Environment without a policy.
func TestExamplesHaveThePolicyOfANewEnvironment(t *testing.T) {
	t.Parallel()
	type environment struct {
		Spec struct {
			Policy    map[string]any
			Promotion struct{ AllowedSources []string }
		}
	}
	decode := func(text []byte) (e environment) {
		if err := yaml.Unmarshal(text, &e); err != nil {
			t.Fatalf("%v:\n%s", err, text)
		}
		return e
	}
	files, err := filepath.Glob("../../examples/*/deployment/environments/*/environment.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		example := decode(text).Spec
		root := filepath.Join(file, "../../../..")
		if name := filepath.Base(root); name == "quickstart" || name == "commands" {
			if example.Policy != nil {
				t.Errorf("%s has a policy, but the demo must run with the defaults", file)
			}
			continue
		}
		_, err = os.Stat(filepath.Join(root, ".github"))
		created := Environment{Name: "new", ChangeGate: "none", Reviewed: err == nil, PromoteFrom: example.Promotion.AllowedSources}
		policy := decode([]byte(created.YAML())).Spec.Policy
		if len(policy) == 0 {
			t.Fatalf("want a policy:\n%s", created.YAML())
		}
		for field := range policy {
			if example.Policy[field] == nil {
				t.Errorf("%s lacks policy.%s", file, field)
			}
		}
	}
}
