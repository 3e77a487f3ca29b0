package authored

import (
	"bytes"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Hidden reports whether a file below dir has a name, or is in a folder, that starts with a dot.
func Hidden(dir, file string) bool {
	return strings.Contains("/"+strings.TrimPrefix(file, dir+"/"), "/.")
}

// isToolFile reports whether a hidden file belongs to an editor or another tool: ._a.yaml, .#a.yaml, .yamllint.yml,
// .vscode/settings.json. It reads a YAML or JSON file to decide, because that may be a real Unit. A skipped Unit would count as
// removed, and could be deleted.
func (l *lister) isToolFile(file string, entry fs.DirEntry) bool {
	switch {
	case entry.IsDir() || !Hidden(l.root, file):
		return false
	case entry.Type()&fs.ModeSymlink != 0:
		return strings.HasPrefix(path.Base(file), ".#") // an Emacs lock is a dangling link
	case !IsDocument(file):
		return entry.Type().IsRegular()
	}
	data, err := l.tree.ReadFile(file)
	return err == nil && !ResemblesDocument(data)
}

// ResemblesDocument reports whether text mentions a gitopsctr apiVersion. The text need not be valid.
func ResemblesDocument(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion")) && bytes.Contains(text, []byte(path.Dir(resource.CoreAPI)))
}
