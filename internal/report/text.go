package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Text is a clause whose names and other values are kept apart from its prose. A page formats them, and a log prints them plainly.
type Text []Span

// A Span is a part of a Text.
type Span struct {
	Kind SpanKind
	// Values has the names of a list, nothing for a date, and otherwise one text.
	Values []string
	At     time.Time
}

// A SpanKind decides how a Span is printed.
type SpanKind int

// The kinds of Span.
const (
	ProseSpan SpanKind = iota
	CodeSpan
	OptionSpan
	NamesSpan
	AllNamesSpan
	DateSpan
)

// formatPart matches a backtick, a verb, or the words between them.
var formatPart = regexp.MustCompile("`|%[^a-zA-Z%]*[a-zA-Z%]?|[^`%]+")

// Textf formats a Text. In the format, backticks enclose code, and verbs have no argument index. An argument is a value, whose backticks
// mean nothing. An argument that is a Text keeps its spans.
func Textf(format string, arguments ...any) (text Text) {
	if false {
		_ = fmt.Sprintf(format, arguments...) // makes go vet check the callers
	}
	kind, other := ProseSpan, CodeSpan
	for _, part := range formatPart.FindAllString(format, -1) {
		switch {
		case part == "`":
			kind, other = other, kind
		case part == "%%":
			text = text.with(kind, "%")
		case part[0] != '%' || len(arguments) == 0:
			text = text.with(kind, part)
		default:
			if inner, isText := arguments[0].(Text); isText && kind == ProseSpan {
				text = append(text, inner...)
			} else {
				text = text.with(kind, fmt.Sprintf(part, arguments[0]))
			}
			arguments = arguments[1:]
		}
	}
	return text
}

// with appends words, to the last span if that has the same kind.
func (t Text) with(kind SpanKind, words string) Text {
	if words == "" {
		return t
	}
	if last := len(t) - 1; last >= 0 && t[last].Kind == kind {
		t, words = t[:last], t[last].Values[0]+words
	}
	return append(t, Span{Kind: kind, Values: []string{words}})
}

// Names is a list of names. A page shows five, and a log ten; both count the others.
func Names(names []string) Text { return Text{{Kind: NamesSpan, Values: names}} }

// AllNames is a list that a log prints in full.
func AllNames(names []string) Text { return Text{{Kind: AllNamesSpan, Values: names}} }

// Option is the name of an option. A page shows the Action's input, and a log the flag.
func Option(name string) Text { return Text{{Kind: OptionSpan, Values: []string{name}}} }

// Day is a date. A log also has its year and time.
func Day(t time.Time) Text { return Text{{Kind: DateSpan, At: t.UTC()}} }

// String returns the text for a log.
func (t Text) String() string {
	var b strings.Builder
	for _, span := range t {
		switch span.Kind {
		case ProseSpan, CodeSpan, AllNamesSpan:
			b.WriteString(wording.List(span.Values))
		case OptionSpan:
			b.WriteString("--" + span.Values[0])
		case NamesSpan:
			b.WriteString(wording.Some(span.Values, 10))
		case DateSpan:
			b.WriteString(span.At.Format("2006-01-02 15:04 UTC"))
		}
	}
	return b.String()
}

func (t Text) namingOptions(name func(option string) Text) (named Text) {
	for _, span := range t {
		if span.Kind == OptionSpan && name(span.Values[0]) != nil {
			named = append(named, name(span.Values[0])...)
		} else {
			named = append(named, span)
		}
	}
	return named
}

func (t Text) masked(hide func(string) string) Text {
	t = slices.Clone(t)
	for i := range t {
		t[i].Values = masked(t[i].Values, hide, maskedText)
	}
	return t
}
