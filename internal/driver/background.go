package driver

import (
	"fmt"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// backgroundTime is how long the processes of a Script may outlive it, as in a step of GitHub's runner. A cancellation does not shorten it,
// because the Script would then count as successful without their work.
const backgroundTime = 5 * time.Second

// awaitBackground waits for the processes that the leader of a group has left. It returns the programs that still run after backgroundTime.
func awaitBackground(group int) []string {
	deadline := time.Now().Add(backgroundTime)
	for {
		programs := platform.GroupPrograms(group)
		if len(programs) == 0 || time.Now().After(deadline) {
			return programs
		}
		time.Sleep(groupPollInterval)
	}
}

// warnOfKilled names the programs of killed background processes, if there are any. Their arguments may be secret.
func (c Command) warnOfKilled(programs []string) {
	if len(programs) == 0 {
		return
	}
	warning := c.Mask.String(fmt.Sprintf("The %s left background processes, which were killed after %.0f seconds: %s. "+
		"If they do its work, end it with wait; otherwise stop them with kill.",
		c.Name, backgroundTime.Seconds(), wording.List(slices.Compact(slices.Sorted(slices.Values(programs))))))
	switch {
	case c.Warn != nil:
		c.Warn(warning)
	case c.Log != nil:
		_, _ = fmt.Fprintln(c.Log, WarningPrefix+warning) // a full log must not fail the command
	}
}
