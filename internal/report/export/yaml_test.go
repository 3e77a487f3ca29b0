package export

import (
	"bytes"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func TestYAMLSaysWhatJSONSays(t *testing.T) {
	t.Parallel()
	run := report.Run{
		Operation: "status", Environment: "dev", Result: report.RunFailed, Duration: 1500 * time.Millisecond, DesiredRevision: "12e4567",
		Units:    []report.UnitResult{{Unit: "app", Reason: reason.Parse("a: b\n- c # d"), Err: "::error::x"}},
		Problems: []report.Problem{{Severity: report.Error, Unit: "app", Message: "yes", Fix: "012"}},
	}
	var asJSON, asYAML bytes.Buffer
	if err := WriteJSON(&asJSON, run); err != nil {
		t.Fatal(err)
	}
	if err := WriteYAML(&asYAML, run); err != nil {
		t.Fatal(err)
	}
	var want, got any
	if err := yaml.Unmarshal(asJSON.Bytes(), &want); err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(asYAML.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("YAML (-JSON +YAML):\n%s\n%s", diff, asYAML.String())
	}
}
