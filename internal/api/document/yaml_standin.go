package document

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// standIns hides text from the parser that it refuses but the Python implementation accepts: surrogate escapes, U+FEFF in values, and
// a tab at the start of a block scalar. Before parsing, each is replaced by an unused private-use character, which preserves
// positions. Afterwards restore puts the original text back.
type standIns struct {
	used map[rune]bool
	next rune
	// escapes maps each surrogate escape, such as "ud83d", to its stand-in. mark and tab are the stand-ins for U+FEFF and the tab, or
	// 0.
	escapes   map[string]rune
	mark, tab rune
}

const firstPrivate, lastPrivate = '\ue000', '\uf8ff'

var (
	surrogateEscape = regexp.MustCompile(`\\(?:u|U0000)[dD][89abAB][0-9a-fA-F]{2}|\\(?:u|U0000)[dD][c-fC-F][0-9a-fA-F]{2}`)
	privateEscape   = regexp.MustCompile(`\\(?:u|U0000)([eEfF][0-9a-fA-F]{3})`)
	byteOrderMark   = []byte("\ufeff")
)

// replaceRefused substitutes the surrogate escapes and each U+FEFF in data, and returns the standIns that undo it. A byte order mark at
// the start of the file stays.
func replaceRefused(data []byte) ([]byte, *standIns) {
	s := &standIns{next: firstPrivate}
	if surrogateEscape.Match(data) {
		data = s.replaceEscapes(data)
	}
	if i := bytes.LastIndex(data, byteOrderMark); i > 0 {
		if s.mark = s.choose(data); s.mark != 0 {
			head := data[:1:1]
			if bytes.HasPrefix(data, byteOrderMark) { // not part of a value
				head = data[:3:3]
			}
			data = slices.Concat(head, bytes.ReplaceAll(data[len(head):], byteOrderMark, utf8.AppendRune(nil, s.mark)))
		}
	}
	return data, s
}

// choose returns a private-use character that data does not contain, even escaped, or 0 if there is none.
func (s *standIns) choose(data []byte) rune {
	if s.used == nil {
		s.used = map[rune]bool{}
		for _, r := range string(data) {
			if r >= firstPrivate && r <= lastPrivate {
				s.used[r] = true
			}
		}
		for _, m := range privateEscape.FindAllSubmatch(data, -1) {
			if r, err := strconv.ParseUint(string(m[1]), 16, 32); err == nil {
				s.used[rune(r)] = true
			}
		}
	}
	for ; s.next <= lastPrivate; s.next++ {
		if !s.used[s.next] {
			s.next++
			return s.next - 1
		}
	}
	return 0
}

// replaceEscapes substitutes each surrogate escape with an escape of the same length, for example \ud83d with \ue000.
func (s *standIns) replaceEscapes(data []byte) []byte {
	s.escapes = map[string]rune{}
	out := bytes.Clone(data)
	for i := 0; i+1 < len(out); i++ {
		if out[i] != '\\' {
			continue
		}
		m := surrogateEscape.FindIndex(out[i:min(i+10, len(out))])
		if m == nil || m[0] != 0 {
			i++ // skip the escaped character
			continue
		}
		spelling := string(out[i+1 : i+m[1]])
		stand, known := s.escapes[spelling]
		if !known {
			if stand = s.choose(data); stand == 0 {
				return out
			}
			s.escapes[spelling] = stand
		}
		copy(out[i+m[1]-4:], fmt.Sprintf("%04x", stand))
		i += m[1] - 1
	}
	return out
}

// blockHeader matches the start of a block scalar whose content begins with a tab.
var blockHeader = regexp.MustCompile(`(?:^|[ \t:\-?])[|>][-+]?[ \t]*(?: #[^\n]*)?\r?\n((?:[ \t]*\r?\n)*) +\t`)

// replaceTabs substitutes the tab at the start of each block scalar, and reports whether there was one.
func (s *standIns) replaceTabs(data []byte) ([]byte, bool) {
	ends := blockHeader.FindAllIndex(data, -1)
	if len(ends) == 0 {
		return data, false
	}
	if s.tab = s.choose(data); s.tab == 0 {
		return data, false
	}
	var out []byte
	from := 0
	for _, m := range ends {
		out = utf8.AppendRune(append(out, data[from:m[1]-1]...), s.tab)
		from = m[1]
	}
	return append(out, data[from:]...), true
}

// restore undoes the substitutions. It returns the first node that has a substituted tab outside a block scalar.
func (s *standIns) restore(y *yaml.Node) (bad *yaml.Node) {
	if s.mark == 0 && s.tab == 0 && len(s.escapes) == 0 {
		return nil
	}
	// Between double quotes, the parser has turned a substituted escape into its character. Everywhere else a backslash is ordinary text, so
	// the escape is still spelled out. Each case gets its own replacement pairs.
	var escaped, text []string
	for spelling, stand := range s.escapes {
		digits := len(spelling) - 4
		half, _ := strconv.ParseUint(spelling[digits:], 16, 32) // surrogateEscape has matched these digits
		escaped = append(escaped, string(stand), string(appendChar(nil, rune(half))))
		text = append(text, `\`+spelling[:digits]+fmt.Sprintf("%04x", stand), `\`+spelling)
	}
	if s.mark != 0 {
		escaped = append(escaped, string(s.mark), "\ufeff")
		text = append(text, string(s.mark), "\ufeff")
	}
	r := restorer{tab: s.tab, escaped: strings.NewReplacer(escaped...), text: strings.NewReplacer(text...)}
	return r.visit(y)
}

// A restorer replaces the stand-ins in a parsed tree. It uses escaped for double-quoted strings, and text for all others.
type restorer struct {
	tab           rune
	escaped, text *strings.Replacer
}

func (r restorer) visit(y *yaml.Node) (bad *yaml.Node) {
	switch {
	case y.Style&yaml.DoubleQuotedStyle != 0:
		y.Value = r.escaped.Replace(y.Value)
	default:
		y.Value = r.text.Replace(y.Value)
	}
	if r.tab != 0 && strings.ContainsRune(y.Value, r.tab) {
		if y.Style&(yaml.LiteralStyle|yaml.FoldedStyle) == 0 {
			return y
		}
		y.Value = strings.ReplaceAll(y.Value, string(r.tab), "\t")
	}
	for _, c := range y.Content {
		if bad := r.visit(c); bad != nil {
			return bad
		}
	}
	return nil
}
