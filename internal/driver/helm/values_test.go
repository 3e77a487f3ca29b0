package helm

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestSecretValueNeedsAValueAndAPlace(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, pointer, variable string
		// want is the merged values, or "" if the entry is refused.
		want string
	}{
		{"a new key", "/db/password", "PASSWORD", `{"db":{"password":"canary"},"env":[{"name":"A"}],"text":"x"}`},
		{"a key of a list item", "/env/0/value", "PASSWORD", `{"env":[{"name":"A","value":"canary"}],"text":"x"}`},
		{"beyond the end of a list", "/env/1/value", "PASSWORD", ""},
		{"below a string", "/text/password", "PASSWORD", ""},
		{"a source without a value", "/db/password", "UNSET", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			l := loader{
				unit: drivertest.Unit(driver.Unit{Secrets: driver.Secrets{{Variable: "PASSWORD"}: {Value: document.NewString("canary")}}}),
				spec: spec{
					Values:       decode(t, "{env: [{name: A}], text: x}"),
					SecretValues: document.Table[resource.SecretSource]{{Name: tt.pointer, Value: resource.SecretSource{Variable: tt.variable}}},
				},
			}
			inline, err := l.inlineValues()
			if err != nil {
				t.Fatal(err)
			}
			merged, err := l.loadValues(t.Context(), inline)
			if tt.want == "" {
				refusal, ok := errors.AsType[*driver.Error](err)
				if want := "/secretValues/" + document.PointerToken(tt.pointer); !ok || refusal.Pointer != want {
					t.Fatalf("want an error at %s, got %v", want, err)
				}
				if !strings.Contains(err.Error(), "cannot be set") || strings.Contains(err.Error(), "canary") {
					t.Errorf("want the refusal without the secret, got %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := json.Marshal(merged.tree); string(got) != tt.want || !slices.Equal(merged.secret, []string{tt.pointer}) {
				t.Errorf("want %s with the secret at %s, got %s with secrets at %v", tt.want, tt.pointer, got, merged.secret)
			}
		})
	}
}
