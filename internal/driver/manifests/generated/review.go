package generated

import (
	"reflect"
	"regexp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var indexes = regexp.MustCompile(`/\d+`)

// Mask returns a copy of after, the planned state of an object, with digests in place of the values that its manifest o has
// generated. A value that is the same in before, the live state, is not replaced. before may be nil.
func Mask(o manifest.Object, fields []Field, before, after *unstructured.Unstructured) *unstructured.Unstructured {
	masked := after.DeepCopy()
	body := o.Body().Object
	manifest.Rewrite(masked.Object, func(pointer string, value any) (any, bool) {
		for _, f := range fields {
			// List indexes are ignored: the server merges lists with the items of other managers, which moves an item.
			sameField := indexes.ReplaceAllString(pointer, "/") == indexes.ReplaceAllString(f.Pointer, "/")
			if !sameField || !reflect.DeepEqual(value, manifest.ValueAt(body, f.Pointer)) {
				continue
			}
			if before == nil || !reflect.DeepEqual(value, manifest.ValueAt(before.Object, pointer)) {
				return "(generated " + f.Digest + ")", true
			}
		}
		return value, false
	})
	return masked
}
