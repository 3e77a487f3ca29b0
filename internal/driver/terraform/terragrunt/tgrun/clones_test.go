package tgrun

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
)

// A clone first checks out the default branch. That commit must not count as the newest of a source that names another.
func TestFirstCheckoutOfARoot(t *testing.T) {
	t.Parallel()
	dir := platform.RealPath(t.TempDir())
	clone := filepath.Join(dir, CacheDir, "a", "b")
	if err := os.MkdirAll(filepath.Join(clone, ".git"), 0o700); err != nil {
		t.Fatal(err)
	}
	for source, want := range map[string]bool{
		"git::https://example.test/modules":                true,
		"git::https://example.test/modules?ref=v1.0.0":     false,
		"tfr://example.test/acme/server/aws?version=1.0.0": false,
	} {
		u := &Unit{dir: dir, download: &Download{Source: source}}
		before := strings.Repeat("0", 40)
		if _, got := u.cloneOf(relay.Call{Dir: clone, Args: []string{before, before, "1"}}); got != want {
			t.Errorf("%s: want it to be pinned: %t, got %t", source, want, got)
		}
	}
}
