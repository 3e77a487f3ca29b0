package scaffold

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// This file edits spec.stacks and spec.parameters in the text of an Environment, and keeps the user's comments and layout.

// WithListedStack returns the text of an Environment with another name at the end of spec.stacks.
func WithListedStack(file string, data []byte, name string) ([]byte, error) {
	l, err := readStackList(file, data)
	if err != nil {
		return nil, err
	}
	return l.checked(l.with(name), append(l.list.Strs(), name), "add "+name+" to it")
}

// WithoutListedStack returns the text of an Environment without a name of spec.stacks.
func WithoutListedStack(file string, data []byte, name string) ([]byte, error) {
	l, err := readStackList(file, data)
	if err != nil {
		return nil, err
	}
	names := l.list.Strs()
	i := slices.Index(names, name)
	if i < 0 {
		return data, nil
	}
	return l.checked(l.without(i), slices.Delete(names, i, i+1), "remove "+name+" from it")
}

// WithParameters returns the text of an Environment that has no spec.parameters with that field.
func WithParameters(file string, data []byte, parameters *document.Node) ([]byte, error) {
	l, err := readStackList(file, data)
	if err != nil {
		return nil, err
	}
	field := "parameters: " + flow(parameters)
	if document.FormatOf(file) == document.JSON {
		field = `"parameters": ` + string(document.CanonicalJSON(parameters))
	}
	text := l.withField(field)
	l.root = l.root.With("spec", l.root.Get("spec").With("parameters", parameters))
	return l.checked(text, l.list.Strs(), "add "+field+" to spec")
}

// A stackList is spec.stacks in the text of an Environment. list is nil if the field is absent.
type stackList struct {
	file, text string
	root, list *document.Node
}

func readStackList(file string, data []byte) (stackList, error) {
	root, err := document.Decode(file, data)
	return stackList{file: file, text: string(data), root: root, list: root.Path("spec", "stacks")}, err
}

// checked returns an edited text if it lists the names and has no other change. That may fail for a layout with anchors or tags.
func (l stackList) checked(text string, names []string, edit string) ([]byte, error) {
	rest := func(n *document.Node) *document.Node { return n.With("spec", n.Get("spec").Without("stacks")) }
	n, err := document.Decode(l.file, []byte(text))
	if err == nil && slices.Equal(n.Path("spec", "stacks").Strs(), names) && document.Equal(rest(n), rest(l.root)) {
		return []byte(text), nil
	}
	line, column := l.root.Locate("/spec/stacks")
	return nil, &document.Error{File: l.file, Line: line, Column: column, Pointer: "/spec/stacks",
		Message: "cannot be edited in this layout", Fix: edit + " by hand, and run the command again"}
}

// offset returns the index in the text of a line and a column.
func (l stackList) offset(line, column int32) (at int) {
	for range line - 1 {
		at += strings.IndexByte(l.text[at:], '\n') + 1
	}
	before := []rune(l.text[at:])
	return at + len(string(before[:min(max(int(column)-1, 0), len(before))]))
}

var (
	listEntry     = regexp.MustCompile(`^["']?[\w.-]*["']?`)
	commaAfter    = regexp.MustCompile(`^\s*,[ \t]*`)
	commaBefore   = regexp.MustCompile(`,\s*$`)
	onlyEntryLeft = regexp.MustCompile(`^[ \t]*(-[ \t]*)?(#.*)?\r?\n?$`)
)

// span returns the start and the end of an entry in the text.
func (l stackList) span(i int) (start, end int) {
	start = l.offset(l.list.Items()[i].Position())
	return start, start + len(listEntry.FindString(l.text[start:]))
}

// lineAround returns the start of the line with an index, and that of the next line.
func (l stackList) lineAround(at int) (start, next int) {
	rest, _, found := strings.Cut(l.text[at:], "\n")
	if next = at + len(rest); found {
		next++
	}
	return strings.LastIndexByte(l.text[:at], '\n') + 1, next
}

// opensWith reports whether a value starts with a bracket or a brace, and returns the index after that.
func (l stackList) opensWith(n *document.Node, bracket string) (int, bool) {
	at := l.offset(n.Position())
	return at + 1, strings.HasPrefix(l.text[at:], bracket)
}

func (l stackList) lineBreak() string {
	if strings.Contains(l.text, "\r\n") {
		return "\r\n"
	}
	return "\n"
}

func (l stackList) with(name string) string {
	key, entry := "stacks", Scalar(name)
	if document.FormatOf(l.file) == document.JSON {
		key, entry = strconv.Quote(key), strconv.Quote(name)
	}
	insert := func(at int, text string) string { return l.text[:at] + text + l.text[at:] }
	if l.list == nil {
		return l.withField(fmt.Sprintf("%s: [%s]", key, entry))
	}
	inside, isFlow := l.opensWith(l.list, "[")
	if len(l.list.Items()) == 0 {
		return insert(min(inside, len(l.text)), entry)
	}
	start, end := l.span(len(l.list.Items()) - 1)
	if isFlow {
		return insert(end, ", "+entry)
	}
	line, next := l.lineAround(start)
	return insert(line+len(strings.TrimRight(l.text[line:next], "\r\n")), l.lineBreak()+l.text[line:start]+entry)
}

// withField adds a field to spec, before the others.
func (l stackList) withField(field string) string {
	spec := l.root.Get("spec")
	if inside, isFlow := l.opensWith(spec, "{"); isFlow {
		if len(spec.Fields()) > 0 {
			field += ", "
		}
		return l.text[:inside] + field + l.text[inside:]
	}
	if len(spec.Fields()) == 0 {
		return l.text
	}
	_, next := l.lineAround(l.offset(l.root.Locate("/spec")))
	return l.text[:next] + strings.Repeat(" ", int(spec.Fields()[0].Column)-1) + field + l.lineBreak() + l.text[next:]
}

func (l stackList) without(i int) string {
	start, end := l.span(i)
	_, isFlow := l.opensWith(l.list, "[")
	if isFlow {
		comma := commaAfter.FindString(l.text[end:])
		if end += len(comma); comma == "" {
			start -= len(commaBefore.FindString(l.text[:start]))
		}
	}
	line, _ := l.lineAround(start)
	if _, next := l.lineAround(end); onlyEntryLeft.MatchString(l.text[line:start] + l.text[end:next]) {
		start, end = line, next
	}
	text := l.text[:start] + l.text[end:]
	if isFlow || len(l.list.Items()) > 1 {
		return text
	}
	key := l.offset(l.root.Locate("/spec/stacks"))
	afterColon := key + strings.IndexByte(text[key:], ':') + 1
	return text[:afterColon] + " []" + text[afterColon:]
}
