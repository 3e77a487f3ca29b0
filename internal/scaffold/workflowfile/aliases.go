package workflowfile

import (
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// An update copies, changes, drops and reorders the nodes of a file, which an alias would not survive. So it works on a tree in which each
// alias is a copy of its value, and turns the copies that are still equal into aliases again at the end.

// aliasMark starts the Anchor of a node that replaces an alias. The name of a real anchor cannot have it.
const aliasMark = "*"

func hasAlias(n *yaml.Node) bool {
	return n.Kind == yaml.AliasNode || slices.ContainsFunc(n.Content, hasAlias)
}

// expandAliases replaces the aliases of a tree that has no cycle.
func expandAliases(n *yaml.Node) {
	for i, child := range n.Content {
		if child.Kind != yaml.AliasNode {
			expandAliases(child)
			continue
		}
		value := clone(child.Alias) // it precedes the alias, and so is expanded already
		value.Anchor = aliasMark + child.Value
		value.HeadComment, value.LineComment, value.FootComment = child.HeadComment, child.LineComment, child.FootComment
		n.Content[i] = value
	}
}

// An aliasRestorer undoes expandAliases.
type aliasRestorer struct {
	// anchors has the node that defines each name. moved marks those that were aliases, because the anchor's own node now comes later.
	anchors map[string]*yaml.Node
	moved   map[string]bool
	// redefines lets the copy of an anchor define it again. Gitea needs that, because it rejects an alias of another job's anchor.
	redefines bool
}

// withAliases returns a copy of a tree with its aliases restored. The first node with a name defines it.
func withAliases(root *yaml.Node, redefines bool) *yaml.Node {
	root = clone(root) // jobs may share nodes
	aliasRestorer{anchors: map[string]*yaml.Node{}, moved: map[string]bool{}, redefines: redefines}.restore(root)
	return root
}

func (r aliasRestorer) restore(n *yaml.Node) {
	name, wasAlias := strings.CutPrefix(n.Anchor, aliasMark)
	switch anchor := r.anchors[name]; {
	case name == "":
	case anchor != nil && (wasAlias || r.moved[name]) && equalValues(anchor, n):
		*n = yaml.Node{Kind: yaml.AliasNode, Value: name, Alias: anchor, HeadComment: n.HeadComment, LineComment: n.LineComment,
			FootComment: n.FootComment}
	case anchor == nil, r.redefines && !wasAlias:
		n.Anchor = name
		r.anchors[name], r.moved[name] = n, wasAlias
	default:
		n.Anchor = ""
	}
	for _, child := range n.Content {
		r.restore(child)
	}
}

func equalValues(a, b *yaml.Node) bool {
	var first, second any
	return a.Decode(&first) == nil && b.Decode(&second) == nil && reflect.DeepEqual(first, second)
}
