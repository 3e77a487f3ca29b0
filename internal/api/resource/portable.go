package resource

import (
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// CheckPortable reports every field of an authored document that the Python implementation does not have.
func CheckPortable(file string, n *document.Node) error {
	c := checker{file: file}
	switch n.Get("kind").Str() {
	case "Project":
		c.portable(projectShape, n)
	case "Environment":
		c.portable(environmentShape, n)
	case "Stack":
		c.portable(authoredStackShape, n)
	case "StackTemplate":
		c.portable(authoredStackTemplateShape, n)
		if templates := n.Path("spec", "unitTemplates"); templates != nil {
			for _, t := range templates.Fields() {
				c.path = []string{"spec", "unitTemplates", t.Key}
				c.portableUnit(t.Value)
			}
		}
	default:
		c.portableUnit(n)
	}
	return c.err()
}

func (c *checker) portableUnit(unit *document.Node) {
	name := unit.Get("kind")
	if kind := unitKindOf(name.Str()); kind != nil && kind.added {
		c.in("kind")
		c.add(name.Line, name.Column, "not portable: the Python implementation does not have this kind", "validate without --portable")
		c.out()
		return
	}
	c.portable(unitDocuments[name.Str()].authored, unit)
}

// portable tolerates nodes that do not fit the shape, because a template may have a parameter anywhere.
func (c *checker) portable(s *shape, n *document.Node) {
	if s == nil || n.IsNull() {
		return
	}
	if s.original != nil {
		if hasParameter(n) || c.fitsOriginal(s, n) {
			c.portable(widened(nil, s), n) // its references may have added fields
		}
		return
	}
	if s.reference != nil && hasReferenceKey(n) {
		s = s.reference
	}
	switch s.kind {
	case bindingsShape, templateShape:
		if n.Kind == document.List {
			c.portable(list(s), n)
		} else if s != stackTemplated { // CheckPortable checks a template's Units against their own kinds
			c.portable(table("", nil, s), n)
		}
	case unionShape:
		c.portable(s.choose(n), n)
	case typedShape:
		c.portable(s.elem, n)
	case listShape:
		for i, item := range n.Items() {
			c.in(strconv.Itoa(i))
			c.portable(s.elem, item)
			c.out()
		}
	case objectShape, tableShape:
		for _, f := range n.Fields() {
			c.in(f.Key)
			switch declared := s.field(f.Key); {
			case declared == nil:
				c.portable(s.elem, f.Value)
			case declared.added:
				c.add(f.Line, f.Column, "not portable: the Python implementation does not support this setting",
					"remove it, or validate without --portable")
			default:
				c.portable(declared.shape, f.Value)
			}
			c.out()
		}
	}
}

// fitsOriginal reports the parts of a value that only a widened shape accepts.
func (c *checker) fitsOriginal(s *shape, n *document.Node) bool {
	before := len(c.errs)
	c.check(s.original, n)
	for _, e := range c.errs[before:] {
		e.Message, e.Fix = "not portable: for the Python implementation, "+e.Message, "change it, or validate without --portable"
	}
	return len(c.errs) == before
}

func hasParameter(n *document.Node) bool {
	return n.Has("fromParameter") || slices.ContainsFunc(n.Items(), hasParameter) ||
		slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return hasParameter(f.Value) })
}
