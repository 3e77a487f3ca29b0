package reporttest

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// internalTerm matches the terms of gitopsctr that a page must not use. Its reader needs only these: Unit, environment, service, release,
// promotion, hold, blocked, reviewed plan, stage and drift.
var internalTerm = regexp.MustCompile(`(?i)\b(?:` + strings.Join([]string{
	`converg\w+`, `reconcil\w+`, `(?:re)?appl(?:y|ies|ied|ying)`, `teardowns?`, `(?:tears?|tearing|tore|torn)(?: it| them)? down`,
	`desired`, `observ\w+`, `specifications?`, `receipts?`, `artifacts?`, `(?:un)?publi(?:sh|cat)\w*`, `(?:un)?clean`, `uids?`, `lease[ds]?`,
	`candidates?`, `partitions?`, `materiali[sz]\w+`, `evidence`, `change gates?`, `gated`, `drivers?`, `producers?`, `consumers?`, `upstream`,
	`finaliz\w+`, `(?:un)?authored`, `fingerprints?`, `payloads?`, `lineage`, `stacks?`, `stacktemplates?`, `re-stamped`,
}, "|") + `)\b`)

// notProse matches the parts of a page that may have any word. The first group of each pattern stays.
var notProse = []*regexp.Regexp{
	// a quotation below a notice
	regexp.MustCompile(`(?m)^  > .*`),
	documentFinding,
	// an error with nothing below it, which may be the text of a tool
	regexp.MustCompile(`(?m)^(?:- \*\*Error:\*\* .*\n)+(\n|-|\z)`),
	regexp.MustCompile("<!--.*?-->|<code>.*?</code>|``+ .*? ``+|``.*?``|`[^`\n]*`"),
	regexp.MustCompile(`\[[^\]\n]*\]\([^)\s]*\)|<https?://\S+>`),
	// the result of a Unit that another controller deploys
	regexp.MustCompile(`(Unit was|Units were|\|) published`),
	// the input reapply, where the fields of a team's own form are unknown
	regexp.MustCompile(`(a manual run that) reapplies`),
	// Terraform's own phrase
	regexp.MustCompile(`known after apply`),
	// the message of a tool or a check, in the row of its Unit
	regexp.MustCompile(`(?m)(\| \*\*(?:fail|fails|failed|cancelled|blocked|be blocked)\*\* \|).*`),
	// the reason that a user gave for a hold or a rollback
	regexp.MustCompile(`(?m)(^Reason:| on \d+ [A-Z]\w+:)[^|\n]*`),
}

// CheckVocabulary returns an error for each internal term that the reader of a page sees. It ignores code, links, folded parts, and the
// text of tools and users.
func CheckVocabulary(page string) error {
	text := withoutFoldedParts(withoutCodeBlocks(page))
	for _, part := range notProse {
		text = part.ReplaceAllString(text, "$1…")
	}
	var faults []error
	for line := range strings.Lines(text) {
		for _, term := range internalTerm.FindAllString(line, -1) {
			faults = append(faults, fmt.Errorf("the page has the internal term %q in: %s", term, strings.TrimSpace(line)))
		}
	}
	return errors.Join(faults...)
}

func withoutCodeBlocks(page string) string {
	var b strings.Builder
	fence := ""
	for line := range strings.Lines(page) {
		unindented := strings.TrimLeft(line, " ") // a block may be inside a list
		switch {
		case fence != "" && strings.TrimSpace(line) == fence:
			fence = ""
		case fence != "":
		case strings.HasPrefix(unindented, "```"):
			fence = unindented[:len(unindented)-len(strings.TrimLeft(unindented, "`"))]
		default:
			b.WriteString(line)
		}
	}
	return b.String()
}

// withoutFoldedParts keeps only the title of each collapsed <details> element.
func withoutFoldedParts(page string) string {
	var b strings.Builder
	depth := 0 // of the elements from the outermost collapsed one on
	for line := range strings.Lines(page) {
		if depth == 0 {
			b.WriteString(line)
		}
		switch line = strings.TrimLeft(line, " "); {
		case strings.HasPrefix(line, "<details>"), depth > 0 && strings.HasPrefix(line, "<details open>"):
			depth++
		case depth > 0 && strings.HasPrefix(line, "</details>"):
			depth--
		}
	}
	return b.String()
}
