package document

import "encoding/json"

// Any returns n as the values that JSON Schema validators read: map[string]any, []any, string, bool, nil, and json.Number
// for numbers. A float without fraction stays recognizable as one ("2.0"), which JSON Schema counts as an integer.
func (n *Node) Any() any {
	if n == nil {
		return nil
	}
	switch n.Kind {
	case Null:
		return nil
	case Bool:
		return n.Bool
	case Int:
		return json.Number(n.Text)
	case Float:
		return json.Number(appendJSONFloat(nil, n.Float()))
	case String:
		return JoinSurrogates(n.Text)
	case List:
		out := make([]any, len(n.Items()))
		for i, item := range n.Items() {
			out[i] = item.Any()
		}
		return out
	}
	out := make(map[string]any, len(n.Fields()))
	for _, f := range n.Fields() {
		out[f.Key] = f.Value.Any()
	}
	return out
}
