package app

import (
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// keepPrivate hides this process's secrets from tools, which run as the same user. It blocks inspection of the process and unsets
// the filtered variables, so that no child inherits them. They remain available in s.
func keepPrivate(s *cli.IO) {
	protectProcess()
	kept := map[string]bool{}
	for _, entry := range driver.Environment(s.Environ) {
		kept[entry] = true
	}
	for _, entry := range s.Environ {
		if name, _, ok := strings.Cut(entry, "="); ok && name != "" && !kept[entry] {
			_ = os.Unsetenv(name) // the name is valid
		}
	}
}
