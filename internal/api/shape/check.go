package shape

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Checker walks a document along its shape and collects every error, in document order.
type Checker struct {
	File string
	// Path holds the tokens of the JSON Pointer of the value under check, unescaped.
	Path []string

	enclosing []enclosingObject // outermost first
	errs      document.Errors
}

// Check returns all violations as document.Errors, or nil. base is the node's JSON Pointer, such as "/spec".
func Check(file, base string, s *Shape, n *document.Node) error {
	c := Checker{File: file}
	if base != "" {
		c.Path = append(c.Path, strings.TrimPrefix(base, "/"))
	}
	c.Check(s, n)
	if len(c.errs) > 0 {
		c.errs = append(document.NoBreakSpaces(file, n), c.errs...) // the likely cause comes first
	}
	return c.Err()
}

// Err returns the collected errors as document.Errors, or nil.
func (c *Checker) Err() error {
	if len(c.errs) == 0 {
		return nil
	}
	return c.errs
}

// Check checks the value at the current path.
func (c *Checker) Check(s *Shape, n *document.Node) {
	if n.IsNull() {
		if !s.Nullable && s.Kind != ValueKind && s.Kind != TemplateKind {
			c.AddError(n, "must be "+s.expects()+", not null", "")
		}
		return
	}
	switch s.Kind {
	case ObjectKind:
		c.object(s, n)
	case TableKind:
		c.table(s, n)
	case ListKind:
		c.list(s, n)
	case TextKind:
		c.text(s, n)
	case IntegerKind:
		c.integer(s, n)
	case FlagKind:
		c.want(s, n, n.Kind == document.Bool)
	case ScalarKind:
		c.want(s, n, n.Kind != document.List && n.Kind != document.Map)
	case FreeKind:
		c.want(s, n, n.Kind == document.Map)
	case ResolvedKind:
		if c.want(s, n, n.Kind == document.Map) {
			c.resolved(n)
		}
	case TemplateKind:
		c.templated(s, n)
	case BindingsKind:
		c.bindings(s, n)
	case TypedKind:
		if HasReferenceKey(n) {
			c.Check(s.Reference, n)
		} else {
			c.Check(s.Elem, n)
		}
	case UnionKind:
		c.union(s, n)
	case ValueKind:
	}
}

func (c *Checker) object(s *Shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.Map) {
		return
	}
	c.enclosing = append(c.enclosing, enclosingObject{shape: s, node: n, depth: len(c.Path)})
	defer func() { c.enclosing = c.enclosing[:len(c.enclosing)-1] }()
	for i := range s.Fields {
		f := &s.Fields[i]
		required := f.Presence == IsRequired || (f.Unless != "" && !n.Has(f.Unless))
		if required && !n.Has(f.Name) {
			fix := "add it: " + f.Shape.expects()
			if f.Remedy != nil {
				fix = f.Remedy(n)
			}
			c.AddError(n, fmt.Sprintf("missing field %q", f.Name), fix)
		}
	}
	for i := range n.Fields() {
		f := &n.Fields()[i]
		declared := s.Field(f.Key)
		if declared == nil {
			if !s.Open {
				c.unknown(s, f)
			}
			continue
		}
		if f.Value.IsNull() && declared.AllowsNull() {
			continue
		}
		c.In(f.Key)
		c.Check(declared.Shape, f.Value)
		c.Out()
	}
	if s.AtLeastOne && len(n.Fields()) == 0 {
		c.AddError(n, "must not be empty", "set one of "+wording.Either(s.FieldNames())+", or remove it")
	}
}

// unknown adds an error for a field that the object does not declare, with the most specific remedy that it can find.
func (c *Checker) unknown(s *Shape, f *document.Field) {
	fix := "remove it; no fields are known here"
	if names := s.FieldNames(); len(names) > 0 {
		fix = cmp.Or(wording.Suggestion(wording.Nearest(f.Key, names)), "known here: "+strings.Join(names, ", "))
	}
	if len(c.Path) == 1 && c.Path[0] == "spec" {
		fix = cmp.Or(SwitchAdvice(f.Key), fix)
	}
	if place, found := c.placeOf(f); found {
		fix = place.Remedy()
	}
	c.In(f.Key)
	c.Add(f.Line, f.Column, fmt.Sprintf("unknown field %s", Quote(f.Key)), fix)
	c.Out()
}

// onlyRequiredText returns the name of an object's only required field if that is a string, and otherwise "".
func (s *Shape) onlyRequiredText() string {
	required := slices.DeleteFunc(slices.Clone(s.Fields), func(f Field) bool { return f.Presence != IsRequired })
	if len(required) != 1 || required[0].Shape.Kind != TextKind {
		return ""
	}
	return required[0].Name
}

// FieldNames returns the declared fields of an object shape.
func (s *Shape) FieldNames() []string {
	var names []string
	for i := range s.Fields {
		if s.Fields[i].Name != SchemaKey {
			names = append(names, s.Fields[i].Name)
		}
	}
	return names
}

func (c *Checker) table(s *Shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.Map) {
		return
	}
	for i := range n.Fields() {
		f := &n.Fields()[i]
		c.In(f.Key)
		if s.Keys != nil && !s.Keys.OK(f.Key) {
			c.Add(f.Line, f.Column, fmt.Sprintf("the key %s is not %s", Quote(f.Key), s.Keys.Description), "")
		}
		c.Check(s.Elem, f.Value)
		c.Out()
	}
	c.count(s, n, len(n.Fields()), "entry", "entries")
}

