package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLockFileWithHash(t *testing.T) {
	t.Parallel()
	// Both providers have the same checksums, as a package has in two registries.
	entry := func(address, hashes string) string {
		return fmt.Sprintf("provider %q {\n  version = \"1.0.0\"\n  hashes = [\"%s\"]\n}\n", address, strings.ReplaceAll(hashes, " ", `", "`))
	}
	for hashes, want := range map[string]string{
		"h1:x zh:a":      "h1:m h1:x zh:a",
		"h1:a h1:x zh:a": "h1:a h1:m h1:x zh:a",
		"h1:a":           "h1:a h1:m",
	} {
		path := filepath.Join(t.TempDir(), "lock.hcl")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(entry("a.test/x/y", hashes) + entry("b.test/x/y", hashes))
		text, err := LockFileWithHash(path, "h1:m", []string{"b.test/x/y"})
		if err != nil {
			t.Fatal(err)
		}
		write(text)
		var got []string
		for _, provider := range ReadLockFile(path) {
			got = append(got, strings.Join(provider.Hashes, " "))
		}
		if len(got) != 2 || got[0] != hashes || got[1] != want {
			t.Errorf("want the checksums %q and %q, got %q", hashes, want, got)
		}
	}
}
