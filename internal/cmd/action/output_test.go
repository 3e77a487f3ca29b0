package action

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// written returns the content of the output file.
func written(t *testing.T, outputs []stepfile.Output) (string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "output")
	step := stepfile.Step{Getenv: func(key string) string { return map[string]string{"GITHUB_OUTPUT": path}[key] }}
	err := step.Outputs(outputs)
	data, readErr := os.ReadFile(path)
	if readErr != nil && !os.IsNotExist(readErr) {
		t.Fatal(readErr)
	}
	return string(data), err
}

func TestOutputs(t *testing.T) {
	t.Parallel()
	yes := true
	tests := []struct {
		name      string
		run       report.Run
		published Result
		want      string
	}{
		{"prepare", report.Run{}, Result{Outcome: operation.Outcome{Revision: "abc"}, Prepared: true}, "active=true\ndesired_revision=abc\nreconciled=false\ndesired-revision=abc\n"},
		{"prepare without a ref", report.Run{}, Result{Prepared: true}, "active=false\ndesired_revision=\nreconciled=false\ndesired-revision=\n"},
		{
			"converge",
			report.Run{Result: report.RunWaiting, DesiredRevision: "d", ObservedRevision: "o", DriversRan: []string{"s/b", "a"}, Units: []report.UnitResult{{Unit: "w", Outcome: report.Waiting}}},
			Result{Outcome: operation.Outcome{Publication: publish.Publication{Revision: "c", TargetRef: "t", Status: "published"}, Reconciled: &yes}},
			`change_revision=c
target_ref=t
candidate_ref=
change_status=published
change_url=
reconciled=true
change-revision=c
target-ref=t
candidate-ref=
change-status=published
change-url=
desired-revision=d
observed-revision=o
result=waiting
drivers-ran=["s/b","a"]
changed-units=[]
waiting-units=["w"]
failed-units=[]
drifted-units=[]
waiting=["w"]
failed=[]
drifted=[]
`,
		},
		{
			"plan",
			report.Run{Operation: "plan", Result: report.RunPlanned, Units: []report.UnitResult{
				{Unit: "a", Outcome: report.Planned, Changes: driver.Changes{Destroy: 1, Replace: 2}},
				{Unit: "b", Outcome: report.Waiting, Forecast: &report.Forecast{Certainty: report.Deferred}},
				{Unit: "c", Outcome: report.Planned, Forecast: &report.Forecast{Certainty: report.Exact}},
				{Unit: "d", Outcome: report.Waiting, Forecast: &report.Forecast{Teardown: true}},
			}},
			Result{},
			`reconciled=false
result=planned
drivers-ran=[]
changed-units=["a","b","d"]
waiting-units=["b","d"]
failed-units=[]
drifted-units=[]
waiting=["b","d"]
failed=[]
drifted=[]
changes={"create":0,"update":0,"replace":2,"destroy":1,"forget":0,"move":0,"import":0}
destroys=4
plan-json=
comment-url=
`,
		},
		{
			"prepare with shards",
			report.Run{},
			Result{Outcome: operation.Outcome{Revision: "d"}, Prepared: true, Shards: [][]string{{"a", "s/b"}, {"c"}}},
			`active=true
desired_revision=d
matrix={"include":[{"shard":1,"of":2,"units":"a,s/b"},{"shard":2,"of":2,"units":"c"}]}
reconciled=false
desired-revision=d
`,
		},
		{
			"a failure that moved something",
			report.Run{Result: report.RunFailed, Units: []report.UnitResult{{Unit: "f", Outcome: report.Failed}}},
			Result{Outcome: operation.Outcome{Reconciled: &yes}},
			"reconciled=true\nresult=failed\ndrivers-ran=[]\nchanged-units=[]\nwaiting-units=[]\nfailed-units=[\"f\"]\ndrifted-units=[]\nwaiting=[]\nfailed=[\"f\"]\ndrifted=[]\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var sum tally
			sum.add(tt.run)
			sum.reconciled = tt.published.Reconciled != nil
			tt.published.Run = tt.run
			got, err := written(t, outputsOf(tt.published, sum))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("outputs (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOutputsCannotBeInjected(t *testing.T) {
	t.Parallel()
	const delimiter = "_GitHubActionsFileCommandDelimeter_" // of the library
	for _, value := range []string{"a\nresult=clean", "a\rresult=clean", "a\r\n" + delimiter + "\nresult<<x\nclean\nx", "a\x00", "a\u2028b", "a\u0085b", "\xff"} {
		got, err := written(t, []stepfile.Output{{Name: "target-ref", Value: value}})
		if err == nil || !strings.Contains(err.Error(), "target-ref") || got != "" {
			t.Errorf("%q: error %v, file %q, want an error and no file", value, err, got)
		}
	}
	outputs := []stepfile.Output{{Name: "a", Value: "<<x"}, {Name: "b", Value: "x<<y=z"}, {Name: "c", Value: delimiter}, {Name: "d", Value: "=, ::set-output name=e::f"}, {Name: "g", Value: jsonList([]string{"\n<<x", "é\u2028"})}}
	text, err := written(t, outputs)
	if err != nil {
		t.Fatal(err)
	}
	got, err := readFileCommands(text)
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"a": "<<x", "b": "x<<y=z", "c": delimiter, "d": "=, ::set-output name=e::f", "g": `["\n\u003c\u003cx","é\u2028"]`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("outputs as the runner reads them (-want +got):\n%s", diff)
	}
}

func TestTallyKeepsTheWorst(t *testing.T) {
	t.Parallel()
	var sum tally
	sum.add(report.Run{Result: report.RunWaiting, DriversRan: []string{"a"}, Units: []report.UnitResult{{Unit: "a", Outcome: report.Waiting}}})
	sum.add(report.Run{Result: report.RunClean, DriversRan: []string{"a", "b"}, Units: []report.UnitResult{{Unit: "a", Outcome: report.Waiting}, {Unit: "b", Outcome: report.Drifted}}})
	want := tally{result: report.RunWaiting, waiting: []string{"a"}, drifted: []string{"b"}, ran: []string{"a", "b"}}
	if diff := cmp.Diff(want, sum, cmp.AllowUnexported(tally{})); diff != "" {
		t.Errorf("tally (-want +got):\n%s", diff)
	}
}
