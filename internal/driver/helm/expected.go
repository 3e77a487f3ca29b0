package helm

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// addExpected gives each object of a rendering its form with the expected values, so that a plan can print the images that it will get.
// If the chart refuses those values, the images stay unknown.
func (rd *renderer) addExpected(ctx context.Context, s step, c *loadedChart, v values, r *rendering) {
	if len(v.expected) == 0 {
		return
	}
	known := values{tree: v.copy()}
	for _, pointer := range v.unknown {
		if value, isExpected := v.expected[pointer]; !isExpected || !setAt(known.tree, pointer, value) {
			known.unknown = append(known.unknown, pointer)
		}
	}
	expected, err := rd.renderVariant(ctx, s, c, variant{values: known.copy(), lenient: true})
	if err != nil {
		return
	}
	expected.compare(rd.renderLater(ctx, s, c, known), (*object).setUnknown)
	r.compare(expected, func(obj, other *object) { obj.expected = other })
}

// expectedImage returns the image that a field of the object will get, or "" if it depends on a secret or on another unknown value.
func (obj *object) expectedImage(pointer string) string {
	if obj.expected == nil || slices.Contains(obj.expected.unknown, pointer) || below(pointer, obj.sensitive) {
		return ""
	}
	return diff.ImageAt(obj.expected.Body(), pointer)
}
