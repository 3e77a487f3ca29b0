package app

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

func TestNamedKeysExcludeTheUsersSSH(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]bool{
		"SSH_AUTH_SOCK": true, "GIT_SSH_COMMAND": true, "GITOPSCTR_SIGNING_KEY": true,
		"GITOPSCTR_SSH_KEY": false, "GITOPSCTR_TEMPLATE_SSH_KEY": false, "GITOPSCTR_SSH_KNOWN_HOSTS": false, "SSH_KNOWN_HOSTS": false,
	} {
		c := credentials(&cli.IO{Environ: []string{variable + "=file"}}, cli.Settings{}, "")
		if got := c.UserSSH != nil; got != want {
			t.Errorf("ssh may run with %s: want %t, got %t", variable, want, got)
		}
	}
}
