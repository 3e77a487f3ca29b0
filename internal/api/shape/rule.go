package shape

import (
	"fmt"
	"regexp"
)

// A Rule restricts a string. The published JSON Schemas use its patterns. The decoders call OK instead, which may be a faster
// equivalent.
type Rule struct {
	// A valid string matches Pattern and does not match Not. Both use ECMA 262 syntax without lookaround, and "" is no restriction.
	Pattern, Not string
	// Longest bounds the length in characters, 0 is no bound.
	Longest int
	// Description describes a valid string for error messages. It completes the sentence "VALUE is not …".
	Description string
	OK          func(string) bool
	// Fix returns the remedy for an invalid string. It may be nil.
	Fix func(string) string
}

// Pattern returns a rule that checks a regular expression. Values that are checked often in a run should have a handwritten OK
// instead.
func Pattern(pattern, says string) *Rule { return Compiled(Rule{Pattern: pattern, Description: says}) }

// Compiled returns r with an OK function that checks Pattern, Not and Longest.
func Compiled(r Rule) *Rule {
	must := regexp.MustCompile(r.Pattern)
	mustNot := regexp.MustCompile(r.Not)
	r.OK = func(s string) bool {
		if r.Longest != 0 && len(s) > r.Longest {
			return false
		}
		return must.MatchString(s) && (r.Not == "" || !mustNot.MatchString(s))
	}
	return &r
}

// Check returns an error for a string that breaks the rule.
func (r *Rule) Check(s string) error {
	if r.OK(s) {
		return nil
	}
	return fmt.Errorf("%s is not %s", Quote(s), r.Description)
}
