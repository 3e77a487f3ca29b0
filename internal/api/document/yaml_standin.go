package document

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// standIn hides text from the parser that it refuses, but that stored documents have: the escapes of surrogates, the escape \/, U+FEFF,
// and a tab at the start of a block scalar. It replaces the backslash of an escape, which preserves positions. In place of a character,
// it is followed by a letter. It is a noncharacter, and is itself hidden in the same way.
const standIn = "\ufdd0"

const hiddenTab = standIn + "t"

var (
	// refusedText also matches an escaped backslash, so that its second half does not start an escape.
	refusedText = regexp.MustCompile(`\\(?:\\|/|(?:u|U0000)(?i:d[89a-f][0-9a-f]{2}|fdd0))|[\x{feff}\x{fdd0}]`)
	hiddenText  = regexp.MustCompile(`\x{fdd0}(?:(?:u|U0000)[0-9a-fA-F]{4}|.)`)
	// blockHeader matches the start of a block scalar whose content begins with a tab.
	blockHeader = regexp.MustCompile(`((?:^|[ \t:\-?])[|>][-+]?[ \t]*(?: #[^\n]*)?\r?\n(?:[ \t]*\r?\n)* +)\t`)
)

// hideRefused replaces the refused text other than tabs. It drops a byte order mark at the start.
func hideRefused(data []byte) []byte {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	has := func(text string) bool { return bytes.Contains(data, []byte(text)) }
	if !has(`\`) && !has("\ufeff") && !has(standIn) {
		return data // much faster than the search below, and than bytes.ContainsAny
	}
	return refusedText.ReplaceAllFunc(data, func(text []byte) []byte {
		switch string(text) {
		case `\\`:
			return text
		case "\ufeff":
			return []byte(standIn + "m")
		case standIn:
			return []byte(standIn + "s")
		}
		return append([]byte(standIn), text[1:]...)
	})
}

// hideTabs replaces the tab at the start of each block scalar.
func hideTabs(data []byte) []byte { return blockHeader.ReplaceAll(data, []byte("${1}"+hiddenTab)) }

// reveal puts the hidden text back into a tree. It returns the first node that has a hidden tab outside a block scalar, or nil.
func reveal(y *yaml.Node) (indented *yaml.Node) {
	if y.Style&(yaml.LiteralStyle|yaml.FoldedStyle) == 0 && strings.Contains(y.Value, hiddenTab) {
		return y
	}
	if strings.Contains(y.Value, standIn) {
		y.Value = hiddenText.ReplaceAllStringFunc(y.Value, func(text string) string {
			return revealed(strings.TrimPrefix(text, standIn), y.Style&yaml.DoubleQuotedStyle != 0)
		})
	}
	for _, c := range y.Content {
		if indented := reveal(c); indented != nil {
			return indented
		}
	}
	return nil
}

// revealed returns the text that the stand-in before code has hidden. Only double quotes give an escape its meaning.
func revealed(code string, doubleQuoted bool) string {
	if char, ok := map[string]string{"m": "\ufeff", "s": standIn, "t": "\t"}[code]; ok {
		return char
	}
	if !doubleQuoted {
		return `\` + code
	}
	if r, err := strconv.ParseInt(code[1:], 16, 32); err == nil {
		return string(appendChar(nil, rune(r)))
	}
	return code
}
