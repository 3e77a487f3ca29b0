package source

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// repository has files of every mode, and links that lead out.
func repository() map[string]memoryFile {
	return map[string]memoryFile{
		"u/main.tf": file("m"), "u/run.sh": executable("#!"), "u/module": link("../modules/x"), "u/gone": link("nowhere"),
		"modules/x/x.tf": file("x"), "vendor": {mode: ModeSubmodule}, "lib": link("modules"),
		"bad/abs": link("/etc/passwd"), "bad/up": link("../../etc"), "bad/x.tf": file("b"), "top": file(""),
	}
}

// onDisk lists a directory: "mode content" by path.
func onDisk(t *testing.T, dir string) map[string]string {
	t.Helper()
	got := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == dir {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		switch {
		case e.IsDir():
			got[name] = "directory"
		case e.Type()&fs.ModeSymlink != 0:
			text, err := os.Readlink(path)
			got[name] = "link " + text
			return err
		default:
			data, err := os.ReadFile(path)
			got[name] = fmt.Sprintf("%t %s", info.Mode()&0o100 != 0, data)
			return err
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return got
}

var wholeTree = map[string]string{
	"u": "directory", "u/main.tf": "false m", "u/run.sh": "true #!", "u/module": "link ../modules/x", "u/gone": "link nowhere",
	"modules": "directory", "modules/x": "directory", "modules/x/x.tf": "false x", "vendor": "directory",
	"lib": "link modules", "bad": "directory", "bad/x.tf": "false b", "top": "false ",
}

func TestCheckoutWritesTheTreeWithoutLeavingLinks(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := (&workDir{dir: dir}).reset(t.Context(), index(t, repository())); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wholeTree, onDisk(t, dir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestBuildContextIsWhatGitChecksOut: links lead where they led, and what cannot be as git has it is named.
func TestBuildContextIsWhatGitChecksOut(t *testing.T) {
	t.Parallel()
	files := repository()
	files["u/.gitattributes"] = file("# none\n*.bat text eol=crlf\n*.bin filter=lfs -text\n*.go text\n")
	x, dir := index(t, files), t.TempDir()
	if err := (&workDir{dir: dir, externalLinks: true}).reset(t.Context(), x); err != nil {
		t.Fatal(err)
	}
	want := maps.Clone(wholeTree)
	want["bad/abs"], want["bad/up"], want["u/.gitattributes"] = "link /etc/passwd", "link ../../etc", "false "+files["u/.gitattributes"].data
	if diff := cmp.Diff(want, onDisk(t, dir)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{
		"*.bat is as it was committed, without the conversion of u/.gitattributes (text eol=crlf)",
		"*.bin is as it was committed, without the conversion of u/.gitattributes (filter=lfs -text)",
		"the files of the submodule vendor are missing",
	}, (&Checkout{index: x, dir: dir}).DifferencesFromGit()); diff != "" {
		t.Errorf("unlike git (-want +got):\n%s", diff)
	}
}

// TestCheckoutLooksTheSameEverywhere holds for what an engine puts into an image: times, modes and links.
func TestCheckoutLooksTheSameEverywhere(t *testing.T) {
	for _, umask := range []int{0o022, 0o077, 0} {
		x, err := NewIndex(newTree(repository()))
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		before := syscall.Umask(umask) // of the process: no other test may run beside this one
		err = (&workDir{dir: dir}).reset(t.Context(), x)
		syscall.Umask(before)
		if err != nil {
			t.Fatal(err)
		}
		err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			info, err := e.Info()
			if err != nil {
				return err
			}
			if got := info.ModTime().Unix(); got != FileTime {
				t.Errorf("umask %o: want time %d of %s, got %d", umask, FileTime, path, got)
			}
			want := fs.FileMode(0o644)
			switch {
			case path == dir || e.Type()&fs.ModeSymlink != 0:
				return nil
			case e.IsDir() || e.Name() == "run.sh":
				want = 0o755
			}
			if got := info.Mode().Perm(); got != want {
				t.Errorf("umask %o: want mode %o of %s, got %o", umask, want, path, got)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestCheckoutNeverWritesThroughWhatIsThere(t *testing.T) {
	t.Parallel()
	outside, dir := t.TempDir(), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(dir, "u")); err != nil {
		t.Fatal(err)
	}
	err := (&workDir{dir: dir}).reset(t.Context(), index(t, map[string]memoryFile{"u/main.tf": file("m")}))
	if got := onDisk(t, dir)["u/main.tf"]; err != nil || got != "false m" {
		t.Errorf("want the link replaced, got %q, %v", got, err)
	}
	if diff := cmp.Diff(map[string]string{}, onDisk(t, outside)); diff != "" {
		t.Errorf("written outside (-want +got):\n%s", diff)
	}
}

func TestDiskIsTheTreeThatWasCheckedOut(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := (&workDir{dir: dir}).reset(t.Context(), index(t, vectorTree())); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(dir, ".git"), 0o755); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	disk, err := NewDisk(root)
	if err != nil {
		t.Fatal(err)
	}
	hashes := func(tree Tree) []resource.InputFile {
		x, err := NewIndex(tree)
		if err != nil {
			t.Fatal(err)
		}
		inputs, err := x.Select(&resource.Source{Path: "s", Inputs: []string{"**"}})
		if err != nil {
			t.Fatal(err)
		}
		files, err := new(Hasher).Hash(t.Context(), x, inputs)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	if diff := cmp.Diff(hashes(newTree(vectorTree())), hashes(disk)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	var below []string
	for _, f := range disk.Files() {
		if strings.HasPrefix(f.Path+"/", "s/sub/deep/") {
			below = append(below, f.Path)
		}
	}
	if diff := cmp.Diff([]string{"s/sub/deep", "s/sub/deep/c.tf"}, below); diff != "" {
		t.Errorf("below (-want +got):\n%s", diff)
	}
}

func BenchmarkSelectAndHash(b *testing.B) {
	entries := map[string]memoryFile{}
	for i := range 2000 {
		entries[fmt.Sprintf("units/u%d/%d.tf", i/2, i%2)] = file(fmt.Sprintf("resource %d {}\n", i%50))
	}
	tree := newTree(entries)
	for b.Loop() {
		x, err := NewIndex(tree)
		if err != nil {
			b.Fatal(err)
		}
		var hasher Hasher
		for u := range 1000 {
			inputs, err := x.Select(&resource.Source{Path: fmt.Sprintf("units/u%d", u), Inputs: []string{"**/*.tf"}})
			if err != nil {
				b.Fatal(err)
			}
			if _, err := hasher.Hash(b.Context(), x, inputs); err != nil {
				b.Fatal(err)
			}
		}
	}
}
