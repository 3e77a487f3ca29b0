package expression_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// predicted is a lookup that serves planned outputs.
type predicted struct{ expression.Lookup }

func (predicted) Receipt(string) (expression.Evidence, error) {
	outputs := document.NewMap(document.NewField("known", document.NewString("value")))
	return expression.Evidence{Document: document.NewMap(document.NewField("outputs", outputs)), Fingerprint: "f", Planned: true}, nil
}

// A value that a plan does not know waits, and takes its dryFallback; a missing value in real evidence is an error instead.
func TestPlannedEvidence(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		template, value string
		waits           []string
		fallbacks       int
	}{
		"known":            {`{fromReceipt: {unit: p, pointer: /outputs/known, dryFallback: f}}`, "value", nil, 0},
		"not known":        {`{fromReceipt: {unit: p, pointer: /outputs/other}}`, "", []string{"value is known after apply: p"}, 0},
		"with a fallback":  {`{fromReceipt: {unit: p, pointer: /outputs/other, dryFallback: f}}`, "f", nil, 1},
		"another part":     {`{fromReceipt: {unit: p, pointer: /applied}}`, "", []string{"value is known after apply: p"}, 0},
		"all outputs":      {`{fromReceipt: {unit: p, pointer: /outputs}}`, "", []string{"value is known after apply: p"}, 0},
		"the whole result": {`{fromReceipt: {unit: p}}`, "", []string{"value is known after apply: p"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			template, err := document.Decode("t.yaml", []byte("v: "+tc.template))
			if err != nil {
				t.Fatal(err)
			}
			got, err := expression.Resolve("/inputs", "own", template.Get("v"), predicted{}, true)
			if err != nil {
				t.Fatal(err)
			}
			var waits []string
			for _, w := range got.Waits {
				waits = append(waits, w.Error())
			}
			if diff := cmp.Diff(tc.waits, waits); diff != "" || got.Value.Str() != tc.value || len(got.Fallbacks) != tc.fallbacks {
				t.Errorf("waits (-want +got):\n%svalue %q, want %q; %d fallbacks, want %d", diff, got.Value.Str(), tc.value, len(got.Fallbacks), tc.fallbacks)
			}
		})
	}
}

// assuming is a lookup that assumes one value for every output that its plan lacks.
type assuming struct {
	predicted
	value *document.Node
}

func (a assuming) Assume(*expression.Reference) (expression.Evidence, bool) {
	return expression.Evidence{Document: a.value, Fingerprint: "f"}, true
}

func TestFormatInAPlan(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ output, assumed, want string }{
		"a planned value":                {"known", `"last"`, "<value>"},
		"a last value":                   {"other", `"last"`, "<last>"},
		"an unknown value stays unknown": {"other", `"` + expression.Placeholder + `"`, expression.Placeholder},
		"a last value of another type":   {"other", `["last"]`, "<mock>"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			template := parse(t, `{"fromReceipt":{"unit":"p","pointer":"/outputs/`+tc.output+`","format":"<{}>","dryFallback":"mock"}}`)
			got, err := expression.Resolve("/v", "own", template, assuming{value: parse(t, tc.assumed)}, true)
			if err != nil || got.Value.Str() != tc.want {
				t.Errorf("want %q, got %q and the error %v", tc.want, got.Value.Str(), err)
			}
		})
	}
}
