package reason

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// Parse reads the text of a List from a branch or a saved plan, which another release or the Python implementation may have written. A
// clause that it does not know is Opaque. The String of the result is always the given text.
func Parse(text string) (l List) {
	if text == "" {
		return nil
	}
	for clause := range strings.SplitSeq(text, Separator) {
		r := parseClause(clause)
		if r.text(stored) != clause { // for example, a number has leading zeros
			r = Reason{Detail: clause}
		}
		l = append(l, r)
	}
	return l
}

// changeKinds and clauseKinds are the kinds that Parse knows: those of branches and plans that code branches on, or that readers get in
// other words. Each has at most one fact.
var (
	changeKinds = []Kind{NewUnit, SpecChanged, FilesChanged, NewResults, NewArtifacts, ContentChanged}
	clauseKinds = slices.Concat(changeKinds, []Kind{
		UnreadableDocument, NeverDeployed, ChangedSinceDeployment, Edited, RepairsDrift, MissingDependency, ProducerFailed, ProducerBlocked,
		KnownAfterApply, AwaitsValues, WithLastValues, WithUnknownValues, PlannedWithLastValues, PlannedWithUnknownValues,
		FailsWithLastValues, DocumentsOnly,
	})
)

func parseClause(clause string) Reason {
	if wait, ok := parseWait(clause); ok {
		return Reason{Kind: Unresolved, Wait: &wait}
	}
	if r := parseAs(clauseKinds, clause); r.Kind != Opaque {
		return r
	}
	var changes List
	for item := range strings.SplitSeq(clause, itemSeparator) {
		changes = append(changes, parseAs(changeKinds, item))
	}
	if changes.Has(changeKinds...) {
		return Reason{Kind: Changes, Causes: changes}
	}
	return Reason{Detail: clause}
}

// placeholder splits a wording at its fact.
var placeholder = regexp.MustCompile(`^([^$]*)(?:\$(\w+)(.*))?$`)

// parseAs returns the reason of the first kind whose wording matches the text, or else an opaque one.
func parseAs(kinds []Kind, text string) Reason {
	for _, kind := range kinds {
		parts := placeholder.FindStringSubmatch(wordings[kind].text)
		before, fact, after := parts[1], parts[2], parts[3]
		rest, hasPrefix := strings.CutPrefix(text, before)
		value, hasSuffix := strings.CutSuffix(rest, after)
		if !hasPrefix || !hasSuffix {
			continue
		}
		if r, ok := withFact(kind, fact, value); ok {
			return r
		}
	}
	return Reason{Detail: text}
}

var nameList = regexp.MustCompile(`^([^\s,]+(?:, [^\s,]+)*)(?: and (\d{1,9}) more)?$`)

// withFact returns a reason with the value of one fact, and false if that fact cannot have the value.
func withFact(kind Kind, fact, value string) (Reason, bool) {
	switch fact {
	case "unit":
		return Reason{Kind: kind, Unit: value}, value != "" && !strings.Contains(value, " ")
	case "items":
		return Reason{Kind: kind, Causes: Text(value)}, true
	case "names":
		match := nameList.FindStringSubmatch(value)
		if match == nil {
			return Reason{}, false
		}
		more, _ := strconv.Atoi(match[2]) // 0 without that group
		return Reason{Kind: kind, Names: strings.Split(match[1], itemSeparator), More: more}, true
	}
	return Reason{Kind: kind}, value == ""
}

var waitText = regexp.MustCompile(`^([a-z ]+?)` + // the cause
	`(?:: ([^\s,]*[^\s,:]))?` + // the producer
	`(?: \((.+?)\))??` + // the detail
	`(?: \((/spec[^()]*?), ([^()]*)\))?` + // the field and the reference
	`(?: at (\S+):(\d{1,9}))?` +
	`(?:: (.+))?$`) // the hint

func parseWait(clause string) (Wait, bool) {
	match := waitText.FindStringSubmatch(clause)
	if match == nil {
		return Wait{}, false
	}
	cause := expression.Cause(match[1])
	_, known := awaitedFor[cause]
	line, _ := strconv.Atoi(match[7]) // 0 without that group
	return Wait{Cause: cause, Producer: match[2], Detail: match[3], Pointer: match[4], Expression: match[5], File: match[6], Line: line,
		Hint: match[8]}, known
}
