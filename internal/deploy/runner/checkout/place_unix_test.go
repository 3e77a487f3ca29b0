//go:build unix

package checkout

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestUnusablePlaceIsLeftAlone(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name  string
		spoil func(dir string) error
		want  string
	}{
		{"a directory that other users can read", func(dir string) error { return os.Chmod(dir, 0o755) }, "is not a directory of this user alone"},
		{"a link to a directory", func(dir string) error {
			return errors.Join(os.Rename(dir, dir+"-moved"), os.Symlink(dir+"-moved", dir))
		}, "is not a directory of this user alone"},
		{"a lock file that is a link", func(dir string) error { return os.Symlink("kept", filepath.Join(dir, lockName)) }, "cannot be locked"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var warning report.Problem
			p := newRun(t, t.TempDir(), func(e report.Event) { warning, _ = e.(report.Problem) })
			usual := enter(t, p)
			if err := errors.Join(usual.leave(), os.Mkdir(usual.dir, 0o700)); err != nil {
				t.Fatal(err)
			}
			kept := filepath.Join(usual.dir, "kept")
			gittest.Write(t, kept, "text")
			if err := tt.spoil(usual.dir); err != nil {
				t.Fatal(err)
			}

			if got := enter(t, p); filepath.Dir(got.dir) != p.temp || !strings.Contains(warning.Message, usual.dir+" "+tt.want) {
				t.Errorf("want the warning %q and a place in %s, got %q and %s", tt.want, p.temp, warning.Message, got.dir)
			}
			if text, err := os.ReadFile(kept); string(text) != "text" {
				t.Errorf("want its file unchanged, got %q and %v", text, err)
			}

			if err := os.RemoveAll(usual.dir); err != nil {
				t.Fatal(err)
			}
			again := enter(t, p)
			if err := again.leave(); again.dir != usual.dir || err != nil {
				t.Errorf("after its removal: want %s, got %s and %v", usual.dir, again.dir, err)
			}
		})
	}
}
