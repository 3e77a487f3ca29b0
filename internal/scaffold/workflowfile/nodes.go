package workflowfile

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// These functions read and edit yaml.Node trees, which keep the comments of a workflow file. Most accept nil for a missing node. The
// Content of a mapping alternates keys and values, so entry i has its key at 2*i and its value at 2*i+1.

// parseNode returns the root of a text with its aliases expanded, or nil if the text is empty or invalid.
func parseNode(text string) *yaml.Node {
	var file yaml.Node
	if err := yaml.Unmarshal([]byte(text), &file); err != nil || len(file.Content) == 0 {
		return nil
	}
	if hasAlias(&file) && file.Decode(new(any)) != nil { // it finds aliases that would expand without end
		return nil
	}
	expandAliases(&file)
	return file.Content[0]
}

func keys(n *yaml.Node) (names []string) {
	if n == nil || n.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i < len(n.Content); i += 2 {
		names = append(names, n.Content[i].Value)
	}
	return names
}

// field returns the value at a path of keys, or nil.
func field(n *yaml.Node, path ...string) *yaml.Node {
	for _, key := range path {
		i := slices.Index(keys(n), key)
		if i < 0 {
			return nil
		}
		n = n.Content[2*i+1]
	}
	return n
}

func textOf(n *yaml.Node) string { return cmp.Or(n, &yaml.Node{}).Value }

func textNode(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
}

// mentions reports whether a pattern matches any scalar of a tree.
func mentions(n *yaml.Node, pattern *regexp.Regexp) bool {
	return pattern.MatchString(n.Value) || slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return mentions(child, pattern) })
}

// rewrite replaces the text of each scalar in a tree.
func rewrite(n *yaml.Node, replace func(string) string) {
	if n.Kind == yaml.ScalarNode {
		n.Value = replace(n.Value)
	}
	for _, child := range n.Content {
		rewrite(child, replace)
	}
}

// clone returns a copy of a tree.
func clone(n *yaml.Node) *yaml.Node {
	copied := *n
	copied.Content = nil
	for _, child := range n.Content {
		copied.Content = append(copied.Content, clone(child))
	}
	return &copied
}

// sameValue reports whether two trees differ only in their style, their comments, their anchors and the line breaks of their scalars.
func sameValue(a, b *yaml.Node) bool {
	sameText := slices.Equal(strings.Fields(a.Value), strings.Fields(b.Value))
	return a.Kind == b.Kind && sameText && slices.EqualFunc(a.Content, b.Content, sameValue)
}

func hasComment(n *yaml.Node) bool {
	return n.HeadComment+n.LineComment+n.FootComment != "" || slices.ContainsFunc(n.Content, hasComment)
}

// scalars returns the items of a list, or a single value.
func scalars(n *yaml.Node) (values []string) {
	if textOf(n) != "" {
		return []string{n.Value}
	}
	for _, item := range cmp.Or(n, &yaml.Node{}).Content {
		values = append(values, item.Value)
	}
	return values
}

func remove(n *yaml.Node, names ...string) {
	for _, name := range names {
		if i := slices.Index(keys(n), name); i >= 0 {
			n.Content = slices.Delete(n.Content, 2*i, 2*i+2)
		}
	}
}

// overlay copies the entries, comments and anchors of the mapping from into the mapping to, recursively. New keys are inserted before the key
// named last, or at the end. An unchanged value keeps its style.
func overlay(to, from *yaml.Node, last string) {
	keepAnchor(to, from)
	for i, name := range keys(from) {
		key, value := from.Content[2*i], from.Content[2*i+1]
		at := slices.Index(keys(to), name)
		switch {
		case at < 0:
			isEmptyMapping := value.Kind == yaml.MappingNode && len(value.Content) == 0
			if !isEmptyMapping {
				before := slices.Index(append(keys(to), last), last)
				to.Content = slices.Insert(to.Content, 2*before, key, value)
			}
		case value.Kind == yaml.MappingNode && field(to, name).Kind == yaml.MappingNode:
			overlay(field(to, name), value, "")
		case sameValue(field(to, name), value) && !hasComment(value):
			keepAnchor(field(to, name), value)
			to.Content[2*at].HeadComment = cmp.Or(key.HeadComment, to.Content[2*at].HeadComment)
		default:
			to.Content[2*at].HeadComment = cmp.Or(key.HeadComment, to.Content[2*at].HeadComment)
			to.Content[2*at+1] = value
		}
	}
}

// keepAnchor gives a node the anchor of the one that it replaces.
func keepAnchor(n, replaced *yaml.Node) {
	if n != nil && replaced != nil {
		n.Anchor = replaced.Anchor
	}
}

// encodeWorkflow writes a workflow, with a blank line before each top-level key and job. Parsing has dropped them.
func encodeWorkflow(root *yaml.Node) ([]byte, error) {
	var text, spaced bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	if err := encoder.Encode(root); err != nil {
		return nil, err
	}
	previous := "#" // as after a comment, no blank line precedes the first line
	indent := " "   // lines with this indentation continue a block
	for line := range strings.Lines(text.String()) {
		startsBlock := line != "\n" && !strings.HasPrefix(line, indent)
		followsContent := previous != "" && previous != "jobs:" && previous[0] != '#'
		if startsBlock && followsContent {
			spaced.WriteByte('\n')
		}
		previous = strings.TrimSpace(line)
		if line == "jobs:\n" {
			indent = "   "
		}
		spaced.WriteString(line)
	}
	return spaced.Bytes(), nil
}
