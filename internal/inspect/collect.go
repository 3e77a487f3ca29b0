package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Collect runs the query on one environment. v holds the documents of the environment's desired and observed branches. A branch that
// the query does not need may be empty there. leases are those that the rows show, by Unit.
func (q *Query) Collect(environment string, v *observed.Scan, leases map[string]LockedUnit) (List, error) {
	c := &collector{Query: q, environment: environment, scan: v, leases: leases}
	if q.ReadsObserved() {
		v.ReadReceipts()
	}
	for _, f := range q.chosen() {
		c.family(f)
	}
	for _, failure := range v.Errors() {
		if c.wants(failure) {
			c.list.addError(failure.Err)
		}
	}
	if q.ofReceipt() {
		return c.receiptArtifacts()
	}
	c.list.Sort()
	return c.list, nil
}

// A collector gathers the items of one environment.
type collector struct {
	*Query
	environment string
	scan        *observed.Scan
	leases      map[string]LockedUnit
	list        List
}

// wants reports whether an unreadable document matters to the query, so that its error must be reported. That is so if the query
// selects the document. An error without a Family concerns the desired state as a whole, and matters only if the query shows the states
// that are derived from it.
func (c *collector) wants(failure observed.ScanError) bool {
	if c.Name != "" && failure.Name != c.Name {
		return failure.Family == "" && c.ShowsRows()
	}
	if c.Producer != "" && failure.Name != c.Producer && !strings.HasPrefix(failure.Name, c.Producer+"/") {
		return false
	}
	if failure.Family == "" {
		return c.ReadsObserved()
	}
	return slices.Contains(c.chosen(), failure.Family)
}

// family adds the matching items of one family to the list.
func (c *collector) family(f Family) {
	v := c.scan
	switch f {
	case observed.UnitFamily:
		for _, name := range v.Names() {
			if c.named(name) {
				c.unit(v.Unit(name))
			}
		}
	case observed.StackFamily:
		for name, stack := range v.Stacks {
			if c.named(name) {
				c.stack(stack)
			}
		}
	case observed.StackTemplateFamily:
		for name, template := range v.Templates {
			if c.named(name) {
				c.template(template)
			}
		}
	case observed.PromotionFamily:
		if p := v.Promotion; p != nil && c.named(p.Environment) {
			c.promotion(p)
		}
	case observed.ReceiptFamily:
		for _, name := range v.ReceiptNames() {
			if c.named(name) {
				c.receipt(name)
			}
		}
	case observed.ArtifactFamily:
		c.artifacts()
	}
}

// named reports whether the query selects that name.
func (q *Query) named(name string) bool { return q.Name == "" || q.Name == name }

// acceptsLabels reports whether the labels of a document include all that the query asks for.
func (q *Query) acceptsLabels(labels []resource.Label) bool {
	for key, value := range q.Labels {
		if !slices.Contains(labels, resource.Label{Key: key, Value: value}) {
			return false
		}
	}
	return true
}

// add appends an item to the list if its labels match the query. It fills in the item's location, and its document or row
// as the output requires. cells is called only for a table.
func (c *collector) add(plane observed.Plane, item Item, labels []resource.Label, cells func() []string) {
	if !c.acceptsLabels(labels) {
		return
	}
	item.Environment = c.environment
	item.Ref = plane.Ref
	item.Revision = plane.Revision
	if c.documents() {
		n, err := document.Read(plane.Tree, item.Path, document.DecodeLenient)
		if err != nil {
			c.list.addError(fmt.Errorf("read %s: %w", plane.Ref, err))
			return
		}
		item.Document = n
	}
	if c.ShowsRows() {
		item.Cells = cells()
	}
	c.list.Items = append(c.list.Items, item)
}

// partition is the PARTITION cell of a resource.
func (c *collector) partition(m resource.Metadata) string {
	p, err := c.scan.Partition(m)
	c.list.addError(err)
	return texttable.OrDash(p)
}

// shortRevision and shortDigest abbreviate IDs.
func shortRevision(s string) string { return texttable.OrDash(s[:min(12, len(s))]) }

func shortDigest(s string) string {
	if len(s) <= 19 {
		return texttable.OrDash(s)
	}
	return s[:19] + "..."
}
