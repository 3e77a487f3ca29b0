package document

import (
	"regexp"

	"go.yaml.in/yaml/v3"
)

// markNonSpecific marks each scalar with the non-specific tag "!" as plain, so that its type follows from its text even if it is quoted.
// The Python implementation reads ! '5' as a number. The parser drops that tag, so it has to be found in the source text.
func markNonSpecific(data []byte, roots []*yaml.Node) {
	if !nonSpecific.Match(data) {
		return
	}
	lines := lineStarts(data)
	var visit func(y *yaml.Node)
	visit = func(y *yaml.Node) {
		if y.Kind == yaml.ScalarNode && y.Style != 0 && !isTagged(y) {
			if start := offsetOf(data, lines, y.Line, y.Column); start < len(data) && propertiesWithTag.Match(data[start:]) {
				y.Style = 0
			}
		}
		for _, c := range y.Content {
			visit(c)
		}
	}
	for _, root := range roots {
		visit(root)
	}
}

var (
	nonSpecific       = regexp.MustCompile(`!\s`)
	propertiesWithTag = regexp.MustCompile(`^(?:&\S+\s+)?!\s`)
)
