package stepfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
)

func TestFilesOfAStep(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "file")
	step := stepfile.Step{Getenv: func(name string) string {
		return map[string]string{"GITHUB_OUTPUT": file, "GITHUB_STEP_SUMMARY": file}[name]
	}}
	if err := step.Outputs([]stepfile.Output{{Name: "a", Value: "1"}, {Name: "b", Value: ""}}); err != nil {
		t.Fatal(err)
	}
	if err := step.Outputs([]stepfile.Output{{Name: "c", Value: "fine"}, {Name: "d", Value: "x\na=2"}}); err == nil {
		t.Error("a value of two lines: no error")
	}
	if err := step.Summary("# Run\n"); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff("a=1\nb=\n# Run\n", string(got)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

func TestNoFiles(t *testing.T) {
	t.Parallel()
	missing := filepath.Join(t.TempDir(), "no", "such", "folder")
	for value, fails := range map[string]bool{missing: true, "": false} {
		step := stepfile.Step{Getenv: func(name string) string {
			if name == "GITHUB_WORKSPACE" {
				return ""
			}
			return value
		}}
		if err := step.Outputs([]stepfile.Output{{Name: "a", Value: "b"}}); (err != nil) != fails {
			t.Errorf("outputs to %q: %v", value, err)
		}
		if err := step.Summary("x"); (err != nil) != fails {
			t.Errorf("summary to %q: %v", value, err)
		}
	}
}
