package driver_test

import (
	"slices"
	"testing"
)

// A daemon that left the tool's process group still holds the pipe. It ends when the test's directory is removed.
func TestCommandDoesNotWaitForADaemon(t *testing.T) {
	t.Parallel()
	for name, work := range map[string]string{"silent": ":", "writing": "echo tick"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := &lines{}
			c := shell(`mkfifo detached
				setsid sh -c 'echo >detached; while test -e detached; do ` + work + `; sleep 0.1; done' &
				read line <detached; echo done`)
			c.Dir, c.Log = t.TempDir(), log
			if err := c.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
			if !slices.Contains(log.got, "done\n") {
				t.Errorf("want the tool's last line, got %q", log.got)
			}
		})
	}
}
