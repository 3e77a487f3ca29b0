package terraform

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestOutputsAreReadOnlyFromTheProducersOwnState(t *testing.T) {
	t.Parallel()
	for secretEnv, refused := range map[string]bool{
		"TF_WORKSPACE: MISSING":                                 true,
		"PG_CONN_STR: MISSING":                                  true,
		"PG_CONN_STR: PRESENT":                                  false,
		"TF_VAR_token: MISSING, AWS_SECRET_ACCESS_KEY: MISSING": false,
	} {
		spec, err := document.Decode("spec.yaml", []byte("secretEnv: {"+secretEnv+"}"))
		if err != nil {
			t.Fatal(err)
		}
		u := driver.Unit{Spec: spec, Secrets: driver.Secrets{{Variable: "PRESENT"}: {Value: document.NewString("value")}}}
		if err := checkStateSelectors(u); (err != nil) != refused {
			t.Errorf("%s: want refused %t, got %v", secretEnv, refused, err)
		}
		if !refused {
			continue
		}
		if _, err := New(Options{}).ReadOutputs(t.Context(), u); err == nil || !strings.Contains(err.Error(), "which this job cannot read") {
			t.Errorf("%s: want ReadOutputs to refuse before it starts a tool, got %v", secretEnv, err)
		}
	}
}
