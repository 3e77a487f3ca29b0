package stack

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A substitution replaces fromParameter and ${{ }} expressions with the values of one Stack. It never scans an inserted value.
type substitution struct {
	*values
	// file is the document that is being expanded. spec is the JSON Pointer of the Unit's spec in it, or "" for a default.
	file, spec string
	// origins lists the inserted values. interpolated is set once one of them comes from a ${{ }} expression.
	origins      []resource.Origin
	interpolated bool
}

// shellFields are the fields of a Unit's spec that a shell executes.
var shellFields = []string{"commands", "prepare"}

// node returns n, the value at a JSON Pointer, with its expressions replaced. Inserted values get the position of their expression.
func (s *substitution) node(at string, n *document.Node) *document.Node {
	if name := parameterName(n); name != "" {
		return s.whole(at, n, parameterPrefix+name)
	}
	if n.Kind == document.String {
		return s.text(at, n)
	}
	n, _ = n.Rewritten(func(i int, child *document.Node) (*document.Node, error) {
		return s.node(at+"/"+n.ChildToken(i), child), nil
	})
	return s.keys(at, n)
}

// parameterName returns the name in a fromParameter expression, or "" for other nodes.
func parameterName(n *document.Node) string {
	if len(n.Fields()) != 1 {
		return ""
	}
	return n.Get(string(expression.FromParameter)).Get("name").Str()
}

func (s *substitution) interpolates(text string) bool {
	return s.template.Interpolate && strings.Contains(text, opening)
}

// text interpolates a string. A string that is one expression takes the type of the value.
func (s *substitution) text(at string, n *document.Node) *document.Node {
	if !s.interpolates(n.Text) {
		// The template may only lack spec.interpolate. Count these parameters as used, so that no warning advises removing them.
		for _, name := range variablesIn(n.Text) {
			if parameter, ok := strings.CutPrefix(name, parameterPrefix); ok {
				s.used[parameter] = true
			}
		}
		return n
	}
	segments := s.parse(at, n)
	if len(segments) == 1 && segments[0].name != "" {
		return s.whole(at, n, segments[0].name)
	}
	return s.join(at, n, segments).PlacedAt(n.Line, n.Column)
}

// keys interpolates the keys of a mapping.
func (s *substitution) keys(at string, n *document.Node) *document.Node {
	if !slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return s.interpolates(f.Key) }) {
		return n
	}
	fields := slices.Clone(n.Fields())
	seen := map[string]bool{}
	for i, f := range fields {
		pointer := at + "/" + document.PointerToken(f.Key)
		key := document.NewString(f.Key).PlacedAt(f.Line, f.Column)
		// A top-level key could expand to one of shellFields, and so bypass the check in insert.
		if at == s.spec && s.interpolates(f.Key) {
			s.fail(pointer, key, "the name of a field cannot be interpolated", "write the name itself")
			continue
		}
		fields[i].Key = s.join(pointer, key, s.parse(pointer, key)).Text
		if seen[fields[i].Key] {
			s.fail(pointer, key, fmt.Sprintf("the Stack %s has the key %.80q twice", s.stack, fields[i].Key), "make the keys differ")
		}
		seen[fields[i].Key] = true
	}
	return n.WithFields(fields)
}

// parse returns the segments of a string, or none after an error.
func (s *substitution) parse(at string, n *document.Node) []segment {
	segments, err := parseInterpolation(n.Text)
	if err != nil {
		fix := "write ${{ stack }}, ${{ environment }} or ${{ parameters.NAME }}, or $${{ for a literal ${{"
		if properties := WorkflowProperties(n.Text); len(properties) > 0 {
			fix = workflowRemedy(properties[0]) + "; write $${{ for a literal ${{"
		}
		s.fail(at, n, err.Error(), fix)
	}
	return segments
}

// isShellText reports whether a JSON Pointer is within one of the Unit's shellFields.
func (s *substitution) isShellText(at string) bool {
	below, inSpec := strings.CutPrefix(at, s.spec+"/")
	field, _, _ := strings.Cut(below, "/")
	return inSpec && slices.Contains(shellFields, field)
}

// whole returns the value of the named variable, to replace all of the node n. It returns n after an error.
func (s *substitution) whole(at string, n *document.Node, name string) *document.Node {
	if v := s.insert(at, n, name); v != nil {
		return v.PlacedAt(n.Line, n.Column)
	}
	return n
}

