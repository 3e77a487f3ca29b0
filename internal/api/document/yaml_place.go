package document

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// placeLimit is the size of a document up to which the line of a fault is looked for.
const placeLimit = 256 << 10

// place says where a document goes wrong, in a person's words: the engine names the line in which the surrounding mapping or
// list begins, and speaks of its own tokens.
func place(fault *Error, text []byte) *Error {
	lines := bytes.SplitAfter(text, []byte("\n"))
	if m := unknownAnchor.FindStringSubmatch(fault.Message); m != nil {
		return placeAlias(fault, lines, m[1])
	}
	named := int(fault.Line)
	if named < 1 || named > len(lines) {
		return fault
	}
	if strings.HasSuffix(fault.Message, "found character that cannot start any token") || strings.Contains(fault.Message, "tab character") {
		for i := named - 1; i < min(named+1, len(lines)); i++ { // the engine may name the line before
			indent := lines[i][:len(lines[i])-len(bytes.TrimLeft(lines[i], " \t"))]
			if at := bytes.IndexByte(indent, '\t'); at >= 0 {
				fault.Line, fault.Column, fault.Message, fault.Fix = int32(i+1), int32(at+1),
					"not valid YAML: a tab in the indentation", "use spaces"
				break
			}
		}
		return fault
	}
	const noKey, noItem = "did not find expected key", "did not find expected '-' indicator"
	what := "mapping"
	switch {
	case strings.HasSuffix(fault.Message, noItem):
		what = "list"
	case !strings.HasSuffix(fault.Message, noKey):
		return fault
	}
	if line := firstBroken(lines, fault); line > named {
		fault.Message += fmt.Sprintf(": this line does not continue the %s above it", what)
		fault.Fix = "correct its indentation"
		fault.Line = int32(line)
	}
	return fault
}

var unknownAnchor = regexp.MustCompile(`unknown anchor '(.*)' referenced$`)

// placeAlias finds the first alias of an anchor that does not exist.
func placeAlias(fault *Error, lines [][]byte, name string) *Error {
	alias := regexp.MustCompile(`(?:^|[\s\[{,])(\*` + regexp.QuoteMeta(name) + `)(?:[\s\]},]|$)`)
	for i, line := range lines {
		if at := alias.FindSubmatchIndex(line); at != nil {
			fault.Line, fault.Column = int32(i+1), int32(at[2]+1)
			break
		}
	}
	fault.Message = fmt.Sprintf("not valid YAML: no anchor &%s stands before *%s", name, name)
	fault.Fix = "define it above, or put the text in quotes if it is one"
	return fault
}

// firstBroken is the number of the first line with which the document fails as the whole of it does, 0 when that is not found.
// Up to that line it is well formed, or fails in another way.
func firstBroken(lines [][]byte, fault *Error) int {
	total := 0
	for _, line := range lines {
		total += len(line)
	}
	if total > placeLimit {
		return 0
	}
	_, message, _ := strings.Cut(fault.Message, "not valid YAML: ")
	low, high := int(fault.Line), len(lines) // fails with high lines, not with low
	for low+1 < high {
		middle := (low + high) / 2
		if failsWith(bytes.Join(lines[:middle], nil), message) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

func failsWith(text []byte, message string) (fails bool) {
	defer func() {
		if recover() != nil {
			fails = false
		}
	}()
	_, err := runEngine(text, parseLimit{})
	return err != nil && strings.HasSuffix(err.Error(), message)
}
