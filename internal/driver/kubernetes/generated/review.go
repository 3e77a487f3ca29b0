package generated

import (
	"reflect"
	"regexp"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var indexes = regexp.MustCompile(`/\d+`)

// Mask returns a copy of after, the planned state of an object, with digests in place of the generated values of its manifest.
// Values that the object keeps from before stay; before may be nil.
func Mask(o manifest.Object, fields []Field, before, after *unstructured.Unstructured) *unstructured.Unstructured {
	masked, body := after.DeepCopy(), o.Body().Object
	var visit func(pointer string, value any) any
	visit = func(pointer string, value any) any {
		for _, f := range fields {
			// The server merges lists with the items of other managers, which moves an item.
			if indexes.ReplaceAllString(pointer, "/") == indexes.ReplaceAllString(f.Pointer, "/") &&
				reflect.DeepEqual(value, valueAt(body, f.Pointer)) &&
				(before == nil || !reflect.DeepEqual(value, valueAt(before.Object, pointer))) {
				return "(generated " + f.Digest + ")"
			}
		}
		switch v := value.(type) {
		case map[string]any:
			for key := range v {
				v[key] = visit(pointer+"/"+document.PointerToken(key), v[key])
			}
		case []any:
			for i := range v {
				v[i] = visit(pointer+"/"+strconv.Itoa(i), v[i])
			}
		}
		return value
	}
	visit("", masked.Object)
	return masked
}
