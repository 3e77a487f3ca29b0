package graph

import (
	"fmt"
	"strings"
	"unicode"
)

// Mermaid renders a flowchart with arrows from producer to consumer, escaped labels and no code fence. GitHub draws at most 500
// edges and 50,000 characters. style, if set, returns the style of a node, such as "fill:#dafbe1", or "" for the default.
func (g *Graph) Mermaid(style func(node string) string) string {
	var b strings.Builder
	b.WriteString("flowchart LR\n")
	ids := map[string]string{}
	for i, n := range g.Nodes() {
		ids[n] = fmt.Sprintf("n%d", i)
		fmt.Fprintf(&b, "  %s[\"%s\"]\n", ids[n], mermaidText(n))
	}
	for _, e := range g.Edges() {
		fmt.Fprintf(&b, "  %s --> %s\n", ids[e.Producer], ids[e.Consumer])
	}
	if style == nil {
		return b.String()
	}
	for _, n := range g.Nodes() {
		if css := style(n); css != "" {
			fmt.Fprintf(&b, "  style %s %s\n", ids[n], css)
		}
	}
	return b.String()
}

// mermaidText escapes a label. Special characters become entity codes, and unprintable ones become spaces.
func mermaidText(s string) string {
	var b strings.Builder
	for _, c := range s {
		switch {
		case unicode.IsLetter(c), unicode.IsDigit(c), strings.ContainsRune("-_./: ", c):
			b.WriteRune(c)
		case unicode.IsPrint(c):
			fmt.Fprintf(&b, "#%d;", c)
		default:
			b.WriteRune(' ')
		}
	}
	return b.String()
}
