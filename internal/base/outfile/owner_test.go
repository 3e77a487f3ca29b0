package outfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

const runnerID = 1001

func runnerDir(t *testing.T) string {
	t.Helper()
	hosttest.Root(t, "to change owners")
	dir := t.TempDir()
	if err := os.Chown(dir, runnerID, runnerID); err != nil {
		t.Fatal(err)
	}
	return dir
}

func wantOwner(t *testing.T, want int, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		info, err := os.Lstat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if uid, gid := platform.Owner(info); uid != want || gid != want {
			t.Errorf("%s: want owner %d, got %d:%d", name, want, uid, gid)
		}
	}
}

func closeFile(file *os.File, err error) error {
	if err != nil {
		return err
	}
	return file.Close()
}

func TestNewFilesInheritTheOwner(t *testing.T) {
	t.Parallel()
	workspace, home := runnerDir(t), runnerDir(t)
	for _, dir := range []string{workspace, home} {
		if err := errors.Join(
			Write(dir+"/a/b/replaced", nil, 0o600, workspace), Write(dir+"/a/b/replaced", nil, 0o600, workspace),
			MkdirAll(dir+"/c/d", 0o700, workspace), closeFile(CreateNew(dir+"/c/d/new", 0o600, workspace)),
			os.Mkdir(dir+"/private", 0o700), MkdirAll(dir+"/private", 0o700, workspace), Write(dir+"/private/file", nil, 0o600, workspace),
		); err != nil {
			t.Fatal(err)
		}
		wantOwner(t, runnerID, dir, "a", "a/b", "a/b/replaced", "c", "c/d", "c/d/new")
		wantOwner(t, 0, dir, "private", "private/file")
	}
}

func TestRestoreOwner(t *testing.T) {
	t.Parallel()
	dir, outside, start := runnerDir(t), t.TempDir(), time.Now()
	if err := errors.Join(os.MkdirAll(dir+"/cache/a", 0o700), os.Symlink(outside, dir+"/link")); err != nil {
		t.Fatal(err)
	}
	RestoreOwner(dir, start.Add(time.Hour))
	wantOwner(t, 0, dir, "cache")
	RestoreOwner(dir, start)
	wantOwner(t, runnerID, dir, "cache", "cache/a", "link")
	wantOwner(t, 0, outside, ".")
}
