package faults

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// show is what a revision of a repository holds, and without one the newest commits of the desired branch; "" when there is
// none: others may be moving it.
func show(bare, object string) string {
	args := []string{"-C", bare, "show", object}
	if object == "" {
		args = []string{"-C", bare, "rev-list", "--max-count=40", desiredRef}
	}
	out, err := exec.Command("git", args...).Output()
	if err != nil {
		return ""
	}
	return string(out)
}

// mixed are the runs that tore something down beside an apply or a build of their own, and the Units with two effects at a time,
// builds included. The log names the process of each effect.
func (l *tool) mixed(t *testing.T) []string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(l.dir, "runs"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	var out []string
	type key struct{ process, unit string }
	active := map[key]map[string]int{} // → what → how many
	for line := range strings.Lines(string(data)) {
		fields := strings.Fields(line)
		if len(fields) != 4 {
			t.Fatalf("the tool's log has the line %q", line)
		}
		event, what, unit, process := fields[0], fields[1], fields[2], fields[3]
		k := key{process, unit}
		if active[k] == nil {
			active[k] = map[string]int{}
		}
		if event != "begin" {
			if active[k][what]--; active[k][what] <= 0 {
				delete(active[k], what)
			}
			if len(active[k]) == 0 {
				delete(active, k)
			}
			continue
		}
		for other, running := range active {
			for kind, n := range running {
				switch {
				case n <= 0:
				case other.unit == unit:
					out = append(out, fmt.Sprintf("no double effect: %s of Unit %s began beside its %s", what, unit, kind))
				case other.process == process && (kind == "destroy") != (what == "destroy"):
					out = append(out, fmt.Sprintf("deletions precede: a run began the %s of Unit %s beside the %s of %s", what, unit, kind, other.unit))
				}
			}
		}
		active[k][what]++
	}
	return out
}

// gone waits until no process of the tools is there any more. A killed run's tool that has not begun is in no log.
func (l *tool) gone(t *testing.T) {
	t.Helper()
	err := hosttest.AwaitExit(patience, func(p hosttest.Process) bool {
		return strings.Contains(p.Command, l.dir+"/") && !strings.HasPrefix(p.Command, *binary)
	})
	if err != nil {
		t.Fatal(err)
	}
}
