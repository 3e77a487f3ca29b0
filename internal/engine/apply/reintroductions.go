package apply

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A Reintroduction is a part of a rolled-back release that some Units get again.
type Reintroduction struct {
	Units []string
	// subject names the part, and reason is that of its rollback.
	subject report.Text
	reason  string
}

// Reintroductions groups the returns of an environment for messages. Each Unit is listed once, with its first return.
func Reintroductions(environment string, returns []history.ReintroducedChange) (reintroductions []Reintroduction) {
	listed := map[string]bool{}
	for _, r := range returns {
		if listed[r.Unit] {
			continue
		}
		listed[r.Unit] = true
		subject := DescribeRelease(environment, r.Rollback)
		if !r.Content {
			subject = report.Textf("%s of %s", describeSettings(r.Settings), subject)
		}
		isSame := func(c Reintroduction) bool {
			return c.subject.String() == subject.String() && c.reason == r.Rollback.Reason
		}
		if i := slices.IndexFunc(reintroductions, isSame); i >= 0 {
			reintroductions[i].Units = append(reintroductions[i].Units, r.Unit)
		} else {
			reintroductions = append(reintroductions, Reintroduction{Units: []string{r.Unit}, subject: subject, reason: r.Rollback.Reason})
		}
	}
	return reintroductions
}

// Explain says that a cause, such as "this", brings the release back.
func (c Reintroduction) Explain(cause report.Text) *report.Explanation {
	return report.Explain("for %s, %s brings back %s", report.Names(c.Units), cause, c.subject).Quoting(c.reason)
}

// DescribeRelease names the release that a rollback withdrew, for use in a sentence.
func DescribeRelease(environment string, r holds.Rollback) report.Text {
	return report.Textf("the release that `%s` rolled back on %s", environment, report.Day(r.Commit.Time()))
}

func describeSettings(pointers []string) report.Text {
	var names []string
	for _, pointer := range pointers {
		tokens, _ := document.ParsePointer(pointer) // they are the pointers of a spec's fields
		names = append(names, strings.Join(tokens, "."))
	}
	if len(names) == 1 {
		return report.Textf("the setting `%s`", names[0])
	}
	return report.Textf("the settings %s", report.Names(names))
}
