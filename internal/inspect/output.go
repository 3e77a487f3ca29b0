package inspect

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
)

// Write prints the answer in the form that the query asks for.
func (q *Query) Write(w io.Writer, list List) error {
	var out []byte
	var err error
	switch {
	case q.Output == Name:
		out = names(list)
	case q.ShowsRows():
		screen := q.Screen
		screen.Now = time.Now()
		if screen.Brief && list.Changes != nil {
			out = []byte(screen.Changes(*list.Changes, list.Overview))
		} else {
			out = []byte(screen.Overview(list.Overview))
		}
		if !screen.Brief || len(out) == 0 {
			out = append(out, q.tables(list)...)
		}
	case q.Output == CustomColumns:
		if out, err = q.customTable(list); err != nil {
			return err
		}
	default:
		if out, err = q.encode(q.node(list)); err != nil {
			return err
		}
	}
	if _, err := w.Write(out); err != nil {
		return fmt.Errorf("write the answer: %w", err)
	}
	return nil
}

// encode formats a document in the requested output. The table outputs fall back to YAML.
func (q *Query) encode(n *document.Node) ([]byte, error) {
	switch q.Output {
	case JSON:
		return document.InspectionJSON(n), nil
	case JSONPath, GoTemplate:
		return q.evaluate(n)
	}
	return document.InspectionYAML(n), nil
}

// node returns the document to print. For a query of one name with one match, that is the stored document. Otherwise it is a ResourceList
// of all items.
func (q *Query) node(list List) *document.Node {
	wantsOne := q.Name != "" && !q.AsList && !q.Artifacts
	if wantsOne && len(list.Items) == 1 {
		return list.Items[0].Document
	}
	items := make([]*document.Node, len(list.Items))
	for i := range list.Items {
		items[i] = list.Items[i].node()
	}
	n := document.NewMap(
		document.NewField("apiVersion", document.NewString("inspection.gitopsctr.io/v1")),
		document.NewField("kind", document.NewString("ResourceList")),
		document.NewField("metadata", document.NewMap()),
		document.NewField("items", document.NewList(items...)))
	if list.Overview != nil {
		n = n.With("environments", document.From(list.Overview)).With("changes", document.From(list.Changes))
	}
	return n
}

// node returns the item as an entry of a ResourceList: its document, its address and where it was read.
func (i *Item) node() *document.Node {
	inspection := document.NewNull()
	if i.Authentication != "" {
		inspection = document.NewMap(document.NewField("authentication", document.NewString(string(i.Authentication))))
	}
	scope := "environment"
	if i.Family == EnvironmentFamily {
		scope = "project"
	}
	return document.NewMap(
		document.NewField("provenance", document.NewMap(
			document.NewField("environment", document.TextOrNull(i.Environment)),
			document.NewField("plane", document.NewString(i.Plane)),
			document.NewField("ref", document.TextOrNull(i.Ref)),
			document.NewField("revision", document.TextOrNull(i.Revision)),
			document.NewField("path", document.NewString(i.Path)))),
		document.NewField("address", document.NewMap(
			document.NewField("family", document.NewString(string(i.Family))),
			document.NewField("scope", document.NewString(scope)),
			document.NewField("namespace", document.TextOrNull(i.Environment)),
			document.NewField("qualifiedName", document.NewString(i.Name)))),
		document.NewField("document", i.Document),
		document.NewField("inspection", inspection))
}

func names(list List) []byte {
	var b strings.Builder
	for i := range list.Items {
		b.WriteString(string(list.Items[i].Family) + "/" + list.Items[i].Name + "\n")
	}
	return []byte(b.String())
}

// tables renders one table for each family in the list.
func (q *Query) tables(list List) []byte {
	if len(list.Items) == 0 && q.NoHeaders {
		return nil // a script could mistake a message for a name
	}
	if len(list.Items) == 0 {
		return []byte("No resources found.\n")
	}
	var b strings.Builder
	for start := 0; start < len(list.Items); {
		family := list.Items[start].Family
		end := start
		for end < len(list.Items) && list.Items[end].Family == family {
			end++
		}
		if q.Selector == "all" && !q.NoHeaders {
			if start > 0 {
				b.WriteByte('\n')
			}
			b.WriteString(strings.ToUpper(string(family)) + "S\n")
		}
		texttable.Write(&b, q.tableHead(family), q.tableRows(list.Items[start:end]))
		start = end
	}
	return []byte(b.String())
}

// tableHead returns the headings of a family's table, or nil if the query asks for none.
func (q *Query) tableHead(family Family) []string {
	if q.NoHeaders {
		return nil
	}
	head := columns(family, q.Output == Wide)
	if q.AllEnvironments {
		head = append([]string{"ENVIRONMENT"}, head...)
	}
	return head
}

// tableRows returns the cells of the items. If tables of several families are printed without headings, each name includes its family.
func (q *Query) tableRows(items []Item) (rows [][]string) {
	for _, item := range items {
		cells := slices.Clone(item.Cells)
		if q.Selector == "all" && q.NoHeaders {
			cells[0] = string(item.Family) + "/" + cells[0]
		}
		if q.AllEnvironments {
			cells = append([]string{texttable.OrDash(item.Environment)}, cells...)
		}
		rows = append(rows, cells)
	}
	return rows
}
