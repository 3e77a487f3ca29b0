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
