package markdown

import (
	"cmp"
	"html"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// A Topic is one thing that a step has to say, such as the result of its deployment or the work of the next job.
type Topic struct {
	headline phrase.Headline
	body     string
	// footer is "" unless the topic is about a run.
	footer string
}

// JobSummary renders the topics of a step as one page. The first failure, or else the first topic, supplies its headline. The others
// follow below subheadings.
func JobSummary(o Options, topics ...Topic) string {
	if len(topics) == 0 {
		return ""
	}
	lead := leadOf(topics)
	text, footer := "### "+topics[lead].headline.String()+"\n"+topics[lead].body, topics[lead].footer
	for _, t := range slices.Delete(slices.Clone(topics), lead, lead+1) {
		text += "\n#### " + t.headline.String() + "\n" + t.body
		footer = cmp.Or(footer, t.footer)
	}
	return text + cmp.Or(footer, layout{Options: o, run: report.Run{SourceRevision: o.Checkout}}.footer())
}

// JobHeadline returns the first line of a JobSummary as plain text.
func JobHeadline(topics ...Topic) string {
	if len(topics) == 0 {
		return ""
	}
	return plainText(topics[leadOf(topics)].headline.String())
}

// leadOf returns the index of the topic that supplies the headline.
func leadOf(topics []Topic) int {
	return max(0, slices.IndexFunc(topics, func(t Topic) bool { return t.headline.Mark == phrase.Failed }))
}

// newTopic renders a page so that it fits limit bytes together with its heading.
func newTopic(mark phrase.Mark, title string, body page, limit int) Topic {
	return Topic{headline: phrase.Headline{Mark: mark, Text: title}, body: body.render(limit - len(heading(mark, title)))}
}

// Result is the topic of a run. It has the same parts as a Comment.
func Result(run report.Run, o Options) Topic {
	l := newLayout(run, o, SummaryLimit)
	return l.topic(l.whole())
}

func (l layout) topic(h phrase.Headline, body page) Topic {
	footer := l.footer()
	t := newTopic(h.Mark, h.Text, body, l.Limit-len(footer))
	t.footer = footer
	return t
}

// Failure is the topic of an operation that ended before it had a run.
func Failure(operation report.Operation, environment string, problems []report.Problem, o Options) Topic {
	return o.problemTopic(phrase.Failed, prose.Title(operation, environment)+" failed", problems...)
}

func (o Options) problemTopic(mark phrase.Mark, title string, problems ...report.Problem) Topic {
	risks, remarks := layout{Options: o, run: report.Run{Problems: problems}}.problems()
	return newTopic(mark, title, page{sections: []section{risks, remarks}}, nextStageLimit)
}

// Listing is the topic of a preformatted table.
func Listing(title, table string) Topic {
	return Topic{headline: phrase.Headline{Text: inline(title)}, body: "\n" + CodeBlock(table)}
}

// WithFolded returns the topic with a preformatted table in a folded part at its end.
func (t Topic) WithFolded(title, table string) Topic {
	t.body += "\n" + folded(html.EscapeString(title), CodeBlock(table))
	return t
}

// Promotion turns a PromotionSummary into a topic.
func Promotion(summary string) Topic {
	title, body, _ := strings.Cut(strings.TrimSpace(summary), "\n")
	return Topic{headline: phrase.Headline{Text: strings.TrimLeft(title, "# ")}, body: body + "\n"}
}
