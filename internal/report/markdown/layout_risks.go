package markdown

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// lostAddresses limits the addresses that the warning lists for one Unit. Its plan has more.
const lostAddresses = 20

// caution returns the warning about the losses of some Units, and about the approvals that those will need.
func (l layout) caution(units []report.UnitResult) string {
	var remedies, all []string
	names := map[string][]string{} // Units with the same remedy share a paragraph
	for _, p := range phrase.Notices(l.run) {
		if !phrase.IsLossApproval(p, units) {
			continue
		}
		text := prose.ApprovalAdvice(p.Explanation)
		if names[text] == nil {
			remedies = append(remedies, text)
		}
		names[text] = append(names[text], p.Unit)
		all = append(all, p.Unit)
	}
	paragraph := func(units []string, remedy string) string {
		return ">\n> " + prose.Names(units, 5) + " will need an approval." + remedy + "\n"
	}
	approvals := ""
	for _, text := range remedies {
		approvals += paragraph(names[text], text)
	}
	if len(approvals) > l.Limit/10 {
		approvals = paragraph(all, " The log has the remedies.")
	}
	return l.losses(units) + approvals
}

// losses returns the warning about destroyed, replaced and forgotten resources. It belongs to the head of the page, which is never
// omitted. The lines that name Units may take a tenth of the page, and their addresses another tenth. The budgets are separate so that
// the addresses of one large Unit cannot push out the name of another.
func (l layout) losses(units []report.UnitResult) string {
	units = slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool { return !phrase.IsDestructive(u) })
	unitRoom, addressRoom := l.Limit/10, l.Limit/10
	var lines []string
	for i, u := range units {
		counted := prose.Losses(u, 0)
		unitRoom -= len("> - \n") + len(counted)
		if unitRoom < 0 {
			lines = append(lines, "Not listed: "+wording.Count(len(units)-i, "more Unit")+".")
			break
		}
		line := counted
		for addresses := lostAddresses; addresses > 0; addresses /= 2 {
			if named := prose.Losses(u, addresses); len(named)-len(counted) <= addressRoom {
				line = named
				break
			}
		}
		addressRoom -= len(line) - len(counted)
		lines = append(lines, line)
	}
	switch len(lines) {
	case 0:
		return ""
	case 1:
		return "\n> [!CAUTION]\n> " + lines[0] + "\n"
	}
	return "\n> [!CAUTION]\n> - " + strings.Join(lines, "\n> - ") + "\n"
}

// problems returns the errors and warnings about the run, which go above the table, and the remarks that go below it: notices, and the
// warnings of tools. A problem that many Units share is listed once.
func (l layout) problems() (risks, remarks section) {
	return l.problemsWhere(func(report.Problem) bool { return true })
}

// problemsWhere is problems for those that match.
func (l layout) problemsWhere(matches func(report.Problem) bool) (risks, remarks section) {
	risks = section{name: "problem", open: "\n"}
	remarks = section{name: "remark", open: "\n"}
	all := slices.DeleteFunc(withoutRepeats(phrase.Notices(l.run)), func(p report.Problem) bool {
		return !matches(p) || phrase.IsLossApproval(p, l.run.Units)
	})
	if phrase.PromotesNothing(l.run) {
		all = slices.DeleteFunc(all, l.warnsOfHeldService)
	}
	severities := []report.Severity{report.Error, report.Warning, report.Notice}
	slices.SortStableFunc(all, func(a, b report.Problem) int {
		return slices.Index(severities, a.Severity) - slices.Index(severities, b.Severity)
	})
	groups := report.GroupProblems(all)
	for _, group := range groups {
		p := group.First
		item := part{"- **" + inline(wording.Capitalize(string(p.Severity))) + ":** " + l.problem(group) + "\n", rankProblem}
		if p.Severity != report.Notice && slices.Contains(l.run.Problems, p) {
			risks.parts = append(risks.parts, item)
		} else {
			remarks.parts = append(remarks.parts, item)
		}
	}
	return risks, remarks
}

// withoutRepeats removes the notice of a hold if a warning about its effect offers to lift it.
func withoutRepeats(problems []report.Problem) []report.Problem {
	var warnedOf []string
	for _, p := range problems {
		if p.Severity == report.Warning {
			warnedOf = append(warnedOf, liftedBy(p)...)
		}
	}
	return slices.DeleteFunc(slices.Clone(problems), func(p report.Problem) bool {
		holds := liftedBy(p)
		return p.Severity == report.Notice && len(holds) == 1 && slices.Contains(warnedOf, holds[0])
	})
}

// liftedBy returns the IDs of the holds that the remedies of a problem lift.
func liftedBy(p report.Problem) (holds []string) {
	if p.Explanation == nil {
		return nil
	}
	for _, r := range p.Explanation.Remedies {
		if isLift(r) {
			holds = append(holds, r.Holds...)
		}
	}
	return holds
}

// problem renders a fact, followed by the places that have it and by its remedies.
func (l layout) problem(group report.ProblemGroup) string {
	const namedPlaces = 5
	var places []string
	for _, p := range append([]report.Problem{group.First}, group.Others...) {
		if place := l.place(p); place != "" {
			places = append(places, place)
		}
	}
	where := ""
	if len(places) > 0 {
		where = " (" + wording.Some(places, namedPlaces) + ")"
	}
	switch p := group.First; {
	case p.Explanation != nil:
		return cmp.Or(l.withActors(prose).Clause(p.Explanation.Fact), "the Unit reports") + where + l.belowFact(p)
	case p.Severity == report.Error || p.Fix == "":
		return logText(report.Problem{Message: p.Message, Fix: p.Fix}.String()) + where
	default:
		return logText(p.Message) + where + "\n  - " + logText(wording.Capitalize(p.Fix))
	}
}

// logText escapes a text that was written for the log.
func logText(text string) string { return prose.Text(phrase.Fields(shorten(text, longestText))) }

// place names the Unit or the line of a problem, with a link, and its field.
func (l layout) place(p report.Problem) string {
	at := p.Position
	name, address := at.File, l.blob(at.File)
	if at.Line > 0 {
		name += ":" + strconv.Itoa(at.Line)
	}
	if at.Line > 0 && address != "" {
		address += "#L" + strconv.Itoa(at.Line)
	}
	if p.Unit != "" {
		name = p.Unit
	}
	place := link(codeSpan(shorten(name, 300)), address)
	if at.Pointer == "" {
		return place
	}
	return strings.TrimPrefix(place+", field ", ", ") + codeSpan(shorten(phrase.Field(at.Pointer), 300))
}

// command matches a command of ours in a message, up to the end of its clause. So a message must end the clause with the command.
var command = regexp.MustCompile(`gitopsctr(?: [a-z][a-z-]*){1,2} --?[a-z](?:'[^']*'|,\b|[^,;()\n])*`)

// withCommands returns a function that escapes a message, and formats its commands with code, so that they can be copied.
func withCommands(code func(string) string) func(message string) string {
	return func(message string) string {
		var b strings.Builder
		for at := command.FindStringIndex(message); at != nil; at = command.FindStringIndex(message) {
			b.WriteString(inline(message[:at[0]]) + " " + code(message[at[0]:at[1]]))
			message = message[at[1]:]
			if !strings.HasPrefix(message, ";") && !strings.HasPrefix(message, ",") {
				b.WriteString(" ")
			}
		}
		return strings.TrimSpace(b.String() + inline(message))
	}
}
