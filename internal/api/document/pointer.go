package document

import (
	"fmt"
	"strconv"
	"strings"
)

// A PointerError reports a JSON Pointer that is malformed or cannot be resolved.
type PointerError struct {
	// Pointer is the whole pointer as given.
	Pointer string
	// Token is the unescaped token that failed, and Index its position in the pointer, from 0. Index is -1 if the pointer as a whole
	// is malformed.
	Token  string
	Index  int
	Reason string
}

// Error returns the pointer, the token and the reason.
func (e *PointerError) Error() string {
	if e.Index < 0 {
		return fmt.Sprintf("JSON Pointer %q: %s", e.Pointer, e.Reason)
	}
	return fmt.Sprintf("JSON Pointer %q: at %q: %s", e.Pointer, e.Token, e.Reason)
}

// ParsePointer splits a JSON Pointer (RFC 6901) into its unescaped reference tokens; "" has none. The error is a
// *PointerError: the pointer does not start with "/", or a "~" is not followed by "0" or "1".
func ParsePointer(pointer string) ([]string, error) {
	if pointer == "" {
		return nil, nil
	}
	if pointer[0] != '/' {
		return nil, &PointerError{Pointer: pointer, Index: -1, Reason: `must be empty or start with "/"`}
	}
	tokens := strings.Split(pointer[1:], "/")
	for i, t := range tokens {
		token, ok := unescapeToken(t)
		if !ok {
			return nil, &PointerError{Pointer: pointer, Token: t, Index: i, Reason: `"~" must be followed by "0" or "1"`}
		}
		tokens[i] = token
	}
	return tokens, nil
}

func unescapeToken(t string) (string, bool) {
	for i := 0; i < len(t); i++ {
		if t[i] == '~' && !strings.HasPrefix(t[i:], "~0") && !strings.HasPrefix(t[i:], "~1") {
			return "", false
		}
	}
	return strings.ReplaceAll(strings.ReplaceAll(t, "~1", "/"), "~0", "~"), true
}

// At returns the node below n that a JSON Pointer selects, or a *PointerError (docs/spec/units.md). Keys must match exactly, and may be
// empty. List indexes must be digits without a sign or leading zero, so "-" is refused. A null that is present is a valid result.
func (n *Node) At(pointer string) (*Node, error) {
	tokens, err := ParsePointer(pointer)
	if err != nil {
		return nil, err
	}
	for i, token := range tokens {
		next, reason := n.step(token)
		if next == nil {
			return nil, &PointerError{Pointer: pointer, Token: token, Index: i, Reason: reason}
		}
		n = next
	}
	if n == nil {
		return nil, &PointerError{Pointer: pointer, Index: -1, Reason: "there is no document"}
	}
	return n, nil
}

// step returns the child of n that one token names, or nil and the reason why there is none.
func (n *Node) step(token string) (*Node, string) {
	switch {
	case n == nil:
		return nil, "there is no value"
	case n.Kind == Map:
		if f := n.Field(token); f != nil {
			return f.Value, ""
		}
		return nil, "no such key"
	case n.Kind == List:
		i, ok := ListIndex(token)
		switch {
		case !ok:
			return nil, "not a list index (0, 1, 2, …)"
		case i >= len(n.Items()):
			return nil, fmt.Sprintf("the list has %d items", len(n.Items()))
		}
		return n.Items()[i], ""
	}
	return nil, fmt.Sprintf("cannot step into %s", n.Kind.WithArticle())
}

// ListIndex parses the token of a list index: digits without a leading zero. An index that overflows becomes the largest int.
func ListIndex(token string) (int, bool) {
	leadingZero := len(token) > 1 && token[0] == '0'
	if token == "" || leadingZero || span(token, isDigit) < len(token) {
		return 0, false
	}
	i, _ := strconv.Atoi(token) // the only possible error is an overflow, which yields the largest int
	return i, true
}

// Locate returns the position of the deepest existing key or list item along a JSON Pointer, or 0, 0 if none has one.
func (n *Node) Locate(pointer string) (line, column int32) {
	line, column = n.Position()
	tokens, err := ParsePointer(pointer)
	if err != nil {
		return line, column
	}
	for _, token := range tokens {
		next, _ := n.step(token)
		if next == nil {
			break
		}
		if f := n.Field(token); f != nil && f.Line > 0 {
			line, column = f.Line, f.Column
		} else if next.Line > 0 {
			line, column = next.Line, next.Column
		}
		n = next
	}
	return line, column
}

// WithAt returns a copy in which the value at a JSON Pointer is replaced. A pointer that leads nowhere changes nothing.
func (n *Node) WithAt(pointer string, value *Node) *Node {
	if pointer == "" {
		return value
	}
	token, _, _ := strings.Cut(pointer[1:], "/")
	out, _ := n.Rewritten(func(i int, child *Node) (*Node, error) { // never fails
		if n.ChildToken(i) == token {
			return child.WithAt(pointer[1+len(token):], value), nil
		}
		return child, nil
	})
	return out
}

// ChildToken returns the JSON Pointer token of the i-th child of a list or mapping.
func (n *Node) ChildToken(i int) string {
	if n.Kind == Map {
		return PointerToken(n.Fields()[i].Key)
	}
	return strconv.Itoa(i)
}

// PointerToken escapes one reference token of a JSON Pointer (RFC 6901).
func PointerToken(key string) string {
	return strings.ReplaceAll(strings.ReplaceAll(key, "~", "~0"), "/", "~1")
}
