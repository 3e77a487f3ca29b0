package outfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// lab is a checkout with links of every sort, and what lies outside of it.
func lab(t *testing.T) (checkout, outside string) {
	t.Helper()
	dir := t.TempDir()
	checkout, outside = filepath.Join(dir, "checkout"), filepath.Join(dir, "outside")
	for _, d := range []string{filepath.Join(checkout, ".git", "hooks"), filepath.Join(checkout, "real"), outside} {
		if err := os.MkdirAll(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(outside, "victim"), []byte("safe"), 0o600); err != nil {
		t.Fatal(err)
	}
	for link, target := range map[string]string{
		"absolute": outside, "relative": "../outside", "inside": ".git/hooks", "dangling": "../outside/new", "file": "../outside/victim", "real/deep": "../../outside",
	} {
		if err := os.Symlink(target, filepath.Join(checkout, link)); err != nil {
			t.Fatal(err)
		}
	}
	return checkout, outside
}

func TestLinksBelowACheckoutAreRefused(t *testing.T) {
	t.Parallel()
	actions := map[string]func(string) error{
		"write": func(p string) error { return Write(p, []byte("evil"), 0o600) },
		"create": func(p string) error {
			f, err := Create(p, 0o600)
			return errors.Join(err, f.Close())
		},
		"append": func(p string) error { return Append(p, []byte("evil"), 0o600) },
		"mkdir":  func(p string) error { return MkdirAll(filepath.Join(p, "made"), 0o700) },
		"remove": func(p string) error { return Remove(filepath.Join(p, "victim")) },
	}
	for name, act := range actions {
		for _, path := range []string{"absolute/x", "relative/x", "inside/post-checkout", "dangling", "file", "real/deep/x", "real/deep/a/b"} {
			t.Run(name+" "+path, func(t *testing.T) {
				t.Parallel()
				checkout, outside := lab(t)
				err := act(filepath.Join(checkout, path))
				if _, ok := errors.AsType[*LinkError](err); !ok {
					t.Fatalf("error = %v, want a LinkError", err)
				}
				entries, err := os.ReadDir(outside)
				if err != nil || len(entries) != 1 {
					t.Errorf("outside are %v, %v", entries, err)
				}
				if got, err := os.ReadFile(filepath.Join(outside, "victim")); err != nil || string(got) != "safe" {
					t.Errorf("the victim is %q, %v", got, err)
				}
				if hooks, err := os.ReadDir(filepath.Join(checkout, ".git", "hooks")); err != nil || len(hooks) != 0 {
					t.Errorf("hooks are %v, %v", hooks, err)
				}
			})
		}
	}
}

// A tree that is given counts as a checkout, also below which the checkout lies.
func TestLinksBelowAGivenTree(t *testing.T) {
	t.Parallel()
	checkout, outside := lab(t)
	workspace := filepath.Dir(checkout)
	if err := os.Symlink(outside, filepath.Join(workspace, "plans")); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(workspace, "plans", "x")
	var link *LinkError
	if err := Write(path, nil, 0o600, workspace); !errors.As(err, &link) {
		t.Errorf("error = %v, want a LinkError", err)
	} else if diff := cmp.Diff("refuse to write "+path+": "+filepath.Dir(path)+" is a symbolic link; remove it from the checkout, or name a path outside of the repository", err.Error()); diff != "" {
		t.Errorf("error (-want +got):\n%s", diff)
	}
	if err := Write(path, nil, 0o600); err != nil { // nobody's tree
		t.Error(err)
	}
}

func TestWrite(t *testing.T) {
	t.Parallel()
	checkout, outside := lab(t)
	for _, base := range []string{checkout, outside} {
		path := filepath.Join(base, "a", "b", "plan.txt")
		for _, text := range []string{"one", "two"} {
			if err := Write(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := os.ReadFile(path)
			if err != nil || string(got) != text {
				t.Errorf("the file is %q, %v, want %q", got, err, text)
			}
		}
		if err := Append(path, []byte("+"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != "two+" {
			t.Errorf("the file is %q, %v", got, err)
		}
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("mode %v, %v", info.Mode(), err)
		}
		if entries, err := os.ReadDir(filepath.Dir(path)); err != nil || len(entries) != 1 {
			t.Errorf("left behind: %v, %v", entries, err)
		}
		if err := errors.Join(Remove(path), Remove(path)); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the file is still there: %v", err)
		}
	}
}
