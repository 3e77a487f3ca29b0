package clone

import (
	"slices"
	"strings"
	"testing"
)

func TestGitEnvironment(t *testing.T) {
	t.Parallel()
	got := gitEnvironment([]string{
		"PATH=/bin", "GIT_DIR=/elsewhere", "GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=a.b", "GIT_CONFIG_VALUE_0=c", "GIT_TRACE_CURL=1", "GIT_PAGER=evil",
	}, "/clone")
	for _, want := range []string{
		"PATH=/bin", "GIT_CONFIG_KEY_0=a.b", "GIT_CONFIG_KEY_1=core.fsmonitor", "GIT_CONFIG_VALUE_1=false",
		"GIT_CONFIG_KEY_3=safe.directory", "GIT_CONFIG_VALUE_3=/clone", "GIT_CONFIG_COUNT=4", "GIT_ALLOW_PROTOCOL=none", "GIT_TERMINAL_PROMPT=0",
		"GIT_OPTIONAL_LOCKS=0",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("%s is missing in %v", want, got)
		}
	}
	for _, v := range got {
		if strings.HasPrefix(v, "GIT_DIR=") || strings.HasPrefix(v, "GIT_TRACE_CURL=") || strings.HasPrefix(v, "GIT_PAGER=") || v == "GIT_CONFIG_COUNT=1" {
			t.Errorf("%s was passed on", v)
		}
	}
}
