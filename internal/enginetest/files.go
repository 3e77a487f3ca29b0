package enginetest

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Write writes a FILE of the worktree, which the next commit includes.
func (w *World) Write(file, text string) {
	path := w.path(file)
	w.files[path] = text
	file = filepath.Join(w.Dir, path)
	if target, isLink := strings.CutPrefix(text, gittest.LinkTo); isLink {
		w.Check(os.MkdirAll(filepath.Dir(file), 0o755))
		w.Check(os.Symlink(target, file))
		return
	}
	gittest.Write(w.T, file, text)
}

// Read returns a FILE of the worktree.
func (w *World) Read(file string) string {
	text, err := os.ReadFile(filepath.Join(w.Dir, w.path(file)))
	w.Check(err)
	return string(text)
}

func (w *World) printFile(file string) { w.Stdout, w.Stderr = w.Read(file), "" }

// path returns the path of the document that has a short name, and any other name as it is.
func (w *World) path(name string) string {
	switch name {
	case "project":
		return projectPath
	case "template":
		return templatePath
	}
	for _, path := range []string{environmentPath(name), documentPath("units", name), documentPath("stacks", name)} {
		if _, exists := w.files[path]; exists {
			return path
		}
	}
	return name
}

// setFiles replaces the tracked files.
func (w *World) setFiles(files map[string]string) {
	for path := range w.files {
		if _, kept := files[path]; !kept {
			w.remove(path)
		}
	}
	for path, text := range files {
		if old, exists := w.files[path]; !exists || old != text {
			w.Write(path, text)
		}
	}
}

func (w *World) write(args string) {
	file, text := firstWord(args)
	w.Write(file, withLineBreaks(text))
}

func withLineBreaks(text string) string { return strings.ReplaceAll(text, `\n`, "\n") + "\n" }

func (w *World) copy(args string) {
	from, to := firstWord(args)
	w.Write(to, w.Read(from))
}

func (w *World) replace(args string) {
	file, args := firstWord(args)
	w.Write(file, w.replaced(w.Read(file), args))
}

// replaced replaces the first word of args in text with the rest of args.
func (w *World) replaced(text, args string) string {
	old, replacement := firstWord(args)
	if !strings.Contains(text, old) {
		w.fatalf("%q does not occur in:\n%s", old, text)
	}
	return strings.ReplaceAll(text, old, replacement)
}

func (w *World) remove(args string) {
	for file := range strings.FieldsSeq(args) {
		target, before := w.path(file), len(w.files)
		for path := range w.files {
			if path == target || strings.HasPrefix(path, target+"/") {
				w.removeFile(path)
			}
		}
		if len(w.files) == before {
			w.fatalf("%s does not exist", file)
		}
	}
}

// removeFile removes a file and, as Git does, the directories that it leaves empty.
func (w *World) removeFile(path string) {
	delete(w.files, path)
	for os.Remove(filepath.Join(w.Dir, path)) == nil {
		path = filepath.Dir(path)
	}
}

func (w *World) set(args string) {
	file, args := firstWord(args)
	field, value := firstWord(args)
	w.edit(file, field, w.decode("value.yaml", "value: "+value).Get("value"))
}

func (w *World) unset(args string) {
	file, field := firstWord(args)
	w.edit(file, field, nil)
}

// edit sets a field of a YAML or JSON file. A nil value removes it.
func (w *World) edit(file, field string, value *document.Node) {
	path := w.path(file)
	root, keys := w.decode(path, w.Read(path)), strings.Split(field, ".")
	if value == nil && root.Path(keys...) == nil {
		w.fatalf("%s has no field %s", path, field)
	}
	text, err := document.Encode(document.FormatOf(path), withField(root, keys, value))
	w.Check(err)
	w.Write(path, string(text))
}

func withField(n *document.Node, keys []string, value *document.Node) *document.Node {
	if n.IsNull() {
		n = document.NewMap()
	}
	if len(keys) > 1 {
		value = withField(n.Get(keys[0]), keys[1:], value)
	}
	if value == nil {
		return n.Without(keys[0])
	}
	return n.With(keys[0], value)
}

func (w *World) decode(file, text string) *document.Node {
	n, err := document.Decode(file, []byte(text))
	w.Check(err)
	return n
}
