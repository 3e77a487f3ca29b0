package document

import "go.yaml.in/yaml/v3"

// streamName is the file name in errors about standard input.
const streamName = "-"

// Part is one document of a YAML stream.
type Part struct {
	Node *Node
	// Offset and End are the range of the part's bytes in the stream. The parts cover the whole stream without gaps: the first starts
	// at 0, and each later one at its root value.
	Offset, End int
}

// DecodeStream reads a YAML stream, such as standard input, that may hold any number of documents; empty ones are skipped.
// Each document is read as DecodeAuthored does; errors name the file "-".
func DecodeStream(data []byte) ([]Part, error) {
	if err := CheckSize(streamName, int64(len(data))); err != nil {
		return nil, err
	}
	roots, err := parseYAML(streamName, data, parseLimit{values: maxValues, perDocument: true})
	if err != nil {
		return nil, err
	}
	var parts []Part
	lines := lineStarts(data)
	for _, root := range roots {
		if isEmptyDocument(root) {
			continue
		}
		part, err := decodePart(root)
		if err != nil {
			return nil, err
		}
		part.End = len(data)
		if len(parts) > 0 {
			part.Offset = offsetOf(data, lines, root.Line, root.Column)
			parts[len(parts)-1].End = part.Offset
		}
		parts = append(parts, part)
	}
	return parts, nil
}

func decodePart(root *yaml.Node) (Part, error) {
	n, err := convertYAML(streamName, root, false)
	if err != nil {
		return Part{}, err
	}
	if err := CheckAuthoredLimits(streamName, n); err != nil {
		return Part{}, err
	}
	return Part{Node: n}, nil
}
