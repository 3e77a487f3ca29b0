package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// use checks out a tree, calls work in it and releases it.
func use(t testing.TB, c *Checkouts, x *Index, work func(dir string) error) {
	t.Helper()
	files, err := c.Acquire(t.Context(), Request{Index: x})
	if err == nil {
		defer files.Release()
		err = work(files.Dir())
	}
	if err != nil {
		t.Error(err)
	}
}

func acquire(t *testing.T, c *Checkouts, r Request) *Checkout {
	t.Helper()
	files, err := c.Acquire(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func holds(t *testing.T, want map[string]string) func(string) error {
	return func(dir string) error {
		if diff := cmp.Diff(want, onDisk(t, dir)); diff != "" {
			return fmt.Errorf("checkout (-want +got):\n%s", diff)
		}
		return nil
	}
}

func TestNextUnitSeesNoWrites(t *testing.T) {
	t.Parallel()
	write := func(name string) error { return os.WriteFile(name, []byte("?"), 0o600) }
	for name, change := range map[string]func(dir string) error{
		"new file":          func(d string) error { return write(d + "/modules/x/new.tf") },
		"file in submodule": func(d string) error { return write(d + "/vendor/new") },
		"file for a link":   func(d string) error { return write(d + "/bad/abs") },
		"removed directory": func(d string) error { return os.RemoveAll(d + "/modules") },
		"removed checkout":  os.RemoveAll,
		"mode":              func(d string) error { return os.Chmod(d+"/u/run.sh", 0o600) },
		"write through a hard link": func(d string) error {
			return errors.Join(os.Link(d+"/u/main.tf", d+".link"), write(d+".link"), os.Remove(d+".link"))
		},
		"more changes than the event queue holds": func(d string) (err error) {
			for range 5000 {
				err = errors.Join(err, os.Chmod(d+"/top", 0o600), os.Chmod(d+"/u/run.sh", 0o600))
			}
			return errors.Join(err, write(d+"/modules/x/x.tf"))
		},
		"same size and time": func(d string) error {
			return errors.Join(write(d+"/u/main.tf"), os.Chtimes(d+"/u/main.tf", time.Time{}, time.Unix(FileTime, 0)))
		},
		"swapped directories": func(d string) error {
			return errors.Join(os.Rename(d+"/bad", d+"/t"), os.Rename(d+"/modules/x", d+"/bad"), os.Rename(d+"/t", d+"/modules/x"))
		},
		"link for a directory": func(d string) error { return errors.Join(os.RemoveAll(d+"/bad"), os.Symlink("modules/x", d+"/bad")) },
		"directory for a file": func(d string) error { return errors.Join(os.Remove(d+"/top"), os.MkdirAll(d+"/top/a", 0o700)) },
		"retargeted link":      func(d string) error { return errors.Join(os.Remove(d+"/lib"), os.Symlink("u", d+"/lib")) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, x := NewCheckouts(t.TempDir()), index(t, repository())
			for range watchAfter + 1 { // first by scanning, then by watching
				use(t, c, x, change)
				use(t, c, x, holds(t, wholeTree))
			}
		})
	}
}

func TestCheckoutIsReusedAcrossRevisions(t *testing.T) {
	t.Parallel()
	c, older := NewCheckouts(t.TempDir()), index(t, repository())
	newer := index(t, map[string]memoryFile{"u/main.tf": file("n"), "modules": file("f"), "top": file("")})
	for range watchAfter {
		use(t, c, older, holds(t, wholeTree))
	}
	acquire(t, c, Request{Index: older, ExternalLinks: true}).Release()
	use(t, c, older, holds(t, wholeTree))
	use(t, c, newer, holds(t, map[string]string{"u": "directory", "u/main.tf": "false n", "modules": "false f", "top": "false "}))
	use(t, c, older, holds(t, wholeTree))
	if dirs, err := os.ReadDir(c.dir); err != nil || len(dirs) != 1 {
		t.Errorf("want one directory, got %v, %v", dirs, err)
	}
}

func TestConcurrentUnitsShareTheIndexOnly(t *testing.T) {
	t.Parallel()
	var opened atomic.Int64
	c := NewCheckouts(t.TempDir())
	revisions := NewRevisions(func(context.Context, string) (*Index, error) {
		opened.Add(1)
		return NewIndex(newTree(repository()))
	})
	var wg sync.WaitGroup
	for range 6 {
		wg.Go(func() {
			x, err := revisions.Index(t.Context(), "r")
			if err != nil {
				t.Error(err)
				return
			}
			use(t, c, x, func(dir string) error {
				return errors.Join(holds(t, wholeTree)(dir), os.WriteFile(filepath.Join(dir, "u/main.tf"), []byte("changed"), 0o600))
			})
		})
	}
	wg.Wait()
	if got := opened.Load(); got != 1 {
		t.Errorf("want the revision read once, got %d", got)
	}
}

func TestFailedCheckoutLeavesNothing(t *testing.T) {
	t.Parallel()
	c, x := NewCheckouts(t.TempDir()), index(t, repository())
	for path, want := range map[string]error{"bad": ErrLeavesTree, "bad/up": ErrLeavesTree, "w": ErrMissing, "../w": ErrUnsafePath} {
		if err := x.CheckSource(path); !errors.Is(err, want) {
			t.Errorf("%s: want %v, got %v", path, want, err)
		}
	}
	none := NewRevisions(func(context.Context, string) (*Index, error) { return nil, fs.ErrNotExist })
	if _, err := none.Index(t.Context(), "unknown"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("want %v, got %v", fs.ErrNotExist, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := c.Acquire(ctx, Request{Index: x}); !errors.Is(err, context.Canceled) {
		t.Errorf("want %v, got %v", context.Canceled, err)
	}
	if left, err := os.ReadDir(c.dir); err != nil || len(left) != 0 {
		t.Errorf("want nothing left, got %v, %v", left, err)
	}
	use(t, c, x, holds(t, wholeTree))
}

// BenchmarkCheckout compares a worker's first checkout of 5,000 files with its later ones.
func BenchmarkCheckout(b *testing.B) {
	entries := map[string]memoryFile{}
	for i := range 5000 {
		entries[fmt.Sprintf("u/m%d/%d.tf", i/10, i%10)] = file(fmt.Sprintf("resource %d {}\n", i))
	}
	x := index(b, entries)
	work := func(dir string) error { return os.WriteFile(filepath.Join(dir, "u/m1/new"), nil, 0o600) }
	b.Run("first", func(b *testing.B) {
		for b.Loop() {
			use(b, NewCheckouts(b.TempDir()), x, work)
		}
	})
	b.Run("reused", func(b *testing.B) {
		c := NewCheckouts(b.TempDir())
		for range watchAfter {
			use(b, c, x, work)
		}
		for b.Loop() {
			use(b, c, x, work)
		}
	})
}

func TestMovedCheckoutIsResetWithoutAScan(t *testing.T) {
	t.Parallel()
	c, x, elsewhere := NewCheckouts(t.TempDir()), index(t, repository()), filepath.Join(t.TempDir(), "shop")
	for range watchAfter + 2 {
		files := acquire(t, c, Request{Index: x, Fresh: []string{"u"}})
		err := errors.Join(files.MoveTo(elsewhere), holds(t, wholeTree)(elsewhere), os.WriteFile(filepath.Join(elsewhere, "top"), nil, 0o600))
		if files.Release(); err != nil || files.files.touched["."] {
			t.Fatalf("want no scan, got %v and %v", files.files.touched, err)
		}
	}
	use(t, c, x, func(dir string) error {
		if info, err := os.Stat(filepath.Join(dir, "u/main.tf")); err != nil || info.ModTime().Unix() != FileTime {
			return errors.Join(errors.New("the next user got a fresh date"), err)
		}
		return holds(t, wholeTree)(dir)
	})
}
