package authored_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// tree makes files on a disk, "→ TARGET" being links, and opens them.
func tree(t *testing.T, files map[string]string) *authored.Tree {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if runtime.GOOS == "darwin" && !utf8.ValidString(name) {
			hosttest.Missing(t, "macOS refuses file names that are not UTF-8")
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		var err error
		if target, link := strings.CutPrefix(text, "→ "); link {
			err = os.Symlink(target, file)
		} else {
			err = os.WriteFile(file, []byte(text), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	return follow(t, root)
}

// follow reads root's files by the rule for links.
func follow(t *testing.T, root *os.Root) *authored.Tree {
	t.Helper()
	files, ok := root.FS().(authored.Files)
	if !ok {
		t.Fatalf("%T reads no files", root.FS())
	}
	return authored.Follow(files)
}

func TestListNamesEveryFile(t *testing.T) {
	t.Parallel()
	got, err := authored.List(tree(t, map[string]string{
		"u/web.yaml": "", "u/b.YML": "", "u/c.Json": "", "u/sub/d.yaml": "", "u/sub-e.yaml": "", "u/Web.yaml": "",
		"u/.hidden.yaml": "apiVersion: unit.gitopsctr.io/v1", "u/.yamllint.yml": "rules: {}", "u/._web.yaml": "\x00\x05",
		"u/.#web.yaml": "→ user@host.1", "u/.vscode/settings.json": "{}",
		"u/old.yaml.bak": "", "u/notes": "", "u/README.md": "", "u/.gitkeep": "", "u/x.yaml/inside.yaml": "",
		"u/link.yaml": "→ ../shared/one", "shared/one": "", "u/more": "→ ../shared/dir", "shared/dir/two.yaml": "", "u/plain": "→ notes",
	}), "u")
	if err != nil {
		t.Fatal(err)
	}
	want := authored.Listing{
		Documents: []string{
			"u/.hidden.yaml", "u/Web.yaml", "u/b.YML", "u/c.Json", "u/link.yaml", "u/more/two.yaml", "u/sub/d.yaml",
			"u/sub-e.yaml", "u/web.yaml", "u/x.yaml/inside.yaml",
		},
		Skipped: []string{"u/notes", "u/old.yaml.bak", "u/plain"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestListRefuses(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		files map[string]string
		want  string
	}{
		"absolute":             {map[string]string{"u/a.yaml": "→ /etc/passwd"}, `u/a.yaml: is a symbolic link to "/etc/passwd", which leads out of the repository`},
		"above":                {map[string]string{"u/a": "→ ../../x"}, `u/a: is a symbolic link to "../../x", which leads out of the repository`},
		"out and in again":     {map[string]string{"u/a.yaml": "→ ../../001/u/b.yaml", "u/b.yaml": ""}, `u/a.yaml: is a symbolic link to "../../001/u/b.yaml", which leads out`},
		"through another":      {map[string]string{"u/a.yaml": "→ ../l/x.yaml", "l": "→ /etc"}, `u/a.yaml: l is a symbolic link to "/etc", which leads out of the repository`},
		"nowhere":              {map[string]string{"u/a.yaml": "→ b.yaml"}, `u/a.yaml: is a symbolic link to "b.yaml", which does not exist`},
		"round":                {map[string]string{"u/a.yaml": "→ b.yaml", "u/b.yaml": "→ a.yaml"}, "which forms a loop"},
		"into itself":          {map[string]string{"u/a/b": "→ ../../u"}, "u/a/b: is a symbolic link to its own parent directory"},
		"not UTF-8":            {map[string]string{"u/caf\xe9.yaml": ""}, `"u/caf\xe9.yaml": has a name that is not UTF-8; rename it`},
		"directory, not UTF-8": {map[string]string{"u/caf\xe9/x.yaml": ""}, `"u/caf\xe9": has a name that is not UTF-8; rename it`},
		"nested repository":    {map[string]string{"u/sub/.git/HEAD": "", "u/sub/a.yaml": ""}, "u/sub: is a nested repository"},
		"submodule":            {map[string]string{"u/sub/.git": "gitdir: x", "u/sub/a.yaml": ""}, "u/sub: is a nested repository"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := authored.List(tree(t, tc.files), "u")
			var invalid *document.Error
			if !errors.As(err, &invalid) || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want %q, got %v", tc.want, err)
			}
			if errors.Is(err, fs.ErrNotExist) {
				t.Error("a fault counts as a file that does not exist")
			}
		})
	}
}

// Links to directories of links multiply: thirty levels of two would be a billion directories.
func TestListBoundsLinkedDirectories(t *testing.T) {
	t.Parallel()
	files := map[string]string{"d30/x.yaml": ""}
	for i := range 30 {
		next := "→ ../d" + string(rune('0'+(i+1)/10)) + string(rune('0'+(i+1)%10))
		dir := "d" + string(rune('0'+i/10)) + string(rune('0'+i%10))
		files[dir+"/a"], files[dir+"/b"] = next, next
	}
	if _, err := authored.List(tree(t, files), "d00"); err == nil || !strings.Contains(err.Error(), "links to directories") {
		t.Errorf("want a bound, got %v", err)
	}
}

func TestReadFileRefusesGiants(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file, err := os.Create(filepath.Join(dir, "giant.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(file.Truncate(8<<30), file.Close()); err != nil { // sparse: it takes no space
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	_, err = follow(t, root).ReadFile("giant.yaml")
	if want := "giant.yaml: has 8192 MiB; a document may have 32"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}

func TestFindReadsAnySpelling(t *testing.T) {
	t.Parallel()
	files := tree(t, map[string]string{"e/environment.YAML": "", "e/environment.txt": "", "two/a.yaml": "", "two/a.Yml": ""})
	if got, err := authored.Find(files, "e/environment"); err != nil || got != "e/environment.YAML" {
		t.Errorf("got %q, %v", got, err)
	}
	if got, err := authored.Find(files, "nowhere/environment"); err != nil || got != "" {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := authored.Find(files, "two/a"); err == nil || !strings.Contains(err.Error(), "two/a.Yml, two/a.yaml") {
		t.Errorf("want both files, got %v", err)
	}
}
