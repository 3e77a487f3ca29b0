package shape

import (
	"fmt"
	"regexp"
)

// A Rule restricts a string. The pattern is only for the JSON Schemas; decoding calls ok, which is faster.
type Rule struct {
	// Pattern must match and not must not match: ECMA 262 syntax without lookaround, "" is no restriction.
	Pattern, Not string
	// Longest bounds the length in characters, 0 is no bound.
	Longest int
	// Says completes the sentence "… is not …".
	Says string
	OK   func(string) bool
}

// Pattern makes a rule for values that are read once a run.
func Pattern(pattern, says string) *Rule {
	re := regexp.MustCompile(pattern)
	return &Rule{Pattern: pattern, Says: says, OK: re.MatchString}
}

// Check returns an error for a string that breaks the rule.
func (r *Rule) Check(s string) error {
	if r.OK(s) {
		return nil
	}
	return fmt.Errorf("%s is not %s", Quote(s), r.Says)
}
