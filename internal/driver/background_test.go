package driver_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestScriptWaitsForItsBackgroundWork(t *testing.T) {
	t.Parallel()
	log := &lines{}
	c := shell(`(while kill -0 $$ 2> /dev/null; do sleep 0.1; done; echo uploaded > file) &`)
	c.Dir, c.Script, c.Log = t.TempDir(), true, log
	if err := c.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(c.Dir, "file")); err != nil || len(log.got) > 0 {
		t.Errorf("want the file and no warning, got %v and %q", err, log.got)
	}
}

func TestScriptPassesWithAWarningAboutItsTunnel(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	log := &lines{}
	c := shell(`sleep 4711 &`)
	c.Script, c.Log = true, log
	if err := c.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(log.got, "")
	if want := driver.WarningPrefix + "The tool run left background processes"; !strings.HasPrefix(got, want) || strings.Contains(got, "4711") {
		t.Errorf("want %q without the arguments of a process, got %q", want, got)
	}
}
