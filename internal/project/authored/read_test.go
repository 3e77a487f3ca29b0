package authored

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// repository writes files and returns a Selection of that repository, and what it tells of skipped files.
func repository(t *testing.T, files map[string]string) (Selection, *[]string) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		file := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	tree, ok := root.FS().(Files)
	if !ok {
		t.Fatal("a root has no links")
	}
	skipped := &[]string{}
	return Selection{Root: dir, Directory: dir, Tree: Follow(tree), Collections: Collections("env", "dev"),
		Skipped: func(_ string, files []string) { *skipped = append(*skipped, files...) }}, skipped
}

func named(file string, n *document.Node, _ []byte) (string, error) {
	if n.Has("bad") {
		return "", errors.New(file + " is bad")
	}
	return file + "=" + n.Get("name").Str(), nil
}

func TestReadTheEnvironmentsOwnDocuments(t *testing.T) {
	t.Parallel()
	s, skipped := repository(t, map[string]string{
		"env/dev/units/b.yaml": "name: b\n", "env/dev/units/a/c.json": `{"name": "c"}`, "env/dev/units/notes.txt": "", "env/dev/stacks/s.yml": "name: s\n", "env/qa/units/q.yaml": "name: q\n"})
	s.Own = true
	got, ownOnly, err := Read(s, nil, named)
	if err != nil || !ownOnly {
		t.Fatalf("want the collections alone, got %t, %v", ownOnly, err)
	}
	if diff := cmp.Diff([]string{"env/dev/units/a/c.json=c", "env/dev/units/b.yaml=b", "env/dev/stacks/s.yml=s"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"env/dev/units/notes.txt"}, *skipped); diff != "" {
		t.Errorf("skipped (-want +got):\n%s", diff)
	}
}

func TestReadStandardInputFirst(t *testing.T) {
	t.Parallel()
	s, _ := repository(t, map[string]string{"one.yaml": "name: one\n"})
	s.Files = []string{"one.yaml", "-"}
	got, ownOnly, err := Read(s, strings.NewReader("name: x\n---\nname: y\n"), named)
	if err != nil || ownOnly {
		t.Fatalf("want documents that were named, got %t, %v", ownOnly, err)
	}
	if diff := cmp.Diff([]string{"-=x", "-=y", "one.yaml=one"}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestReadReportsAllErrorsInOrder(t *testing.T) {
	t.Parallel()
	s, _ := repository(t, map[string]string{"d/1.yaml": "name: [\n", "d/2.yaml": "bad: 1\n", "d/3.yaml": "name: ok\n", "d/4.yaml": "bad: 1\n"})
	s.Files = []string{"d"}
	_, _, err := Read(s, nil, named)
	if err == nil {
		t.Fatal("want faults")
	}
	lines := strings.Split(err.Error(), "\n")
	if len(lines) != 3 || !strings.HasPrefix(lines[0], "d/1.yaml:") || lines[1] != "d/2.yaml is bad" || lines[2] != "d/4.yaml is bad" {
		t.Errorf("want the faults of three files, got %q", lines)
	}
}

func TestReadRefuses(t *testing.T) {
	t.Parallel()
	outside := filepath.Join(t.TempDir(), "x.yaml")
	for _, tc := range []struct {
		name, file, want string
		committed        bool
	}{
		{"a file that is not there", "none.yaml", "none.yaml: file does not exist", false},
		{"a file that the commit has not", "none.yaml", "none.yaml: file does not exist in the source revision", true},
		{"a file outside of the commit", outside, "so it is not in the source revision", true},
		{"standard input beside a commit", "-", "standard input cannot be read together with --source-revision", true},
		{"a file that is no document", "notes.txt", "is not a document", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			s, _ := repository(t, map[string]string{"notes.txt": ""})
			s.Files, s.Committed = []string{tc.file}, tc.committed
			_, _, err := Read(s, nil, named)
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want %q, got %v", tc.want, err)
			}
		})
	}
}
