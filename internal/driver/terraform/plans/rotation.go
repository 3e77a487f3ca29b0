package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maskRotated redacts the old value of each attribute that a change sets to a known secret. When a password is rotated, the run knows
// only the new one as a secret. The plan would show the old one unless its variable is declared sensitive, and that password stays
// valid until the apply.
func maskRotated(mask *driver.Masker, before, after *document.Node) {
	if text := scalarText(after); text != scalarText(before) && isRedacted(mask, text) {
		maskRotatedText(mask, scalarText(before), text)
	}
	for _, f := range after.Fields() {
		if was := before.Get(f.Key); was != nil {
			maskRotated(mask, was, f.Value)
		} else if isRedacted(mask, f.Key) {
			maskRotatedKey(mask, before, after, f)
		}
	}
	// Sets are printed as lists in changing order, so items cannot be paired by their index. Those without a namesake are paired in order.
	removed := withoutItems(before, after)
	var unpaired []*document.Node
	for _, item := range withoutItems(after, before) {
		isNamesake := func(old *document.Node) bool {
			return item.Has("name") && document.Equal(old.Get("name"), item.Get("name"))
		}
		i := slices.IndexFunc(removed, isNamesake)
		if i < 0 {
			unpaired = append(unpaired, item)
			continue
		}
		maskRotated(mask, removed[i], item)
		removed = slices.Delete(removed, i, i+1)
	}
	for i := range min(len(removed), len(unpaired)) {
		maskRotated(mask, removed[i], unpaired[i])
	}
}

// maskRotatedText is maskRotated for a string. JSON, as from jsonencode, is compared by its structure, unless it is the secret itself.
func maskRotatedText(mask *driver.Masker, before, after string) {
	was, is := decodeEmbedded(before), decodeEmbedded(after)
	hasSecret := func(n *document.Node) bool {
		return isRedacted(mask, n.Text) || slices.ContainsFunc(n.Keys(), func(key string) bool { return isRedacted(mask, key) })
	}
	if was == nil || is == nil || was.Kind != is.Kind || !is.Contains(hasSecret) {
		mask.AddReplaced(before, after)
		return
	}
	maskRotated(mask, was, is)
	mask.AddReplaced(unpairedFields(was, is), unpairedFields(is, was)) // the secret may have moved
}

// unpairedFields returns a line of JSON for each field, in a map or those below it, that has no counterpart in another map.
func unpairedFields(n, other *document.Node) string {
	var lines strings.Builder
	for _, f := range n.Fields() {
		counterpart := other.Get(f.Key)
		if f.Value.Kind == document.Map {
			lines.WriteString(unpairedFields(f.Value, counterpart))
		} else if counterpart == nil || counterpart.Kind != f.Value.Kind {
			fmt.Fprintf(&lines, "%q:%s\n", f.Key, document.CanonicalJSON(f.Value))
		}
	}
	return lines.String()
}

// scalarText returns the text of a string or an integer, such as a PIN, and otherwise "".
func scalarText(n *document.Node) string {
	if n != nil && n.Kind == document.Int {
		return n.Text
	}
	return n.Str()
}

// decodeEmbedded returns the JSON map or list in a string, or nil if the string has other text.
func decodeEmbedded(text string) *document.Node {
	n, err := document.DecodeLenient("value.json", []byte(`{"value": `+text+`}`))
	if err != nil {
		return nil
	}
	if value := n.Get("value"); value.Kind == document.Map || value.Kind == document.List {
		return value
	}
	return nil
}

// maskRotatedKey is maskRotated for an added entry of a map whose key has a secret. It replaces a removed entry with the same value, or
// else any removed entry.
func maskRotatedKey(mask *driver.Masker, before, after *document.Node, added document.Field) {
	removed := slices.DeleteFunc(slices.Clone(before.Fields()), func(f document.Field) bool { return after.Has(f.Key) })
	hasSameValue := func(f document.Field) bool { return document.Equal(f.Value, added.Value) }
	keepsValue := slices.ContainsFunc(removed, hasSameValue)
	for _, old := range removed {
		if !keepsValue || hasSameValue(old) {
			mask.AddReplaced(old.Key, added.Key)
			maskRotated(mask, old.Value, added.Value)
		}
	}
}

func isRedacted(mask *driver.Masker, text string) bool { return mask.String(text) != text }

// withoutItems returns the items of a list that another one lacks.
func withoutItems(list, other *document.Node) []*document.Node {
	if len(list.Items()) == 0 {
		return nil
	}
	present := map[string]bool{}
	for _, item := range other.Items() {
		present[string(document.CanonicalJSON(item))] = true
	}
	return slices.DeleteFunc(slices.Clone(list.Items()), func(item *document.Node) bool { return present[string(document.CanonicalJSON(item))] })
}
