package markdown

import (
	"cmp"
	"fmt"
	"html"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// proposalLimit keeps a pull request's body below GitHub's limit of 65,536 characters.
const proposalLimit = 60_000

// maxWarnings limits the warnings of a proposal.
const maxWarnings = 20

// ProposalBody renders the body of a candidate's pull request, omitting diffs that do not fit.
func ProposalBody(p report.Proposal) string {
	var head strings.Builder
	head.WriteString(inline(p.Lead) + "\n\n")
	head.WriteString(factList(p.Facts))
	if len(p.Commits) > 0 {
		head.WriteString(folded("The commits of this promotion", factList(p.Commits)))
	}
	head.WriteString(promotionNotes(p.Notes))
	if len(p.Warned) > 0 {
		head.WriteString("\n> [!WARNING]\n> " + inline(p.Warning) + "\n")
		for i, text := range p.Warned {
			if i == maxWarnings {
				fmt.Fprintf(&head, "> - and %d more\n", len(p.Warned)-i)
				break
			}
			head.WriteString("> - " + inline(shorten(text, 300)) + "\n")
		}
	}
	rows, diffs := proposedChanges(p.Units)
	if len(p.Units) == 0 {
		head.WriteString("\nNo Unit changes; only metadata does.\n")
	}
	next := section{name: "remark"}
	if p.Next != "" {
		next.parts = []part{{"\n" + inline(p.Next) + "\n", rankFailed}}
	}
	return page{head: head.String(), sections: []section{rows, diffs, next}, where: "See the commit."}.render(proposalLimit)
}

func factList(facts []report.Fact) string {
	var b strings.Builder
	for _, f := range facts {
		fmt.Fprintf(&b, "- %s: `%s`\n", inline(f.Name), strings.ReplaceAll(sanitize.Line(f.Value), "`", "'"))
	}
	return b.String()
}

const changesHeading = "\n### What changes\n"

// proposedChanges returns the table of changed Units and their folded diffs.
func proposedChanges(units []report.ProposedUnit) (rows, diffs section) {
	rows = section{name: "unit", open: changesHeading + "\n| Unit | Change | Why |\n| --- | --- | --- |\n"}
	byLevel := slices.ContainsFunc(units, func(u report.ProposedUnit) bool { return u.Level > 0 })
	if byLevel {
		rows.open = "\n### What changes, level by level\n\n| Level | Unit | Change | Why |\n| --- | --- | --- | --- |\n"
	}
	diffs = section{name: "diff", open: "\n"}
	for _, u := range units {
		level := ""
		if byLevel {
			level = fmt.Sprintf("| %d ", u.Level)
		}
		why := u.Reason.FirstWait().String()
		rows.parts = append(rows.parts, part{level + fmt.Sprintf("| %s | %s | %s |\n", inline(u.Unit), inline(string(u.Change)),
			inline(shorten(why, 300))), rankAttention})
		if u.Diff != "" {
			summary := html.EscapeString(sanitize.Line(u.Unit))
			diffs.addElastic(rankPlan, folded, summary, func(limit int) string { return fenced(shortenLines(u.Diff, limit), "diff") })
		}
	}
	return rows, diffs
}

// PromotionSummary is the Markdown of a promotion in the job summary; other tools read its bullets.
func PromotionSummary(p report.PromotionRecord) string {
	title := fmt.Sprintf("## Promote %s to %s\n", p.From, p.To)
	return title + promotionNotes(p.Notes) + "\n" + folded("The commits and images of this promotion", promotionBullets(p)) + "\n"
}

func promotionBullets(p report.PromotionRecord) string {
	var b strings.Builder
	observed := cmp.Or(p.SourceObserved, "None")
	fmt.Fprintf(&b, "- Source desired: `%s`\n- Source observed: `%s`\n- Specification: `%s`\n", p.SourceDesired, observed, p.Specification)
	if p.CandidateRef != "" {
		fmt.Fprintf(&b, "- Candidate: `%s` (`%s`)\n", p.CandidateRef, p.CandidateRevision)
	} else if p.PublishedRef != "" {
		fmt.Fprintf(&b, "- Published: `%s` (`%s`)\n", p.PublishedRef, p.PublishedRevision)
	}
	if len(p.Images) > 0 {
		b.WriteString("\nArtifacts:\n")
		for _, image := range p.Images {
			fmt.Fprintf(&b, "- `%s`\n", sanitize.Line(image))
		}
	}
	return b.String()
}

// maxPromotionNotes limits the notes of a promotion in Markdown. The log has all of them.
const maxPromotionNotes = 30

// promotionNotes returns the table of a promotion's content, or "".
func promotionNotes(notes []report.Note) string {
	if len(notes) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("\n| The promotion | Details |\n| --- | --- |\n")
	for _, note := range notes[:min(len(notes), maxPromotionNotes)] {
		fmt.Fprintf(&b, "| %s | %s |\n", strings.ToLower(note.Word), inline(shorten(note.Text, 800)))
	}
	if len(notes) > maxPromotionNotes {
		fmt.Fprintf(&b, "| | and %d more, see the log |\n", len(notes)-maxPromotionNotes)
	}
	return b.String()
}
