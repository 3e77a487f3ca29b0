package reporttest

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// longestFact limits the words of the fact with which a notice begins.
const longestFact = 25

var (
	// notice matches the label and the fact of a problem, and the start of the lines below it.
	notice = regexp.MustCompile(`(?m)^- \*\*(Error|Warning|Notice):\*\* (.*)(\n  )?`)
	// documentFinding matches the finding about a field or a line of a document. It has the words of its annotation.
	documentFinding = regexp.MustCompile("(?m)^- \\*\\*\\w+:\\*\\* .*(?:field `[^`]*`|:\\d+`(?:\\]\\S*)?)\\)(?:\n  - .*)?$")
	// place matches the Units or the lines that follow a fact.
	place = regexp.MustCompile(" \\(\\[?`.*\\)$")
	// nameList matches a name, or a list of names.
	nameList = regexp.MustCompile("`[^`]+`(?:(?:,| and) `[^`]+`)*(?: and \\d+ more)?")
)

// CheckNotices returns an error for each notice of a page whose fact is too long, or has a command that belongs among its remedies. A
// list of names counts as one word. An error with nothing below it is exempt, because it may be the text of a tool, and so is a
// documentFinding.
func CheckNotices(text string) error {
	var faults []error
	for _, match := range notice.FindAllStringSubmatch(withoutCodeBlocks(text), -1) {
		label, fact, continues := match[1], place.ReplaceAllString(match[2], ""), match[3] != ""
		mayBeOfTool := label == "Error" && !continues && !strings.Contains(fact, "gitopsctr lift-hold")
		if mayBeOfTool || documentFinding.MatchString(strings.TrimSpace(match[0])) {
			continue
		}
		if words := len(strings.Fields(nameList.ReplaceAllString(fact, "NAME"))); words > longestFact {
			faults = append(faults, fmt.Errorf("a notice has %d words before its remedy, and may have %d: %s", words, longestFact, fact))
		}
		if strings.Contains(fact, "`gitopsctr ") {
			faults = append(faults, fmt.Errorf("a notice has a command in its fact: %s", fact))
		}
	}
	return errors.Join(faults...)
}
