package app

import (
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// keepPrivate keeps what this process was given from the tools that it will start, which run as the same user: nobody may
// look into the process (/proc/PID/environ, its memory, a debugger), and what tools are not given goes from its own
// environment, so that nothing that is started anywhere inherits it. Whoever needs one of these values has it from s.
func keepPrivate(s *cli.IO) {
	closeProcess()
	kept := map[string]bool{}
	for _, entry := range driver.Environment(s.Environ) {
		kept[entry] = true
	}
	for _, entry := range s.Environ {
		if name, _, ok := strings.Cut(entry, "="); ok && name != "" && !kept[entry] {
			_ = os.Unsetenv(name) // it cannot fail for a name that is there
		}
	}
}
