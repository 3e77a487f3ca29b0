package helm

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A tree holds Helm values.
type tree = map[string]any

// values are the merged Helm values of a Unit.
type values struct {
	tree tree
	// secret lists the JSON Pointers of the secret values.
	secret []string
	// unknown lists the JSON Pointers of the values that are known only after another Unit's apply.
	unknown []string
	// expected has the entries of driver.Upstream.Expected, by their JSON Pointers in the values.
	expected map[string]string
	// madeUp is set if a value is a placeholder, or the dryFallback of a value that has never existed. A valid chart may refuse it.
	madeUp bool
}

// inlineValues returns spec.values. They are not read as YAML: Helm's dialect takes strings such as 0189 and 3451e27 for numbers.
func (l *loader) inlineValues() (inline tree, _ error) {
	if l.spec.Values == nil {
		return nil, nil
	}
	if err := json.Unmarshal(document.CanonicalJSON(l.spec.Values), &inline); err != nil {
		return nil, driver.Invalid("/values", err.Error(), "")
	}
	return inline, nil
}

// loadValues merges the values files in order, then the inline values, then the secret values.
func (l *loader) loadValues(ctx context.Context, inline tree) (values, error) {
	merged := values{tree: tree{}, expected: map[string]string{}}
	for i, name := range l.spec.ValuesFiles {
		if err := l.mergeFile(ctx, &merged, name); err != nil {
			return merged, &driver.Error{Op: "read the values file " + name, Pointer: fmt.Sprintf("/valuesFiles/%d", i), Err: err}
		}
	}
	if l.spec.Values != nil {
		merged.tree = chartloader.MergeMaps(merged.tree, runtime.DeepCopyJSON(inline))
		merged.unknown = expression.Placeholders(l.spec.Values)
	}
	for _, pointer := range l.unit.Unknown {
		if below, ok := strings.CutPrefix(pointer, "/values/"); ok {
			merged.unknown = append(merged.unknown, "/"+below)
			if value, isExpected := l.unit.Upstream.Expected[pointer]; isExpected {
				merged.expected["/"+below] = value
			}
		}
	}
	for _, entry := range l.spec.SecretValues {
		secret := l.unit.Secrets[entry.Value]
		var value any
		if secret.Value == nil || json.Unmarshal(document.CanonicalJSON(secret.Value), &value) != nil || !setAt(merged.tree, entry.Name, value) {
			return merged, driver.Invalid("/secretValues/"+document.PointerToken(entry.Name), "cannot be set",
				"point to a key of a mapping, or into a list item that values or valuesFiles define")
		}
		merged.secret = append(merged.secret, entry.Name)
		if secret.Unknown {
			merged.unknown = append(merged.unknown, entry.Name)
		}
	}
	merged.madeUp = anyBelow(l.unit.MadeUp, "/values") || slices.Contains(stringsBelow(merged.tree, merged.unknown), expression.Placeholder)
	slices.Sort(merged.secret)
	slices.Sort(merged.unknown)
	merged.secret = slices.Compact(merged.secret)
	merged.unknown = slices.Compact(merged.unknown)
	return merged, nil
}

// mergeFile adds a values file. In a SOPS file, the values that were encrypted are secret.
func (l *loader) mergeFile(ctx context.Context, v *values, name string) error {
	source, err := l.source()
	if err != nil {
		return err
	}
	data, err := source.ReadFile(name)
	if err != nil {
		return err
	}
	stored, err := chartloader.LoadValues(bytes.NewReader(data))
	if err != nil {
		return err
	}
	plain, err := l.unit.Decrypt(ctx, name, data)
	if err != nil {
		return err
	}
	if !bytes.Equal(plain, data) {
		delete(stored, "sops")
		manifest.EachString(stored, func(pointer, text string) {
			if driver.HasCiphertext([]byte(text)) {
				v.secret = append(v.secret, pointer)
			}
		})
		if stored, err = chartloader.LoadValues(bytes.NewReader(plain)); err != nil {
			return &driver.Error{Detail: "its decrypted content is not a YAML mapping"} // err may quote it
		}
	}
	v.tree = chartloader.MergeMaps(v.tree, stored)
	return nil
}

// copy returns values that Helm may modify.
func (v values) copy() tree { return runtime.DeepCopyJSON(v.tree) }

// equal reports whether the values are the same as those stored in a revision.
func (v values) equal(stored tree) bool {
	if len(v.tree) == 0 || len(stored) == 0 {
		return len(v.tree) == len(stored)
	}
	ours, ourErr := json.Marshal(v.tree)
	theirs, theirErr := json.Marshal(stored)
	return ourErr == nil && theirErr == nil && bytes.Equal(ours, theirs)
}

// varied returns a copy of the values in which the strings and numbers at or below the pointers are altered but keep their form.
// Rendering the copy shows which fields depend on them.
func (v values) varied(pointers []string) tree {
	other := v.copy()
	manifest.Rewrite(other, func(pointer string, value any) (any, bool) {
		if !below(pointer, pointers) {
			return value, false
		}
		switch value := value.(type) {
		case string:
			return strings.Map(nextOfClass, value), true
		case float64:
			return value + 1, true
		}
		return value, false // booleans stay: they often decide whether an object exists, and a plan cannot show that as unknown
	})
	return other
}

// nextOfClass returns the next lowercase letter, uppercase letter or digit, wrapping around. Other characters stay as they are, so
// a mapped string keeps its length and its punctuation.
func nextOfClass(r rune) rune {
	for _, class := range [][2]rune{{'a', 'z'}, {'A', 'Z'}, {'0', '9'}} {
		if first, last := class[0], class[1]; r >= first && r <= last {
			return first + (r-first+1)%(last-first+1)
		}
	}
	return r
}

// stringsBelow returns the strings at and below the pointers.
func stringsBelow(t tree, pointers []string) (found []string) {
	manifest.EachString(t, func(pointer, text string) {
		if below(pointer, pointers) {
			found = append(found, text)
		}
	})
	return found
}

// below reports whether a JSON Pointer equals one of the parents or points inside one.
func below(pointer string, parents []string) bool {
	return slices.ContainsFunc(parents, func(parent string) bool { return pointer == parent || strings.HasPrefix(pointer, parent+"/") })
}

// setAt sets a value and creates the mappings that lead to it. It reports false if a scalar or the end of a list is in the way.
func setAt(root tree, pointer string, value any) bool {
	tokens, err := document.ParsePointer(pointer)
	if err != nil {
		return false
	}
	var parent any = root
	for i, token := range tokens {
		next := func(existing any) any {
			switch {
			case i == len(tokens)-1:
				return value
			case existing == nil:
				return tree{}
			}
			return existing
		}
		switch container := parent.(type) {
		case tree:
			container[token] = next(container[token])
			parent = container[token]
		case []any:
			index, err := strconv.Atoi(token)
			if err != nil || index < 0 || index >= len(container) {
				return false
			}
			container[index] = next(container[index])
			parent = container[index]
		default:
			return false
		}
	}
	return true
}
