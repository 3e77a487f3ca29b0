package config

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFilesystemMirrors(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		text string
		want []string
	}{
		"among other settings": {want: []string{"/a", "b"}, text: `
disable_checkpoint = true
credentials "example.test" { token = "secret" }
provider_installation {
  filesystem_mirror {
    path    = "/a"
    include = ["example.test/*/*"]
  }
  # filesystem_mirror { path = "/old" }
  network_mirror { url = "https://example.test/" }
  filesystem_mirror { path = "b" }
  direct {}
}`},
		"no mirror":       {text: `plugin_cache_dir = "/a"`},
		"only in HCL 1":   {text: `provider_installation { filesystem_mirror { "path" = "/a" } }`},
		"a variable path": {text: "provider_installation {\n  filesystem_mirror { path = \"${HOME}/a\" }\n}"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "rc")
			if err := os.WriteFile(file, []byte(test.text), 0o600); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, FilesystemMirrors(file)); diff != "" {
				t.Errorf("mirrors (-want +got):\n%s", diff)
			}
		})
	}
}
