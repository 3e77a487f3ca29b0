package diff

import (
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// SetUnknown replaces the fields at the JSON Pointers with "(known after apply)". That turns an unchanged object into an update.
func (c *Change) SetUnknown(pointers []string) {
	if len(pointers) == 0 {
		return
	}
	c.After = rewrite(c.After, func(pointer string, value any) (any, bool) {
		if !slices.Contains(pointers, pointer) {
			return value, false
		}
		c.unknown = append(c.unknown, pointer)
		if c.Action == None {
			c.Action = Update
		}
		return unknownText, true
	})
}

// Hide replaces the values of the sensitive fields in Before and After with asterisks. The diff still shows which of them change,
// and a review accepts any new value for those.
func (c *Change) Hide(sensitive func(pointer string) bool) {
	before, after := valuesAt(c.Before, sensitive), valuesAt(c.After, sensitive)
	hide := func(o *unstructured.Unstructured, changed string) *unstructured.Unstructured {
		return rewrite(o, func(pointer string, value any) (any, bool) {
			switch {
			case !sensitive(pointer), value == unknownText:
				return value, false
			case reflect.DeepEqual(before[pointer], after[pointer]):
				return "***", true
			}
			return changed, true
		})
	}
	for pointer, value := range after {
		if !reflect.DeepEqual(before[pointer], value) {
			c.unknown = append(c.unknown, pointer)
		}
	}
	c.heldData = c.heldData || (c.Before != nil && manifest.HoldsData(c.Before))
	c.Before, c.After = hide(c.Before, "*** (before)"), hide(c.After, "*** (after)")
}

// valuesAt returns the values of the selected fields of an object, by JSON Pointer. It does not look inside a selected field.
func valuesAt(o *unstructured.Unstructured, selected func(pointer string) bool) map[string]any {
	values := map[string]any{}
	rewrite(o, func(pointer string, value any) (any, bool) {
		if selected(pointer) {
			values[pointer] = value
		}
		return value, selected(pointer)
	})
	return values
}

// Redact applies a Replacer to all strings in Before and After. It skips the data of a Secret, which is hidden anyway.
func (c *Change) Redact(secrets *strings.Replacer) {
	redact := func(pointer string, value any) (any, bool) {
		secretData := c.IsSecret() && strings.HasPrefix(pointer, "/data/")
		if text, ok := value.(string); ok && !secretData {
			return secrets.Replace(text), true
		}
		return value, false
	}
	c.Before, c.After = rewrite(c.Before, redact), rewrite(c.After, redact)
}

// HideRedacted hides the changed strings of which Redact would remove a part, so that they still count as changed.
func (c *Change) HideRedacted(secrets *strings.Replacer) {
	hidden := map[string]bool{}
	manifest.EachString(authored(c.After), func(pointer, text string) {
		if secrets.Replace(text) != text {
			hidden[pointer] = c.Before == nil || manifest.ValueAt(c.Before.Object, pointer) != text
		}
	})
	c.Hide(func(pointer string) bool { return hidden[pointer] })
}

// rewrite returns a copy of an object, without the fields that the server maintains, to which replace has been applied.
func rewrite(o *unstructured.Unstructured, replace manifest.Replacer) *unstructured.Unstructured {
	if o == nil {
		return nil
	}
	fields := authored(o)
	manifest.Rewrite(fields, replace)
	return &unstructured.Unstructured{Object: fields}
}

// Differing returns the JSON Pointers at which two renderings of an object differ. A mapping with other keys, and a list of
// another length, differ as a whole.
func Differing(a, b *unstructured.Unstructured) (pointers []string) {
	for _, key := range keysOfBoth(a.Object, b.Object) {
		manifest.Differences("/"+document.PointerToken(key), []any{a.Object[key], b.Object[key]},
			func(pointer string, _ []any) { pointers = append(pointers, pointer) })
	}
	return pointers
}