func (c *Checker) list(s *Shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.List) {
		return
	}
	for i, item := range n.Items() {
		c.In(strconv.Itoa(i))
		c.Check(s.Elem, item)
		isSame := func(earlier *document.Node) bool { return document.Equal(earlier, item) }
		if s.Unique && slices.ContainsFunc(n.Items()[:i], isSame) {
			c.AddError(item, "is listed twice", "remove one of the two")
		}
		c.Out()
	}
	c.count(s, n, len(n.Items()), "item", "items")
}

// count checks the number of items or entries against MinItems and MaxItems. one and many are the nouns for the message.
func (c *Checker) count(s *Shape, n *document.Node, have int, one, many string) {
	if s.MinItems > 0 && have < s.MinItems {
		c.AddError(n, fmt.Sprintf("needs at least %s", wording.Plural(s.MinItems, one, many)), "")
	}
	if s.MaxItems > 0 && have > s.MaxItems {
		c.AddError(n, fmt.Sprintf("holds %s, at most %d allowed", wording.Plural(have, one, many), s.MaxItems), "")
	}
}

func (c *Checker) text(s *Shape, n *document.Node) {
	if !c.want(s, n, n.Kind == document.String) {
		return
	}
	switch {
	case s.Rule != nil && !s.Rule.OK(n.Text):
		fix := ""
		if s.Rule.Fix != nil {
			fix = s.Rule.Fix(n.Text)
		}
		c.AddError(n, Quote(n.Text)+" is not "+s.Rule.Description, fix)
	case s.Allowed != nil && !slices.Contains(s.Allowed, n.Text):
		c.AddError(n, "must be "+s.expects()+", not "+Quote(n.Text), "")
	}
}

func (c *Checker) integer(s *Shape, n *document.Node) {
	whole := n.Kind == document.Int || (n.Kind == document.Float && n.Float() == math.Trunc(n.Float()))
	if !c.want(s, n, whole) {
		return
	}
	value, fits := n.Int64()
	switch {
	case s.Exactly != nil && (!fits || value != *s.Exactly):
		c.AddError(n, "must be "+s.expects(), "")
	case s.AtLeast != nil && isBelow(n, *s.AtLeast):
		c.AddError(n, "must be "+s.expects(), "")
	}
}

// isBelow reports whether the whole number n is less than limit. If n does not fit an int64, its sign decides.
func isBelow(n *document.Node, limit int64) bool {
	if value, fits := n.Int64(); fits {
		return value < limit
	}
	if n.Kind == document.Float {
		return n.Float() < 0
	}
	return strings.HasPrefix(n.Text, "-")
}

func (c *Checker) union(s *Shape, n *document.Node) {
	if s.Elem != nil && n.Kind == document.String {
		c.Check(s.Elem, n)
		return
	}
	if !c.want(s, n, n.Kind == document.Map) {
		return
	}
	if v := s.Choose(n); v != nil {
		c.Check(v, n)
		return
	}
	if s.By == "" {
		c.AddError(n, "must hold "+wording.Either(s.Selectors()), "")
		return
	}
	selector := n.Get(s.By)
	if selector == nil {
		c.AddError(n, fmt.Sprintf("missing field %q", s.By), "add it: "+OrQuoted(s.Selectors()))
		return
	}
	c.In(s.By)
	c.Check(&Shape{Kind: TextKind, Allowed: s.Selectors()}, selector)
	c.Out()
}

// want adds an error that n has the wrong type, unless ok is set. It returns ok.
func (c *Checker) want(s *Shape, n *document.Node, ok bool) bool {
	if !ok {
		fix := ""
		unquoted := n.Kind == document.Int || n.Kind == document.Float || n.Kind == document.Bool
		validIfQuoted := s.Allowed == nil || slices.Contains(s.Allowed, n.Text)
		if s.Kind == TextKind && unquoted && validIfQuoted {
			fix = "put it in quotes"
			if s.Rule != nil && !s.Rule.OK(n.Text) {
				fix = "write " + s.Rule.Description
			}
		}
		if field := s.onlyRequiredText(); field != "" && n.Kind == document.String {
			fix = fmt.Sprintf("write {%s: %s}", field, Quote(n.Str()))
		}
		c.AddError(n, "must be "+s.expects()+", not "+n.Kind.WithArticle(), fix)
	}
	return ok
}

// In descends to a field or item.
func (c *Checker) In(token string) { c.Path = append(c.Path, token) }

// Out undoes the last In.
func (c *Checker) Out() { c.Path = c.Path[:len(c.Path)-1] }

// AddError adds an error at the position of a node, which may be nil.
func (c *Checker) AddError(n *document.Node, message, fix string) {
	line, column := n.Position()
	c.Add(line, column, message, fix)
}

// Add adds an error at the current path.
func (c *Checker) Add(line, column int32, message, fix string) {
	c.errs = append(c.errs, &document.Error{
		File: c.File, Line: line, Column: column, Pointer: c.Pointer(), Message: message, Fix: fix,
	})
}

// Pointer returns the current path as a JSON Pointer.
func (c *Checker) Pointer() string {
	var b strings.Builder
	for _, token := range c.Path {
		b.WriteByte('/')
		b.WriteString(document.PointerToken(token))
	}
	return b.String()
}
