package document

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// parseYAML returns the root value of each document of a stream. Text that the library would wrongly refuse is hidden from it, and put
// back into the tree; see standIn.
func parseYAML(file string, data []byte, limit parseLimit) (roots []*yaml.Node, err error) {
	if err := checkYAMLText(file, data); err != nil {
		return nil, err
	}
	defer func() {
		if r := recover(); r != nil {
			roots = nil
			err = &Error{File: file, Message: fmt.Sprintf("the YAML parser cannot read this: %v", r)}
		}
	}()
	text := hideRefused(normalizeVersion(data))
	roots, err = runParser(text, limit)
	// The parser refuses a tab at the start of a block scalar, so try again with stand-ins for such tabs. The parser has no error types, which
	// leaves only its message to recognize the case. If the second attempt finds a syntax error too, the first error is reported.
	if err != nil && strings.Contains(err.Error(), "a tab") {
		if again, againErr := runParser(hideTabs(text), limit); againErr == nil || errors.Is(againErr, errTooManyTokens) {
			roots, err = again, againErr
		}
	}
	if errors.Is(err, errTooManyTokens) {
		return nil, tooManyValues(file, limit.values)
	}
	if err != nil {
		return nil, locateError(parserError(file, err), text)
	}
	for _, root := range roots {
		if bad := reveal(root); bad != nil {
			return nil, &Error{File: file, Line: int32(bad.Line), Column: int32(bad.Column),
				Message: "not valid YAML: a tab in the indentation", Fix: "use spaces"}
		}
	}
	markNonSpecific(text, roots)
	return roots, nil
}

// runParser parses all documents of a stream.
func runParser(text []byte, limit parseLimit) (roots []*yaml.Node, err error) {
	in := &limitedInput{text: bytes.NewReader(text), limit: limit}
	in.decoder = yaml.NewDecoder(in)
	for {
		var document yaml.Node
		switch err := in.decoder.Decode(&document); {
		case in.exceeded:
			return nil, errTooManyTokens
		case errors.Is(err, io.EOF):
			return roots, nil
		case err != nil:
			return nil, err
		case limit.perDocument:
			in.start = in.tokens()
		}
		roots = append(roots, document.Content...)
	}
}

var parserMessage = regexp.MustCompile(`^yaml: (?:line ([0-9]+): )?(.*)$`)

// parserError converts an error of the parser.
func parserError(file string, err error) *Error {
	out := &Error{File: file, Message: "not valid YAML: " + err.Error()}
	if m := parserMessage.FindStringSubmatch(err.Error()); m != nil {
		out.Message = "not valid YAML: " + m[2]
		if line, err := strconv.ParseInt(m[1], 10, 32); err == nil {
			out.Line = int32(line)
		}
	}
	return out
}

var versionDirective = regexp.MustCompile(`^%YAML +1\.[0-9]+`)

// normalizeVersion rewrites a %YAML 1.x directive before the first content to 1.1, which the parser accepts. It pads the directive with
// spaces, so that positions do not change.
func normalizeVersion(data []byte) []byte {
	at := 0
	for line := range bytes.Lines(data) {
		text := bytes.TrimLeft(line, " ")
		isContent := len(bytes.TrimSpace(text)) > 0 && text[0] != '#' && line[0] != '%'
		if isContent {
			return data
		}
		if m := versionDirective.Find(line); m != nil {
			out := bytes.Clone(data)
			copy(out[at:], "%YAML 1.1")
			for i := at + len("%YAML 1.1"); i < at+len(m); i++ {
				out[i] = ' '
			}
			return out
		}
		at += len(line)
	}
	return data
}

// isEmptyDocument reports whether a document holds nothing but an untagged null.
func isEmptyDocument(root *yaml.Node) bool {
	return root.Kind == yaml.ScalarNode && root.Style == 0 && resolvePlain(root.Value) == tagNull
}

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
