package tgconfig

import (
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// mounts maps each directory that a Terragrunt stack would generate to its template, the committed directory that Terragrunt would copy
// there. With mounts, a Reader can read a generated unit although nothing was generated.
type mounts map[string]string

// source maps a path in a generated directory to the path in its template, whether or not that exists. The innermost generated
// directory decides. Other paths are returned unchanged.
func (m mounts) source(name string) string {
	for dir := name; len(m) > 0 && dir != "." && dir != "/"; dir = path.Dir(dir) {
		if template, ok := m[dir]; ok {
			return path.Join(template, name[len(dir):])
		}
	}
	return name
}

// withMounts returns a Reader that shares the caches of r and has an empty set of mounts of its own. Its tree shows each mount that
// is added later.
func (r *Reader) withMounts() *Reader {
	mounted := *r
	mounted.mounts = mounts{}
	mounted.tree = mountedTree{&mounted}
	return &mounted
}

// source returns the committed file from which a generated file would be copied, or name itself if there is none.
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
