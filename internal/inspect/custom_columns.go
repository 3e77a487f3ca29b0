package inspect

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"strings"

	"k8s.io/client-go/util/jsonpath"

	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
)

// CustomColumns is kubectl's table format, as in "NAME:.metadata.name,COMMIT:.spec.source.revision".
const CustomColumns Output = "custom-columns"

// noValue is printed for a missing value, as in kubectl.
const noValue = "<none>"

// A customColumn is a heading and the path of its values.
type customColumn struct {
	head string
	path *jsonpath.JSONPath
}

// customColumns parses the columns that were asked for.
func (q *Query) customColumns() ([]customColumn, error) {
	var all []customColumn
	for column := range strings.SplitSeq(q.Expression, ",") {
		head, expression, ok := strings.Cut(column, ":")
		if !ok || head == "" || expression == "" {
			return nil, fmt.Errorf("-o custom-columns: %q is not NAME:PATH, as NAME:.metadata.name", column)
		}
		path, err := relaxedPath("custom-columns", expression)
		if err != nil {
			return nil, err
		}
		all = append(all, customColumn{head, path})
	}
	return all, nil
}

// customTable prints a row for each document. A column's path selects a field of the document, such as .metadata.name, or one of the
// fields that a ResourceList adds to it: address, provenance and inspection.
func (q *Query) customTable(list List) ([]byte, error) {
	columns, err := q.customColumns()
	if err != nil {
		return nil, err
	}
	var head []string
	for _, c := range columns {
		head = append(head, c.head)
	}
	if q.NoHeaders {
		head = nil
	}
	var rows [][]string
	for i := range list.Items {
		value, _ := plain(list.Items[i].node()).(map[string]any)
		if document, ok := value["document"].(map[string]any); ok {
			delete(value, "document")
			maps.Copy(value, document)
		}
		var row []string
		for _, c := range columns {
			text, err := c.cell(value)
			if err != nil {
				return nil, fmt.Errorf("-o custom-columns: %s: %w", c.head, err)
			}
			row = append(row, text)
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	texttable.Write(&b, head, rows)
	return []byte(b.String()), nil
}

// cell returns the selected values, separated by commas.
func (c customColumn) cell(value any) (string, error) {
	results, err := c.path.FindResults(value)
	if err != nil {
		return "", err
	}
	var texts []string
	for _, result := range results {
		for _, v := range result {
			if !v.IsValid() || (v.Kind() == reflect.Interface && v.IsNil()) {
				continue
			}
			var b bytes.Buffer
			if err := c.path.PrintResults(&b, []reflect.Value{v}); err != nil {
				return "", err
			}
			texts = append(texts, b.String())
		}
	}
	if len(texts) == 0 {
		return noValue, nil
	}
	return strings.Join(texts, ","), nil
}

// relaxedPath parses a JSONPath expression. As in kubectl, the braces and the leading dot are optional.
func relaxedPath(output, expression string) (*jsonpath.JSONPath, error) {
	relaxed := expression
	if !strings.Contains(relaxed, "{") {
		relaxed = "{." + strings.TrimPrefix(relaxed, ".") + "}"
	}
	p := jsonpath.New("-o " + output).AllowMissingKeys(true)
	if err := p.Parse(relaxed); err != nil {
		return nil, fmt.Errorf("-o %s=%s: %w", output, expression, err)
	}
	return p, nil
}
