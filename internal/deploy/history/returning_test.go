package history

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// digitFiles is a FileComparer and a PatchComparer in which each digit of a commit ID is the content of one file. The third is a foreign setting.
type digitFiles struct{}

const foreignDigit = 2

func (d digitFiles) OnlyForeign(ctx context.Context, u inputs.Unit, from, to string) bool {
	files, _ := d.Changed(ctx, u, from, to)
	return from != to && len(files) == 0
}

func (digitFiles) Changed(_ context.Context, _ inputs.Unit, from, to string) (files []string, _ error) {
	for i := range from {
		if from[i] != to[i] && i != foreignDigit {
			files = append(files, strconv.Itoa(i))
		}
	}
	return files, nil
}

func (digitFiles) Repeats(_ context.Context, file string, step, original CommitRange) (bool, error) {
	i, err := strconv.Atoi(file)
	return step.To[i] == original.To[i], err
}

// committed is a Candidate with the Units of a commit.
type committed struct{ *gitstate.Snapshot }

func (c committed) Unit(name string) *resource.Unit { return observed.UnitIn(c.Snapshot, name) }

func TestReturning(t *testing.T) {
	t.Parallel()
	const both = "a1:1 a2:2 a1:1@0 " // the rollback takes back the files and the setting
	for _, tt := range []struct {
		// The last step is the candidate. RELEASE is a setting, and TAG a promoted value.
		name, steps, want string
	}{
		{"the whole release", both + "a2:2", "content /inputs/RELEASE whole"},
		{"the whole release with a foreign setting", both + "a2:201", "content /inputs/RELEASE whole"},
		{"its files with another setting", both + "a3:2", "content"},
		{"its setting with other files", both + "a2:3", "/inputs/RELEASE"},
		{"its setting with the restored files", both + "a2:1", "/inputs/RELEASE"},
		{"a fix of both", both + "a3:3", ""},
		{"files that have returned before", both + "a3:2 a4:2", ""},
		{"the other half, later", both + "a3:2 a2:2", "/inputs/RELEASE whole"},
		{"files that the rollback kept", "a1:1 a2:1 a1:1@0 a1:3 a3:1", ""},
		{"a setting that the rollback kept", "a1:1 a1:2 a1:1@0 a3:1 a1:3", ""},
		{"the only setting, of a Unit without files", "a1 a2 a1@0 a2", "/inputs/RELEASE whole"},
		{"a promoted value with another setting", "a1~1 a2~2 a1~1@0 a3~2", "content"},
		{"a value of a producer", "a1=x a1=y a1=x@0 a1=y", ""},
		{"a Unit that the rollback removed", "b1 a1:1 a-@0 a2:1", "content whole"},
		{"a revert is no rollback", "a1:1 a2:2 a1:1 a2:2", ""},
		{"a release that adds a file may be the fix", both + "a1:21", ""},
		{"a hotfix that adds a file carries the release", both + "^a1:21", "content"},
		{"a hotfix from the restored files", both + "^a1:11", ""},
		{"a hotfix after the files have returned", both + "a1:2 ^a1:21", ""},
		{"a hotfix on top of a blocked one", both + "^a2:21! ^a2:22", "content /inputs/RELEASE"},
		{"a hotfix on top of a deployed one", both + "^a2:21 ^a2:22", ""},
	} {
		steps := strings.Fields(tt.steps)
		f := play(t, strings.Join(steps[:len(steps)-1], " "))
		h := f.historyAt(f.desired)
		rollbacks, err := RecentRollbacks(t.Context(), f.store, f.desired)
		f.check(err)
		last := steps[len(steps)-1]
		f.step(last)
		offer := PendingChange{Candidate: committed{f.desired}, Files: digitFiles{}, Includes: func(string) bool { return true },
			Promoted: func(_, field string) bool { return field == "/inputs/TAG" }}
		if strings.HasPrefix(last, "^") {
			offer.Hotfix = digitFiles{}
		}
		returns, err := h.Returning(t.Context(), rollbacks, offer)
		f.check(err)
		var parts []string
		for _, r := range returns {
			if r.Content {
				parts = append(parts, "content")
			}
			parts = append(parts, r.Settings...)
			if r.Whole {
				parts = append(parts, "whole")
			}
		}
		if got := strings.Join(parts, " "); got != tt.want {
			t.Errorf("%s: want %q, got %q", tt.name, tt.want, got)
		}
	}
}
