package excerpt_test

import (
	"strings"
	"testing"
)

func TestExcerptOmitsAProvisionersCommandAndSuppressedOutput(t *testing.T) {
	t.Parallel()
	const (
		suppressed = "a.b (local-exec): (output suppressed due to sensitive value in config)\n"
		heading    = "Error: local-exec provisioner error\n  with a.b,\n  on main.tf line 2:\n"
		failed     = heading + "Error running command 'login canary': exit status 2. Output: "
		shown      = heading + "Error running command: exit status 2. Output: refused"
		hidden     = heading + "Error running command: exit status 2. Its output may be sensitive, and is only in the log."
		next       = "\nError: no quota\n  with c.d,\n  on main.tf line 9:\nAsk for more."
	)
	for name, c := range map[string]struct{ output, want string }{
		"one line":           {failed + "refused\nagain", shown + "\nagain"},
		"wrapped everywhere": {heading + "Error running command\n'canary':\nexit\nstatus\n2.\nOutput: refused", shown},
		"a script": {heading + "Error running command 'cat <<E\n\nError: canary\n{'a': canary}. Output: canary\nE\n': exit status 2. Output: refused",
			shown},
		"a border": {heading + "\x1b[31m│\x1b[0m Error running command 'canary': exit\n│ status 2. Output: refused", shown},
		"Terragrunt's prefix": {heading + "10:00:00.000 STDERR [db] tofu: Error running command 'canary': exit\n" +
			"10:00:00.000 STDERR [db] tofu: status 2. Output: refused", shown},
		"no interpreter": {heading + "Error running command 'canary': exec: \"zsh\": executable file not found in\n$PATH. Output:",
			heading + `Error running command: exec: "zsh": executable file not found in $PATH. Output:`},
		"an unknown cause":       {heading + "Error running command 'canary': odd. Output: x" + next, strings.TrimSpace(heading) + next},
		"the announced command":  {`a.b (local-exec): Executing: ["/bin/sh" "-c" "canary"]` + "\ninterrupted", "interrupted"},
		"suppressed":             {suppressed + failed + "+ canary\n\nError: canary is wrong\ncanary", hidden},
		"then another error":     {suppressed + failed + "canary\nError: canary" + next, hidden + next},
		"then an unsaved state":  {suppressed + failed + "canary\nError: Failed to save state\ntimeout", hidden + "\nError: Failed to save state\ntimeout"},
		"twice":                  {suppressed + failed + "canary\n" + failed + "canary", hidden + "\n" + hidden},
		"another one suppressed": {"module.m." + suppressed + failed + "refused", shown},
		"another program":        {"Error running command 'make'\nno rule", "Error running command 'make'\nno rule"},
	} {
		for _, terraform := range []bool{true, false} { // a script may run Terraform
			if got := of(c.output, terraform); !strings.HasSuffix(got, c.want) || strings.Contains(got, "canary") {
				t.Errorf("%s: want it to end with:\n%s\ngot:\n%s", name, c.want, got)
			}
		}
	}
}
