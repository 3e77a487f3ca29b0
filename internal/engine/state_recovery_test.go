package engine_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

const savedState = `{"serial": 2}`

var errPushableState = &driver.Error{Op: "apply", Leftover: &driver.Leftover{Files: []string{"errored.tfstate"}, Blocks: true,
	State: driver.UnsavedState{Digest: document.SHA256Hex([]byte(savedState)), Workspace: "blue"}}}

// A stateTool is the driver of a system, with the operations on its state. It logs their calls.
type stateTool struct {
	*system
	failure error
	calls   []string
}

func (s *system) withStateTool(failure error) *stateTool {
	tool := &stateTool{system: s, failure: failure}
	s.config.Drivers = driver.NewRegistry(tool)
	return tool
}

func (d *stateTool) UnlockState(_ context.Context, _ driver.Unit, workspace, id string) (bool, error) {
	d.calls = append(d.calls, strings.TrimSpace("unlock "+id+" "+workspace))
	return d.failure == nil, d.failure
}

func (d *stateTool) PushState(_ context.Context, _ driver.Unit, workspace string, content []byte) error {
	d.calls = append(d.calls, fmt.Sprintf("push %s %s", content, workspace))
	return d.failure
}

func (d *stateTool) RunTool(_ context.Context, _ driver.Unit, in driver.Invocation) (int, error) {
	d.calls = append(d.calls, strings.Join(in.Args, " "))
	return 0, nil
}

// offered returns the operations that a run advises for its Units or in its problems.
func offered(run report.Run) (operations []remedy.Operation) {
	var all []remedy.Remedy
	for _, u := range run.Units {
		all = append(all, u.Remedies...)
	}
	for _, p := range run.Problems {
		if p.Explanation != nil {
			all = append(all, p.Explanation.Remedies...)
		}
	}
	for _, r := range all {
		operations = append(operations, r.Operation)
	}
	return operations
}

// uploaded returns an artifact with some unsaved states.
func uploaded(name string, states ...string) forge.Artifact {
	files := fstest.MapFS{}
	for i, content := range states {
		files[fmt.Sprintf("dev/net/%d/errored.tfstate", i)] = &fstest.MapFile{Data: []byte(content)}
	}
	return forge.Artifact{Name: name, Download: func(context.Context) (fs.FS, error) { return files, nil }}
}

func TestOnlyTheRecordedStateIsPushed(t *testing.T) {
	t.Parallel()
	const name = "gitopsctr-recovery-dev"
	confirm, pushed := []remedy.Operation{remedy.ConfirmRecovery}, []string{"push " + savedState + " blue"}
	again := []remedy.Operation{remedy.PushUnsavedState, remedy.ConfirmRecovery}
	locked := &driver.Error{Op: "state", Remedies: []remedy.Remedy{{Operation: remedy.UnlockState, ID: "lock-1"}}}
	saved := []forge.Artifact{uploaded(name, savedState)}
	unreadable := forge.Artifact{Name: name, Download: func(context.Context) (fs.FS, error) { return nil, errors.New("no answer") }}
	for name, c := range map[string]struct {
		// failure is that of the deployment, if it is not errPushableState. listing is the forge's, and refusal that of the push.
		failure, listing, refusal error
		// artifacts belong to the failed run, and local is a file on the job's machine.
		artifacts []forge.Artifact
		local     string
		// active is set if the failed run has not ended.
		active bool
		// doubt is part of the preview if that cannot see an artifact.
		doubt string
		calls []string
		// offers is nil if the Unit must be released.
		offers []remedy.Operation
	}{
		"the state, beside other files": {artifacts: []forge.Artifact{uploaded(name, "{}"), unreadable, uploaded("gitopsctr-recovery-2", "{}", savedState)},
			local: "{}", calls: pushed},
		"the state on this machine":                          {local: savedState, doubt: "has no artifact", calls: pushed},
		"another file":                                       {artifacts: []forge.Artifact{uploaded(name, "{}")}, local: "{}", offers: confirm},
		"an artifact of another use":                         {artifacts: []forge.Artifact{uploaded("site", savedState)}, doubt: "has no artifact", offers: confirm},
		"a run that has not ended":                           {active: true, doubt: "has no artifact", offers: again},
		"a deleted run":                                      {listing: forge.ErrNotFound, doubt: "has no artifact", offers: confirm},
		"a token that may not list":                          {listing: forge.ErrForbidden, doubt: "actions: read", offers: again},
		"a failed download":                                  {artifacts: []forge.Artifact{unreadable}, offers: again},
		"a lease without a digest, as of an earlier release": {failure: errUnsavedState, artifacts: saved, offers: confirm},
		"a refused push":                                     {refusal: &driver.Error{Op: "state"}, artifacts: saved, calls: pushed, offers: confirm},
		"a locked state":                                     {refusal: locked, artifacts: saved, calls: pushed, offers: []remedy.Operation{remedy.UnlockState}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var failure error = errPushableState
			if c.failure != nil {
				failure = c.failure
			}
			s, _ := failedSystem(t, withLeases, failure)
			tool := s.withStateTool(c.refusal)
			s.config.StateDir = t.TempDir()
			if c.local != "" {
				gittest.Write(t, filepath.Join(s.config.StateDir, "recovery", "errored.tfstate"), c.local)
			}
			s.config.WorkflowRun = func(context.Context, int64, int) (forge.Run, error) { return forge.Run{Over: !c.active}, nil }
			s.config.Artifacts = func(_ context.Context, run int64) ([]forge.Artifact, error) {
				if run != 1 {
					t.Errorf("want the artifacts of the failed run, got those of run %d", run)
				}
				return slices.Clone(c.artifacts), c.listing
			}
			notes := s.must(s.open().PushUnsavedState(t.Context(), unblock.StateRequest{Target: dev, Unit: "net", Dry: true})).Effects.Notes
			if doubts := len(notes) > 1; doubts != (c.doubt != "") || !strings.Contains(strings.Join(notes, " "), c.doubt) {
				t.Errorf("want the doubt %q in the preview, got %q", c.doubt, notes)
			}
			request := unblock.StateRequest{Target: dev, Unit: "net"}
			run := s.must(s.open().PushUnsavedState(t.Context(), request)).Run
			if diff := cmp.Diff(c.calls, tool.calls) + cmp.Diff(c.offers, offered(run)); diff != "" {
				t.Errorf("calls and remedies (-want +got):\n%s", diff)
			}
			if failed := run.Result == report.RunFailed; failed != (c.offers != nil) {
				t.Errorf("want a failure: %t, got %s", !failed, run.Result)
			}
			if c.offers != nil {
				s.wantLeased("net")
				return
			}
			s.wantLeased()
		})
	}
}

func TestExecRunsWhileAUnitNeedsStateRecovery(t *testing.T) {
	t.Parallel()
	for name, leases := range map[string]string{"with leases": withLeases, "without leases": withoutLeases} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := failedSystem(t, leases, errUnsavedState)
			tool := s.withStateTool(nil)
			_, err := s.open().Exec(t.Context(), reconcile.ExecRequest{Target: dev, Unit: "net", Invocation: driver.Invocation{Args: []string{"state", "push"}}})
			if err != nil || !slices.Equal(tool.calls, []string{"state push"}) {
				t.Fatalf("want the command to run, got %v and %v", tool.calls, err)
			}
			s.wantBlocked()
		})
	}
}
