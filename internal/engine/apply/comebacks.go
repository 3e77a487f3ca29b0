package apply

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A Comeback is a part of a rolled-back release that some Units get again.
type Comeback struct {
	Units []string
	// Subject names the part, for use in a sentence.
	Subject string
	// first is the return of the first Unit, in the environment.
	first       history.Return
	environment string
}

// Comebacks groups the returns of an environment for messages. Each Unit is listed once, with its first return.
func Comebacks(environment string, returns []history.Return) (comebacks []Comeback) {
	listed := map[string]bool{}
	for _, r := range returns {
		if listed[r.Unit] {
			continue
		}
		listed[r.Unit] = true
		subject := DescribeRelease(environment, r.Rollback)
		if !r.Content {
			subject = describeSettings(r.Settings) + " of " + subject
		}
		if i := slices.IndexFunc(comebacks, func(c Comeback) bool { return c.Subject == subject }); i >= 0 {
			comebacks[i].Units = append(comebacks[i].Units, r.Unit)
		} else {
			comebacks = append(comebacks, Comeback{Units: []string{r.Unit}, Subject: subject, first: r, environment: environment})
		}
	}
	return comebacks
}

// Message says that a cause, such as "this", brings the release back.
func (c Comeback) Message(cause string) string {
	return fmt.Sprintf("%s: %s brings back %s", wording.Some(c.Units, 10), cause, c.Subject)
}

// Explain is Message in the words of a page.
func (c Comeback) Explain(cause report.Text) *report.Explanation {
	lead := report.Textf("%s gives %s", cause, report.Names(c.Units))
	if c.first.Content {
		return ExplainReturn(lead, c.environment, c.first.Rollback)
	}
	return ExplainReturn(report.Textf("%s settings of", lead), c.environment, c.first.Rollback).Quoting(describeSettings(c.first.Settings))
}

// ExplainReturn is DescribeRelease in the words of a page, after a lead.
func ExplainReturn(lead report.Text, environment string, r holds.Rollback) *report.Explanation {
	return report.Explain("%s the release that `%s` rolled back on %s", lead, environment, report.Day(r.Commit.Time())).Quoting(r.Reason)
}

// DescribeRelease names the release that a rollback withdrew, for use in a sentence.
func DescribeRelease(environment string, r holds.Rollback) string {
	return fmt.Sprintf("the release that %s rolled back on %s (%s)", environment, r.Commit.Time().UTC().Format(time.DateOnly), r.Reason)
}

func describeSettings(pointers []string) string {
	var names []string
	for _, pointer := range pointers {
		tokens, _ := document.ParsePointer(pointer) // they are the pointers of a spec's fields
		names = append(names, strings.Join(tokens, "."))
	}
	if len(names) == 1 {
		return "the setting " + names[0]
	}
	return "the settings " + wording.Some(names, 5)
}
