package tgrun

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// StandIns describes the values that stand in for the unknown parts of planned outputs.
type StandIns struct {
	Any bool
	// Collections names the outputs in which a mapping or a list does. Only these may get other keys or lengths.
	Collections []string
}

// StandIns describes the outputs that Terragrunt has last been given.
func (u *Unit) StandIns() (found StandIns) {
	for _, e := range u.expected {
		for _, p := range e.parts {
			if p.kind == Absent {
				continue
			}
			found.Any = true
			if value := partOf(e.outputs.value(p.output), p.pointer); value != nil && (value.Kind == document.Map || value.Kind == document.List) {
				found.Collections = append(found.Collections, p.output)
			}
		}
	}
	return found
}

var (
	// lackingCollection matches the error about a key or an index that a mapping or a list lacks.
	lackingCollection = regexp.MustCompile(`This object does not have an attribute named|does not identify an element in this collection`)
	// computedOperand matches the values that Terragrunt shows if the collection or the key is the result of an expression.
	computedOperand = regexp.MustCompile(` with \S+ (as|set to) `)
)

// MayCause reports whether the stand-ins can explain an error of Terragrunt. They cannot if it has failed at a plain reference to a key or
// an index that does not exist, and that the real outputs will not have either.
func (s StandIns) MayCause(err error) bool {
	failure, ok := errors.AsType[*driver.Error](err)
	readsAbsentKey := ok && slices.ContainsFunc(plans.ErrorsIn(failure.Tail), s.readsAbsentKey)
	return s.Any && !readsAbsentKey
}

func (s StandIns) readsAbsentKey(d plans.Diagnostic) bool {
	isQuoted := func(text string) bool { return strings.Contains(d.Detail, text) }
	// A line without "dependency." may use an element of one of the collections, in a for expression.
	mayAppear := len(s.Collections) > 0 && (!isQuoted("dependency.") || slices.ContainsFunc(s.Collections, isQuoted))
	return lackingCollection.MatchString(d.Detail) && !computedOperand.MatchString(d.Detail) && !mayAppear
}
