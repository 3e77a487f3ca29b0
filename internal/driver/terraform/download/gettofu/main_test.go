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

// withoutTerraform installs a tool as hack/test.sh does on a machine with neither Terraform nor micromamba, and runs it.
const withoutTerraform = `
set -euo pipefail
. hack/lib/tools.sh
OPENTOFU_VERSION=1.0.0 tools_dir=$1
download_tofu
tofu`

func TestTestScriptRunsOnlyAVerifiedDownload(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	mirror := mockmirror.NewFromBinary(t, []byte("#!/bin/sh\necho downloaded\n"))
	key := filepath.Join(t.TempDir(), "key.asc")
	gittest.Write(t, key, mirror.GPGKey())
	for name, test := range map[string]struct{ key, want, wantLog string }{
		"a valid signature":          {key: key, want: "downloaded\n"},
		"a signature of another key": {wantLog: "install OpenTofu, Terraform or micromamba"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log strings.Builder
			script := exec.CommandContext(t.Context(), "bash", "-c", withoutTerraform, "test", t.TempDir())
			script.Dir, script.Stderr = "../../../../..", &log
			script.Env = append(os.Environ(), "no_proxy=*", "GITOPSCTR_TEST_TOFU_KEY="+test.key,
				"GITOPSCTR_TEST_TOFU_MIRROR="+strings.TrimSuffix(mirror.APIURL(), "/api.json"))
			got, err := script.Output()
			if wantErr := test.want == ""; wantErr != (err != nil) || string(got) != test.want {
				t.Errorf("want %q, got %q, %v:\n%s", test.want, got, err, &log)
			}
			if !strings.Contains(log.String(), test.wantLog) {
				t.Errorf("want %q in the log, got:\n%s", test.wantLog, &log)
			}
		})
	}
}
