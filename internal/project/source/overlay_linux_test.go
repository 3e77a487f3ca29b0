package source

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// mountOverlay returns an empty directory on overlayfs, as /tmp is in a container.
func mountOverlay(t *testing.T) string {
	t.Helper()
	hosttest.Root(t, "to mount overlayfs")
	dir := t.TempDir()
	mount := func(kind, target, options string) {
		if err := unix.Mount(kind, target, kind, 0, options); err != nil {
			hosttest.Missing(t, "cannot mount %s: %v", kind, err)
		}
		t.Cleanup(func() {
			if err := unix.Unmount(target, unix.MNT_DETACH); err != nil {
				t.Error(err)
			}
		})
	}
	mount("tmpfs", dir, "") // the upper layer cannot be on overlayfs itself
	for _, name := range []string{"lower", "upper", "work", "merged"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	merged := filepath.Join(dir, "merged")
	mount("overlay", merged, fmt.Sprintf("lowerdir=%[1]s/lower,upperdir=%[1]s/upper,workdir=%[1]s/work", dir))
	return merged
}

// copyOut copies a file of a checkout to the directory above it. Like cp, io.Copy leaves that to the kernel.
func copyOut(t *testing.T, files *Checkout, name string) {
	t.Helper()
	from, openErr := os.Open(filepath.Join(files.Dir(), name))
	to, createErr := os.Create(files.Dir() + ".copy")
	_, err := io.Copy(to, from)
	if err := errors.Join(openErr, createErr, err, from.Close(), to.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestCopyOnOverlayIsARead(t *testing.T) {
	t.Parallel()
	c, x := NewCheckouts(mountOverlay(t)), index(t, repository())
	for call := range watchAfter + 1 {
		files := acquire(t, c, Request{Index: x})
		wantReads := func(when string, want ...string) {
			got, _ := files.Reads()
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("call %d, %s (-want +got):\n%s", call, when, diff)
			}
		}
		wantReads("at first")
		copyOut(t, files, "bad/x.tf")
		wantReads("after a copy", "bad/x.tf")
		files.MarkUnread([]string{"bad/x.tf"})
		wantReads("in the next period")
		copyOut(t, files, "u/module/x.tf")
		wantReads("after a copy through a link", "modules/x/x.tf")
		files.Release()
	}
}

func TestCopiesThatTheWatcherMisses(t *testing.T) {
	t.Parallel()
	c, x := NewCheckouts(mountOverlay(t)), index(t, repository())
	files := acquire(t, c, Request{Index: x})
	limit, err := os.ReadFile("/proc/sys/fs/inotify/max_queued_events")
	var events int
	if _, scanErr := fmt.Sscan(string(limit), &events); err != nil || scanErr != nil {
		t.Fatal(err, scanErr)
	}
	wantMissed := func(when string, want bool) {
		if got := files.MayMissCopies(); got != want {
			t.Errorf("%s: want MayMissCopies %t, got %t", when, want, got)
		}
	}
	wantMissed("at first", false)
	for range events / 2 { // each read has three events
		if _, err := os.ReadFile(filepath.Join(files.Dir(), "bad/x.tf")); err != nil {
			t.Fatal(err)
		}
	}
	wantMissed("after an overflow", true)
	files.Release()

	files = acquire(t, c, Request{Index: x})
	wantMissed("in the next call", false)
	files.files.watcher.stop() // as at the limit of watches
	wantMissed("without a watcher", true)
	files.Release()
}
