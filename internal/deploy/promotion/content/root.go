package content

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
)

// A root identifies one authored document: that of a direct Unit, or that of a Stack with all of its Units. A patch takes each such
// document as a whole from one commit.
type root struct {
	name  string
	stack bool
}

// rootOf returns the root whose document defines a Unit.
func rootOf(unit string) root {
	if name := resource.StackOf(unit); name != "" {
		return root{name: name, stack: true}
	}
	return root{name: unit}
}

func rootsOf(v *builder.Version) (roots []root) {
	if v == nil {
		return nil
	}
	for i := range v.Documents.Units {
		roots = append(roots, root{name: v.Documents.Units[i].Name()})
	}
	for _, s := range v.Documents.Stacks {
		roots = append(roots, root{name: s.Name, stack: true})
	}
	return roots
}

// settings returns the spec of a root in a version, together with the values of the Environment that it depends on. It returns nil if the
// version has no document for the root.
func (r root) settings(v *builder.Version) *document.Node {
	if r.stack {
		return v.StackSettings(r.name)
	}
	return v.UnitSettings(r.name)
}

// spec returns the spec of a root's own document in a version, or nil.
func (r root) spec(v *builder.Version) *document.Node {
	if s := v.Stack(r.name); r.stack && s != nil {
		return s.Spec
	}
	if d := v.Unit(r.name); !r.stack && d != nil {
		return d.Unit.Spec
	}
	return nil
}

func sameSettings(a, b *document.Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	return document.Equal(a, b)
}

// file returns the path of a root's document in a version that has it.
func (r root) file(v *builder.Version) string {
	if r.stack {
		return v.Stack(r.name).File
	}
	return v.Unit(r.name).File
}

// files returns the paths of a root's document in those of some versions that have it.
func (r root) files(versions ...*builder.Version) (paths []string) {
	for _, v := range versions {
		if r.spec(v) != nil {
			paths = append(paths, r.file(v))
		}
	}
	return paths
}

// former returns the root that the movedFrom of a root names in a version. Its name is "" if there is none.
func (r root) former(v *builder.Version) root {
	if s := v.Stack(r.name); r.stack && s != nil {
		return root{name: s.MovedFrom(), stack: true}
	}
	if d := v.Unit(r.name); !r.stack && d != nil {
		return rootOf(d.Unit.MovedFrom())
	}
	return root{}
}
