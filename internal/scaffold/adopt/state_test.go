package adopt

import "testing"

func TestKeyOfAnS3Workspace(t *testing.T) {
	t.Parallel()
	for want, settings := range map[string]map[string]string{
		"env:/dev/net":   {"key": "net"},
		"stages/dev/net": {"key": "net", "workspace_key_prefix": "stages"},
		"dev/net":        {"key": "net", "workspace_key_prefix": ""},
	} {
		if got := newStateAddress("s3", settings, "dev").mainPart(); got != want {
			t.Errorf("want %s, got %s", want, got)
		}
	}
}
