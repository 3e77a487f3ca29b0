package terragrunt

import (
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// mounts maps generated directories to their templates.
type mounts map[string]string

// source returns the path that the innermost mount gives a name, whether or not it exists.
func (m mounts) source(name string) string {
	for dir := name; len(m) > 0 && dir != "." && dir != "/"; dir = path.Dir(dir) {
		if template, ok := m[dir]; ok {
			return path.Join(template, name[len(dir):])
		}
	}
	return name
}

// withMounts returns a Reader that shares the caches of r, and whose tree shows the mounts that are added to it.
func (r *Reader) withMounts() *Reader {
	mounted := *r
	mounted.mounts = mounts{}
	mounted.tree = mountedTree{&mounted}
	return &mounted
}

// source returns the file of the underlying tree that has the contents of a name.
func (r *Reader) source(name string) string {
	if template := r.mounts.source(name); template != name && r.inBase(template) {
		return template
	}
	return name
}

// A mountedTree is the repository as if Terragrunt had copied the templates.
type mountedTree struct{ r *Reader }

var _ config.Tree = mountedTree{}

func (t mountedTree) Open(name string) (fs.File, error) { return t.r.base.Open(t.r.source(name)) }
func (t mountedTree) Stat(name string) (fs.FileInfo, error) {
	return fs.Stat(t.r.base, t.r.source(name))
}
func (t mountedTree) ReadFile(name string) ([]byte, error) {
	return t.r.base.ReadFile(t.r.source(name))
}
func (t mountedTree) ID(name string) string { return t.r.base.ID(t.r.source(name)) }

func (t mountedTree) ReadDir(name string) ([]fs.DirEntry, error) {
	return t.r.base.ReadDir(t.r.source(name))
}
