package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/opentofu/tofudl/mockmirror"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// withoutTerraform installs a tool as hack/test.sh does on a machine with neither Terraform nor micromamba, and runs it. A stand-in
// replaces the build from source, which takes minutes.
const withoutTerraform = `
set -euo pipefail
. hack/lib/tools.sh
OPENTOFU_VERSION=1.0.0 tools_dir=$1
build_tofu() { printf '#!/bin/sh\necho built\n' >"$1" && chmod +x "$1"; }
download_or_build_tofu
tofu`

func TestTestScriptPrefersTheVerifiedDownload(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	mirror := mockmirror.NewFromBinary(t, []byte("#!/bin/sh\necho downloaded\n"))
	key := filepath.Join(t.TempDir(), "key.asc")
	gittest.Write(t, key, mirror.GPGKey())
	for name, test := range map[string]struct{ key, want string }{
		"a valid signature":          {key, "downloaded\n"},
		"a signature of another key": {"", "built\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log strings.Builder
			script := exec.CommandContext(t.Context(), "bash", "-c", withoutTerraform, "test", t.TempDir())
			script.Dir, script.Stderr = "../../../../..", &log
			script.Env = append(os.Environ(), "no_proxy=*", "GITOPSCTR_TEST_TOFU_KEY="+test.key,
				"GITOPSCTR_TEST_TOFU_MIRROR="+strings.TrimSuffix(mirror.APIURL(), "/api.json"))
			if got, err := script.Output(); err != nil || string(got) != test.want {
				t.Errorf("want %q, got %q, %v:\n%s", test.want, got, err, &log)
			}
		})
	}
}
