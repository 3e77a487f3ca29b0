package document

import (
	"regexp"
	"strings"
)

// scalarTag is the YAML 1.1 type that a plain scalar resolves to.
type scalarTag uint8

const (
	tagString scalarTag = iota
	tagNull
	tagBool
	tagInt
	tagFloat
	tagTimestamp
	tagMerge
	tagValue
)

// String names the type as an error message would.
func (t scalarTag) String() string {
	return [...]string{"a string", "null", "a boolean", "an integer", "a number", "a date or time", "a merge key", "the value key"}[t]
}

// The patterns of docs/spec/documents.md.
var (
	floatPattern = anyOf(`[-+]?\d[\d_]*\.[\d_]*([eE][-+]\d+)?`, `\.\d[\d_]*([eE][-+]\d+)?`,
		`[-+]?\d[\d_]*(:[0-5]?\d)+\.[\d_]*`, `[-+]?\.(inf|Inf|INF)`, `\.(nan|NaN|NAN)`)
	intPattern       = anyOf(`[-+]?(0b[01_]+|0[0-7_]*|0x[\da-fA-F_]+|[1-9][\d_]*(:[0-5]?\d)*)`)
	timestampPattern = anyOf(`\d{4}-\d\d-\d\d`,
		`\d{4}-\d\d?-\d\d?([Tt]|[ \t]+)\d\d?:\d\d:\d\d(\.\d*)?([ \t]*(Z|[-+]\d\d?(:\d\d)?))?`)
)

func anyOf(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`^(?:` + strings.Join(patterns, "|") + `)$`)
}

// resolvePlain returns the type of a plain scalar. The emitter uses it too, to quote exactly the strings that would be read
// back as another type.
func resolvePlain(s string) scalarTag {
	switch s {
	case "", "~", "null", "Null", "NULL":
		return tagNull
	case "yes", "Yes", "YES", "no", "No", "NO", "true", "True", "TRUE", "false", "False", "FALSE",
		"on", "On", "ON", "off", "Off", "OFF":
		return tagBool
	case "<<":
		return tagMerge
	case "=":
		return tagValue
	}
	switch {
	case !strings.ContainsAny(s[:1], "+-.0123456789"):
		return tagString
	case floatPattern.MatchString(s):
		return tagFloat
	case intPattern.MatchString(s):
		return tagInt
	case timestampPattern.MatchString(s):
		return tagTimestamp
	}
	return tagString
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// span returns the number of leading bytes of s that belong to the class.
func span(s string, class func(byte) bool) int {
	for i := 0; i < len(s); i++ {
		if !class(s[i]) {
			return i
		}
	}
	return len(s)
}

func trimSign(s string) string {
	if s != "" && (s[0] == '-' || s[0] == '+') {
		return s[1:]
	}
	return s
}
