package diff

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// DefinedFields returns the versions and fields that a CustomResourceDefinition gains and loses when next replaces it.
func DefinedFields(live, next *unstructured.Unstructured) (added, lost []string) {
	before, after := definedFields(live), definedFields(next)
	return missingFrom(before, after), missingFrom(after, before)
}

// definedFields returns the served versions of a definition and their fields, such as "v1" and "v1.spec.host".
func definedFields(crd *unstructured.Unstructured) map[string]bool {
	fields := map[string]bool{}
	var add func(path string, node any)
	add = func(path string, node any) {
		fields[path] = true
		schema, _ := node.(map[string]any)
		properties, _ := schema["properties"].(map[string]any)
		for name, property := range properties {
			add(path+"."+name, property)
		}
		for _, elements := range []string{"items", "additionalProperties"} {
			if schema[elements] != nil {
				add(path+"[]", schema[elements])
			}
		}
	}
	versions, _ := asMap(crd.Object["spec"])["versions"].([]any)
	for _, item := range versions {
		version, _ := item.(map[string]any)
		if served, _ := version["served"].(bool); served {
			add(fmt.Sprint(version["name"]), asMap(version["schema"])["openAPIV3Schema"])
		}
	}
	return fields
}

// missingFrom returns the outermost of the wanted fields that a definition lacks, sorted.
func missingFrom(defined, wanted map[string]bool) (missing []string) {
	for path := range wanted {
		if defined[path] {
			continue
		}
		end := strings.LastIndexAny(path, ".[")
		parentMissing := end >= 0 && wanted[path[:end]] && !defined[path[:end]]
		if !parentMissing {
			missing = append(missing, path)
		}
	}
	slices.Sort(missing)
	return missing
}
