//go:build unix

package app

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestContainerEntrypoint(t *testing.T) {
	t.Parallel()
	bin := t.TempDir()
	gittest.Program(t, filepath.Join(bin, "gitopsctr"), "#!/bin/sh\necho gitopsctr \"$@\" $"+driver.ContainerVariable+"\n")
	gittest.Program(t, filepath.Join(bin, "wrapper"), "#!/bin/sh\necho wrapper\nexec bash ../../../entrypoint.sh\n")
	for _, test := range []struct {
		entrypoint string
		args       []string
		want       string
	}{
		{"", nil, "gitopsctr action true\n"},
		{"", []string{"status"}, "gitopsctr status\n"},
		{"echo", []string{"a  b"}, "a  b\n"},
		{"wrapper", nil, "wrapper\ngitopsctr action true\n"},
	} {
		cmd := exec.CommandContext(t.Context(), "bash", append([]string{"../../../entrypoint.sh"}, test.args...)...)
		cmd.Env = []string{"HOME=" + bin, "PATH=" + bin + ":/usr/bin:/bin", "INPUT_ENTRYPOINT=" + test.entrypoint}
		if got, err := cmd.CombinedOutput(); err != nil || string(got) != test.want {
			t.Errorf("entrypoint %q: want %q, got %q, %v", test.entrypoint, test.want, got, err)
		}
	}
}