// join returns the string that the segments of n give, or n after an error.
func (s *substitution) join(at string, n *document.Node, segments []segment) *document.Node {
	if len(segments) == 0 {
		return n
	}
	var scalars []*document.Node
	for _, part := range segments {
		if part.name == "" {
			scalars = append(scalars, document.NewString(part.text))
			continue
		}
		switch v := s.insert(at, n, part.name); {
		case v == nil:
			return n
		case v.Kind == document.Map || v.Kind == document.List:
			s.fail(at, n, fmt.Sprintf("%s is a %s, which cannot be part of a string", part.name, v.Kind), "make it the whole value")
		default:
			scalars = append(scalars, v)
		}
	}
	return document.Join(scalars)
}

// insert returns the value of a variable and records its origin. It returns nil after an error.
func (s *substitution) insert(at string, n *document.Node, name string) *document.Node {
	if parameter, ok := strings.CutPrefix(name, parameterPrefix); ok && s.template.parameter(parameter) < 0 {
		form := "fromParameter"
		if n.Kind == document.String {
			form = "the expression"
		}
		s.fail(at, n, fmt.Sprintf("%s names %q, which the template does not declare", form, parameter), "declare it in spec.parameters")
		return nil
	}
	v := s.lookup(name)
	if v.node == nil || s.inserted > document.MaxSize {
		return nil
	}
	if n.Kind == document.String || v.interpolated {
		if s.isShellText(at) {
			s.fail(at, n, "shell text cannot be interpolated, because a value could run as a command",
				"put the value in spec.env, and read that variable")
			return nil
		}
		s.interpolated = true
	}
	s.inserted += weight(v.node)
	if s.inserted > document.MaxSize {
		s.fail(at, n, fmt.Sprintf("with %s: expands to more than %d MiB", v.origin, document.MaxSize>>20),
			"move large values into files of the Unit's source")
		return nil
	}
	s.origins = append(s.origins, resource.Origin{Pointer: at, Text: v.origin})
	return v.node
}

// weight estimates the stored size of a value in bytes. It bounds the memory of an expansion before its limits can be checked.
func weight(n *document.Node) int {
	const overhead = 32
	size := overhead + max(len(n.Text), len(n.AsWritten().Text))
	for _, item := range n.Items() {
		size += weight(item)
	}
	for _, f := range n.Fields() {
		size += len(f.Key) + weight(f.Value)
	}
	return size
}

func (s *substitution) fail(at string, n *document.Node, message, fix string) {
	s.errs.in(s.file, n, at, message, fix)
}

var (
	// workflowExpression matches an unescaped expression that reads a context of GitHub Actions, and captures the first property.
	workflowExpression = regexp.MustCompile(`(?:^|[^$])\$\{\{(?:[^}]*?[\s(!,])??((?:github|secrets|vars|env|inputs|steps|needs|matrix|runner|job)\.[\w.-]+)`)
	// workflowFile matches the text of a workflow or an Action, which a Unit may write to a repository.
	workflowFile = regexp.MustCompile(`(?m)^\s*(jobs|steps):`)
)

// WorkflowProperties returns the properties, such as github.sha, that a text expects GitHub to fill in.
func WorkflowProperties(text string) (properties []string) {
	if !strings.Contains(text, opening) || workflowFile.MatchString(text) {
		return nil
	}
	for _, match := range workflowExpression.FindAllStringSubmatch(text, -1) {
		properties = append(properties, match[1])
	}
	return properties
}

// WorkflowProblem returns the message and the remedy for an expression that reads a property.
func WorkflowProblem(property string) (message, fix string) {
	return deployedAsText(property, "GitHub expands expressions only in a workflow file"), workflowRemedy(property)
}

// workflowRemedy says how a document gets the value that a workflow would read from a property.
func workflowRemedy(property string) string {
	switch {
	case strings.HasPrefix(property, "secrets."), property == "github.token":
		return "pass the secret to the job as a variable, and name that variable in secretEnv, or in a chart's secretValues"
	case property == "github.sha":
		return "commit the value, or read a built image with fromArtifact; an image's tags and build arguments take {revision}"
	}
	return "commit the value, or read it from another Unit with fromReceipt"
}

// WorkflowExpressions returns a warning for each string of an authored document that has an expression of GitHub Actions. It leaves
// out a template that interpolates, where such an expression is an error.
func WorkflowExpressions(file string, n *document.Node) (warnings []*document.Error) {
	spec := n.Get("spec")
	if document.As[bool](spec.Get("interpolate")) {
		return nil
	}
	for _, found := range findVariables("/spec", spec, WorkflowProperties) {
		message, fix := WorkflowProblem(found.variable)
		warnings = append(warnings, found.warning(file, message, fix))
	}
	return warnings
}
