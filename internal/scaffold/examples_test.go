package scaffold

import (
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/yaml"
)

// Users copy the examples, and the defaults of absent fields are those of the first release.
func TestExamplesHaveThePolicyOfANewEnvironment(t *testing.T) {
	t.Parallel()
	type environment struct {
		Spec struct {
			Policy    map[string]any
			Promotion struct{ AllowedSources []string }
		}
	}
	decode := func(text []byte) (e environment) {
		if err := yaml.Unmarshal(text, &e); err != nil || len(e.Spec.Policy) == 0 {
			t.Fatalf("want a policy, got %v:\n%s", err, text)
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
		_, err = os.Stat(filepath.Join(file, "../../../../.github"))
		created := Environment{Name: "new", ChangeGate: "none", Reviewed: err == nil, PromoteFrom: example.Promotion.AllowedSources}
		for field := range decode([]byte(created.YAML())).Spec.Policy {
			if example.Policy[field] == nil {
				t.Errorf("%s lacks policy.%s", file, field)
			}
		}
	}
}
