package driver_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestMaskCommandRegistersItsValue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ output, log, later string }{
		"a value":           {"::add-mask::canary\nuses canary\n", "uses ***\n", "***"},
		"indented, in CRLF": {"  ::add-mask:: canary\r\n", "", "***"},
		"no line feed":      {"::add-mask::canary", "", "***"},
		"escaped lines":     {"::add-mask::canary%0D%0Afully 100%25\nfully 100%\n", "***\n", "***"},
		"a known part":      {"::add-mask::known-secret.rest\nknown-secret.rest\n", "***\n", "canary"},
		"an empty value":    {"::add-mask::\ntext\n", "text\n", "canary"},
		"a very long value": {"::add-mask::" + strings.Repeat("x", 70_000) + "\ntext\n", "text\n", "canary"},
		"a provisioner":     {`a.b["c d"] (local-exec): ::add-mask::canary` + "\n", "", "***"},
		"a quoted command":  {"+ run: echo ::add-mask::canary\n", "+ run: echo ::add-mask::canary\n", "canary"},
		"another command":   {"::error::canary\n", "::error::canary\n", "canary"},
	} {
		var log strings.Builder
		command := shell("cat; exit 1")
		command.Stdin, command.Log, command.Mask = strings.NewReader(c.output), &log, driver.NewMasker("known-secret")
		err := command.Run(t.Context())
		if later := command.Mask.String("canary"); log.String() != c.log || later != c.later {
			t.Errorf("%s: want the log %q and then %q, got %.80q and %q", name, c.log, c.later, log.String(), later)
		}
		if _, quoted, _ := strings.Cut(err.Error()+"\n", "\n"); quoted != c.log {
			t.Errorf("%s: want the error to quote %q, got %.80q", name, c.log, quoted)
		}
	}
}
