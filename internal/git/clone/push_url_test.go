package clone_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

func TestPushURL(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		url     string
		push    []string
		refused string
	}{
		"none":                       {"https://github.com/o/r", nil, ""},
		"ssh to push":                {"https://github.com/o/r", []string{"git@github.com:o/r.git"}, ""},
		"ssh over the port of https": {"https://github.com/o/r.git", []string{"ssh://git@ssh.github.com:443/o/r.git"}, ""},
		"the same and a mirror":      {"https://github.com/o/r", []string{"https://gitlab.com/o/r", "https://github.com/o/r/"}, ""},
		"a fork":                     {"https://github.com/o/r", []string{"git@github.com:me/r.git"}, "git@github.com:me/r.git"},
		"with a password":            {"https://github.com/o/r", []string{"https://me:hunter22@example.test/r"}, "https://example.test/r"},
		"shortened":                  {"https://github.com/o/r", []string{"gh:o/r"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clone := t.TempDir()
			gittest.Run(t, clone, "init", "--quiet")
			gittest.Run(t, clone, "remote", "add", "origin", test.url)
			gittest.Run(t, clone, "config", "url.git@github.com:.insteadOf", "gh:")
			for _, at := range test.push {
				gittest.Run(t, clone, "config", "--add", "remote.origin.pushurl", at)
			}
			s := storetest.Open(t, gitstate.Options{Workspace: clone})
			err := s.Publisher.CheckPushURL()
			switch {
			case err == nil && test.refused == "":
			case err == nil || !strings.Contains(err.Error(), "names another repository ("+test.refused+")"):
				t.Errorf("got %v, want a refusal of %q", err, test.refused)
			}
		})
	}
}
