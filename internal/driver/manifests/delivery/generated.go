package delivery

import (
	"bytes"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A chart may generate a field anew in each rendering, such as a random password (see package generated). A pull request's plan and
// its deployment render separately and so get different values. This file keeps that from failing the review of the plan.

// generatedFields returns the generated fields that the header of a chart's payload lists, by the Location of their object. Other
// payloads have no header, and their first lines are the user's own text.
func generatedFields(spec *unitspec.Spec, files map[string][]byte, all manifest.Objects) map[string][]generated.Field {
	if !spec.Helm() {
		return nil
	}
	byPlace := map[string][]generated.Field{}
	for _, file := range files {
		for _, f := range generated.ReadHeader(file) {
			if f.Object >= 0 && f.Object < len(all) {
				byPlace[all[f.Object].Location] = append(byPlace[all[f.Object].Location], f)
			}
		}
	}
	return byPlace
}

// rendersAgain reports whether this is the plan of a payload that is not published yet. The deployment will then render the chart
// again, and may generate other values.
func (d *Delivery) rendersAgain() bool {
	return d.unit.Published != nil && !maps.EqualFunc(d.unit.Published, d.unit.Payload, bytes.Equal)
}

// markGenerated notes the generated fields in a plan. Their objects count as changed even if a value, such as a date, is still equal.
func (d *Delivery) markGenerated(set *changeSet) {
	if !d.rendersAgain() {
		return
	}
	for _, w := range set.writes {
		var pointers []string
		for _, f := range d.payload.generated[w.object.Location] {
			pointers = append(pointers, f.Pointer)
		}
		if len(pointers) == 0 || w.After == nil {
			continue
		}
		w.Notes = append(w.Notes, "generated in each rendering: "+abridge(pointers))
		if w.Action == diff.None {
			w.Action = diff.Update
		}
	}
}

// maskGenerated returns a copy of the changes with digests in place of the generated values. That form is equal for all renderings
// of the same chart and values, so a review can compare it.
func (d *Delivery) maskGenerated(changes []diff.Change) []diff.Change {
	changes = slices.Clone(changes)
	rendersAgain := d.rendersAgain()
	for _, o := range d.payload.all() {
		fields := d.payload.generated[o.Location]
		for i := range changes {
			c := &changes[i]
			if len(fields) == 0 || c.ID != o.ID || c.After == nil {
				continue
			}
			// Mask leaves a value that equals the live one. If the chart is rendered again, that value will not stay equal.
			kept := c.Before
			if rendersAgain {
				kept = nil
			}
			*c = c.Edited(func(c *diff.Change) { c.After = generated.Mask(o, fields, kept, c.After) })
			if c.Before == nil {
				c.Name = c.After.GetName()
			}
		}
	}
	return changes
}
