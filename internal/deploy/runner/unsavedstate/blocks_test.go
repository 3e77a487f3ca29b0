package unsavedstate

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

const noStateDir = "there is no directory for the user's state; set HOME or XDG_STATE_HOME"

// newBlocks returns the Blocks of a machine, and an environment without leases.
func newBlocks(t *testing.T, stateDir string) (*Blocks, *environment.Scope) {
	t.Helper()
	store, err := gitstate.Open(t.Context(), gitstate.Options{Dir: t.TempDir(), RemoteURL: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	scope := &environment.Scope{}
	scope.Environment = "dev"
	return &Blocks{StateDir: stateDir, Leases: &leases.Inspector{Store: store}, Masker: driver.NewMasker(),
		Emit: func(report.Event) {}, Now: time.Now}, scope
}

// block blocks the Unit app, and returns the instructions.
func block(t *testing.T, b *Blocks, s *environment.Scope) string {
	t.Helper()
	app := &observed.Unit{Name: "app", Unit: &resource.Unit{}}
	instructions, _ := b.Add(t.Context(), s, nil, app, &driver.Leftover{Files: []string{unsavedState}})
	return instructions
}

func TestLocalBlockNeedsAStateDirectory(t *testing.T) {
	t.Parallel()
	const warning = "It could not be blocked on this machine: "
	b, dev := newBlocks(t, "")
	if got := block(t, b, dev); !strings.HasSuffix(got, warning+noStateDir) {
		t.Errorf("want the warning %q, got %q", warning+noStateDir, got)
	}
	b.StateDir = t.TempDir()
	if got := block(t, b, dev); strings.Contains(got, warning) {
		t.Errorf("with a state directory: want no warning, got %q", got)
	}
}

func TestOnlyABlockedUnitIsReleased(t *testing.T) {
	t.Parallel()
	b, dev := newBlocks(t, t.TempDir())
	block(t, b, dev)

	const want = "Unit db needs no state recovery on this machine; this Project has no effect leases"
	if released, err := b.Confirm(dev, "db"); released || !strings.HasPrefix(fmt.Sprint(err), want) {
		t.Errorf("want the error %q, got %t and %v", want, released, err)
	}
	if why, err := b.Reason(dev, "app"); why == nil || err != nil {
		t.Errorf("want app to stay blocked, got %q and %v", why, err)
	}
	if released, err := b.Confirm(dev, "app"); !released || err != nil {
		t.Errorf("want app to be released, got %t and %v", released, err)
	}
}

func TestStateOfAKilledRunStaysWithoutAStateDirectory(t *testing.T) {
	t.Parallel()
	run := t.TempDir()
	state := filepath.Join(run, "source", unsavedState)
	gittest.Write(t, state, "{}")
	sweep := func(keep string) ([]report.Problem, error) {
		note, err := json.Marshal(effectNote{Unit: "app", Source: filepath.Dir(state), Keep: keep})
		if err != nil {
			t.Fatal(err)
		}
		gittest.Write(t, filepath.Join(run, effectNoteName), string(note))
		return Sweep(run, time.Now())
	}

	want := state + ", and it could not be kept elsewhere: " + noStateDir
	if rescued, err := sweep(""); len(rescued) > 0 || !strings.HasSuffix(fmt.Sprint(err), want) {
		t.Errorf("want the error %q, got %v and %v", want, rescued, err)
	}
	if _, err := os.Stat(state); err != nil {
		t.Errorf("want the state to stay: %v", err)
	}
	if rescued, err := sweep(t.TempDir()); len(rescued) != 1 || err != nil {
		t.Errorf("with a state directory: want one rescued state, got %v and %v", rescued, err)
	}
}
