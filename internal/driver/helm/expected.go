package helm

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// addExpected gives each object of a rendering its form with the expected values, so that a plan can print the images that it will get.
// If the chart refuses those values, the images stay unknown.
func (rd *renderer) addExpected(ctx context.Context, s step, c *loadedChart, v values, r *rendering) {
	if len(v.expected)+len(rd.patches.expected) == 0 {
		return
	}
	known, patches := v.withExpected(), rd.patches.withExpected()
	expected, err := rd.renderVariant(ctx, s, c, variant{values: known.copy(), patches: patches.tree, lenient: true})
	if err != nil {
		return
	}
	expected.compare(rd.renderLater(ctx, s, c, known, patches), (*object).setUnknown)
	r.compare(expected, func(obj, other *object) { obj.expected = other })
}

// withExpected returns a copy of the values in which the expected ones are known.
func (v values) withExpected() values {
	known := values{tree: v.copy()}
	for _, pointer := range v.unknown {
		if value, isExpected := v.expected[pointer]; !isExpected || !setAt(known.tree, pointer, value) {
			known.unknown = append(known.unknown, pointer)
		}
	}
	return known
}

// expectedImage returns the image that a field of the object will get, or "" if it depends on a secret or on another unknown value.
func (obj *object) expectedImage(pointer string) string {
	if obj.expected == nil || slices.Contains(obj.expected.unknown, pointer) || below(pointer, obj.sensitive) {
		return ""
	}
	return diff.ImageAt(obj.expected.Body(), pointer)
}
