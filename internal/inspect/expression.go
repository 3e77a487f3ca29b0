package inspect

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"text/template"

	"k8s.io/client-go/util/jsonpath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// The outputs that evaluate an expression on the JSON form, as in kubectl.
const (
	JSONPath   Output = "jsonpath"
	GoTemplate Output = "go-template"
)

// ParseOutput parses the value of -o: NAME or NAME=EXPRESSION.
func (q *Query) ParseOutput(text string) error {
	name, expression, given := strings.Cut(text, "=")
	q.Output = Output(name)
	q.Expression = expression
	switch q.Output {
	case Table, Wide, YAML, JSON, Name:
		if !given {
			return nil
		}
	case JSONPath:
		if given {
			_, err := q.path()
			return err
		}
		return fmt.Errorf("-o jsonpath needs an expression: -o jsonpath='{.spec.source.revision}'")
	case CustomColumns:
		if given {
			_, err := q.customColumns()
			return err
		}
		return fmt.Errorf("-o custom-columns needs columns: -o custom-columns=NAME:.metadata.name,COMMIT:.spec.source.revision")
	case GoTemplate:
		if given {
			_, err := q.template()
			return err
		}
		return fmt.Errorf("-o go-template needs a template: -o go-template='{{.metadata.name}}'")
	}
	return fmt.Errorf("-o must be one of %s, not %q", strings.Join(Outputs(), ", "), text)
}

// path parses the expression.
func (q *Query) path() (*jsonpath.JSONPath, error) { return relaxedPath("jsonpath", q.Expression) }

func (q *Query) template() (*template.Template, error) {
	t, err := template.New("-o go-template").Option("missingkey=zero").Parse(q.Expression)
	if err != nil {
		return nil, fmt.Errorf("-o go-template=%s: %w", q.Expression, err)
	}
	return t, nil
}

// evaluate prints the expression's result for a document.
func (q *Query) evaluate(n *document.Node) ([]byte, error) {
	var b bytes.Buffer
	if q.Output == JSONPath {
		p, err := q.path()
		if err != nil {
			return nil, err
		}
		if err := p.Execute(&b, plain(n)); err != nil {
			return nil, fmt.Errorf("-o jsonpath=%s: %w", q.Expression, err)
		}
		return b.Bytes(), nil
	}
	t, err := q.template()
	if err != nil {
		return nil, err
	}
	if err := t.Execute(&b, plain(n)); err != nil {
		return nil, fmt.Errorf("-o go-template=%s: %w", q.Expression, err)
	}
	return b.Bytes(), nil
}

// plain converts a document to Go maps, slices and scalars for expressions. An integer becomes an int64 if it fits, else a float64.
func plain(n *document.Node) any {
	if n == nil {
		return nil
	}
	switch n.Kind {
	case document.Map:
		m := make(map[string]any, len(n.Fields()))
		for _, f := range n.Fields() {
			m[f.Key] = plain(f.Value)
		}
		return m
	case document.List:
		l := make([]any, len(n.Items()))
		for i, item := range n.Items() {
			l[i] = plain(item)
		}
		return l
	case document.String:
		return n.Text
	case document.Bool:
		return n.Bool
	case document.Float:
		return n.Float()
	case document.Int:
		if i, err := strconv.ParseInt(n.Text, 10, 64); err == nil {
			return i
		}
		f, err := strconv.ParseFloat(n.Text, 64)
		if err != nil {
			return n.Text
		}
		return f
	}
	return nil
}
