package terraform_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// leavingStub is a tool that leaves files in its working directory when it applies, and ends with a code.
func leavingStub(t *testing.T, step, code string, files ...string) terraform.Options {
	t.Helper()
	s := newStub(t, emptyPlan, "{}")
	path := filepath.Join(s.dir, "leaving")
	script := "#!/bin/sh\nif [ \"$1\" = " + step + " ]; then\n"
	for _, f := range files {
		script += "  echo secret-state > '" + f + "'\n"
	}
	script += "  exit " + code + "\nfi\nexec " + s.options.Tool + " \"$@\"\n"
	gittest.Program(t, path, script)
	s.options.Tool = path
	return s.options
}

func TestWhatAToolLeavesIsKept(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		step, code   string
		left         []string
		want         []string
		blocks, next bool
		unknown      bool
	}{
		"a state that was not stored": {step: "apply", code: "1", left: []string{"errored.tfstate"}, want: []string{"errored.tfstate"}, blocks: true, next: true},
		"a crash in the apply":        {step: "apply", code: "11", left: []string{"crash.log", "crash.20240102.log"}, want: []string{"crash.20240102.log", "crash.log"}, blocks: true, unknown: true},
		"a crash that wrote nothing":  {step: "apply", code: "11", unknown: true},
		"a crash in the plan":         {step: "plan", code: "11", left: []string{"crash.log"}, want: []string{"crash.log"}},
		"a failure that left nothing": {step: "apply", code: "1"},
		"a file of another kind":      {step: "apply", code: "1", left: []string{"terraform.log"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": "", "crash.old.log": "of the source"})
			u := f.with("{backend: {path: here}, variables: {}, observeOutputs: []}")
			u.KeepDir = filepath.Join(t.TempDir(), "keep", "app")
			_, err := terraform.New(leavingStub(t, test.step, test.code, test.left...)).Reconcile(t.Context(), u)
			e := driverError(t, err)
			if e.EffectUnknown != test.unknown {
				t.Errorf("effect unknown: want %t, got %t", test.unknown, e.EffectUnknown)
			}
			left := driver.LeftoverOf(err)
			if left == nil {
				if len(test.want) > 0 {
					t.Fatalf("nothing was kept: %v", err)
				}
				return
			}
			var got []string
			for _, path := range left.Files {
				info, err := os.Stat(path)
				if err != nil || info.Mode().Perm() != 0o600 || filepath.Dir(path) != u.KeepDir {
					t.Errorf("%s: %v, %v", path, info, err)
				}
				got = append(got, filepath.Base(path))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("kept (-want +got):\n%s", diff)
			}
			if left.Blocks != test.blocks {
				t.Errorf("blocks: want %t, got %t", test.blocks, left.Blocks)
			}
			if test.next && left.Next != "gitopsctr exec --environment dev infra -- state push "+left.Files[0] {
				t.Errorf("next: got %s", left.Next)
			}
		})
	}
}
