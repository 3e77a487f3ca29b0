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

// stack adds a desired Stack to the result of gitopsctr get.
//
// A Stack creates Units from a StackTemplate, and its desired document lists them twice. The structural projection has every Unit that
// the template declares. The active projection has those that have a desired document so far. The UNITS cell "2/3" therefore means that
// one of three Units still waits for its inputs.
func (c *collector) stack(s *observed.Root) {
	item := Item{Family: observed.StackFamily, Plane: "desired", Path: s.Path, Name: s.Name, Type: resource.CoreAPI + "/Stack"}
	c.add(c.scan.Desired, item, s.Metadata.Labels, func() []string {
		_, err := c.scan.TemplateOf(s)
		c.list.addError(err)
		observation, err := c.scan.StackObservation(s)
		if err != nil {
			c.list.addError(err)
			observation = invalid
		}
		template := texttable.OrDash(s.TemplateName())
		digest := s.TemplateDigest()
		declared := sortedFields(s.ProjectedUnits())
		active := sortedFields(s.ActiveUnits())
		partition := c.partition(s.Metadata)
		state := observed.Lifecycle(s.Metadata)
		if c.Output != Wide {
			return []string{s.Name, template, shortDigest(digest), partition,
				fmt.Sprintf("%d/%d", len(active), len(declared)), observation, state}
		}
		return []string{
			s.Name, s.Metadata.UID, template, texttable.OrDash(s.TemplateUID()), texttable.OrDash(digest), partition,
			structuralCell(s.StructuralProjection(), declared), activeCell(s.ActiveProjection(), active),
			topologyCell(declared), observation, state,
		}
	})
}

// sortedFields returns the fields of a mapping in code point order, and none for null.
func sortedFields(n *document.Node) []document.Field {
	return slices.SortedFunc(slices.Values(n.Fields()), func(a, b document.Field) int { return strings.Compare(a.Key, b.Key) })
}

// structuralCell returns the STRUCTURAL cell of a Stack: the digests of its structural projection, and its declared Units.
func structuralCell(projection *document.Node, units []document.Field) string {
	identity := projection.Get("identity")
	return fmt.Sprintf("projection=%s context=%s units=%s", shortDigest(identity.Get("projectionDigest").Str()),
		shortDigest(identity.Get("projectionContextDigest").Str()),
		joinUnits(units, ",", func(f document.Field) string { return f.Key + ":" + f.Value.Get("kind").Str() }))
}

// activeCell returns the ACTIVE cell of a Stack: the digests of its active projection, and the Units in it.
func activeCell(projection *document.Node, units []document.Field) string {
	if projection.IsNull() {
		return "-"
	}
	return fmt.Sprintf("projection=%s source=%s context=%s units=%s", shortDigest(projection.Get("projectionDigest").Str()),
		shortDigest(projection.Get("sourceProjectionDigest").Str()), shortDigest(projection.Get("projectionContextDigest").Str()),
		joinUnits(units, ",", func(f document.Field) string {
			return f.Key + ":" + f.Value.Get("name").Str() + "@" + shortDigest(f.Value.Get("desiredDigest").Str())
		}))
}

// topologyCell returns the TOPOLOGY cell of a Stack, with "unit<-dependencies" for each Unit.
func topologyCell(units []document.Field) string {
	return joinUnits(units, ";", func(f document.Field) string {
		return f.Key + "<-" + texttable.OrDash(strings.Join(f.Value.Get("dependsOn").Strs(), ","))
	})
}

// joinUnits joins the text of all Units with separator, or returns "-" if there are none.
func joinUnits(units []document.Field, separator string, text func(document.Field) string) string {
	parts := make([]string, len(units))
	for i, f := range units {
		parts[i] = text(f)
	}
	return texttable.OrDash(strings.Join(parts, separator))
}
