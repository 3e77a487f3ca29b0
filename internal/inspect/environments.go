package inspect

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Authored answers gitopsctr get environments for one Environment document of the working tree. scan holds the environment's branches,
// which only a table needs. It is nil for other outputs.
func (q *Query) Authored(env *resource.Environment, scan *observed.Scan) List {
	var labels []resource.Label
	for _, f := range env.Document.Path("metadata", "labels").Fields() {
		labels = append(labels, resource.Label{Key: f.Key, Value: f.Value.Str()})
	}
	if !q.named(env.Name) || !q.acceptsLabels(labels) {
		return List{}
	}
	item := Item{
		Family: EnvironmentFamily, Plane: "source", Path: env.File, Name: env.Name, Type: resource.CoreAPI + "/Environment",
		Document: env.Document,
	}
	list := List{}
	if scan != nil {
		for _, failure := range scan.Errors() {
			list.addError(failure.Err)
		}
		cells, err := environmentCells(env.Name, scan)
		list.addError(err)
		if len(list.Errors) > 0 {
			cells[len(cells)-1] = invalid
		}
		item.Cells = cells
	}
	list.Items = []Item{item}
	return list
}

// environmentCells returns the table row of an Environment. If the states of its Units cannot be computed, it returns both the error and a
// row that says INVALID.
func environmentCells(name string, v *observed.Scan) ([]string, error) {
	at := func(p observed.Plane) string {
		if p.Revision == "" {
			return p.Ref + "@missing"
		}
		return p.Ref + "@" + shortRevision(p.Revision)
	}
	counts, err := v.Conditions()
	var parts []string
	for _, condition := range []observed.Condition{observed.Clean, observed.Ready, observed.Wait, observed.Materialized} {
		if n := counts[condition]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s=%d", strings.ToLower(string(condition)), n))
		}
	}
	reconciliation := strings.Join(parts, " ")
	switch {
	case err != nil:
		reconciliation = invalid
	case reconciliation == "":
		reconciliation = "none"
	}
	return []string{name, at(v.Desired), at(v.Observed), reconciliation}, err
}
