package diff

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// The schemas of a CRD are summarized if its diff has more than maxCRDLines. A summary names up to namedFields per change.
const (
	maxCRDLines = 60
	namedFields = 10
)

// summarizeSchemas removes the schemas from two states of a CRD, either of which may be nil, and describes how they differ.
func summarizeSchemas(before, after map[string]any) string {
	old, next := takeSchemas(before), takeSchemas(after)
	var b strings.Builder
	for _, version := range keysOfBoth(old, next) {
		if reflect.DeepEqual(old[version], next[version]) {
			continue
		}
		from, to := schemaFields{}, schemaFields{}
		from.add("", old[version])
		to.add("", next[version])
		for _, line := range from.compare(to) {
			fmt.Fprintf(&b, "# schema %s: %s\n", version, line)
		}
	}
	return b.String()
}

// takeSchemas removes the OpenAPI schemas from a CRD and returns them by version.
func takeSchemas(crd map[string]any) map[string]any {
	schemas := map[string]any{}
	versions, _ := asMap(crd["spec"])["versions"].([]any)
	for _, item := range versions {
		version := asMap(item)
		schemas[fmt.Sprint(version["name"])] = asMap(version["schema"])["openAPIV3Schema"]
		delete(version, "schema")
	}
	return schemas
}

// schemaFields maps the path of each field to its own keywords, without its description and its children.
type schemaFields map[string]map[string]any

// add records an OpenAPI schema under path, and its children under paths such as ".spec.ports[].name".
func (f schemaFields) add(path string, schema any) {
	if schema == nil {
		return
	}
	own := map[string]any{}
	for keyword, value := range asMap(schema) {
		switch {
		case keyword == "description":
		case keyword == "properties":
			for name, child := range asMap(value) {
				f.add(path+"."+name, child)
			}
		case (keyword == "items" || keyword == "additionalProperties") && asMap(value) != nil:
			f.add(path+"[]", value)
		default:
			own[keyword] = value
		}
	}
	f["."+strings.TrimPrefix(path, ".")] = own
}

// compare describes the removed, changed and added fields of a schema that is known to differ.
func (f schemaFields) compare(next schemaFields) (lines []string) {
	var removed, changed, added []string
	for _, path := range keysOfBoth(f, next) {
		switch {
		case next[path] == nil:
			removed = append(removed, path)
		case f[path] == nil:
			added = append(added, path)
		case !reflect.DeepEqual(f[path], next[path]):
			changed = append(changed, path)
		}
	}
	describe := func(verb string, paths []string) {
		if len(paths) == 0 {
			return
		}
		line := wording.Count(len(paths), "field") + " " + verb
		if len(f) > 0 && len(next) > 0 { // otherwise the whole version is added or removed
			line += ": " + wording.Some(paths, namedFields)
		}
		lines = append(lines, line)
	}
	describe("removed", removed)
	describe("changed", changed)
	describe("added", added)
	if lines == nil {
		return []string{"only descriptions changed"}
	}
	return lines
}

func asMap(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}

func keysOfBoth[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
