package markdown

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// changeWords has the mark of each state, and its words before the environments in a headline.
//
//exhaustive:enforce
var changeWords = map[report.ChangeState]struct {
	mark  phrase.Mark
	words string
}{
	report.ChangeLive:       {phrase.Settled, "live in"},
	report.ChangePublished:  {phrase.Settled, "published for"},
	report.ChangeReverted:   {phrase.Paused, "reverted in"},
	report.ChangeWaiting:    {phrase.Waiting, "not yet in"},
	report.ChangeUnknown:    {phrase.Risky, "unknown in"},
	report.ChangeHeld:       {phrase.Paused, "on hold in"},
	report.ChangeRolledBack: {phrase.Paused, "rolled back in"},
	report.ChangeFailed:     {phrase.Failed, "failed in"},
}

// serviceColumns limits the columns of services in one table.
const serviceColumns = 3

// Environments renders the comment that says where the change of a merged pull request is live.
func Environments(c report.Change, environments []string, o Options) string {
	p := page{head: changeHeadline(c, environments), where: "`gitopsctr status` lists all."}
	for groups := range slices.Chunk(c.ByService(environments), serviceColumns) {
		columns := []string{"Environment"}
		for _, g := range groups {
			columns = append(columns, prose.Names(g.Services, serviceColumns))
		}
		table := newTable(columns...)
		for i, name := range environments {
			cells := []string{inline(name)}
			for _, g := range groups {
				cells = append(cells, o.placeCell(g.Places[i]))
			}
			table.addRow(rankAttention, cells...)
		}
		p.sections = append(p.sections, table)
	}
	footer := "\ngitopsctr · commit " + o.site().commitLink(c.Commit)
	if o.FullText != "" {
		footer += " · checked by " + link("this run", o.FullText)
	}
	return p.render(o.limit(CommentLimit)-len(footer)-1) + footer + "\n"
}

// changeHeadline groups the environments by the most urgent state of their services.
func changeHeadline(c report.Change, environments []string) string {
	states := map[string]report.ChangeState{}
	var worst report.ChangeState
	for _, p := range c.Places {
		if p.State.Outranks(states[p.Environment]) {
			states[p.Environment] = p.State
		}
		if p.State.Outranks(worst) {
			worst = p.State
		}
	}
	var clauses []string
	for _, state := range report.ChangeStates {
		names := slices.DeleteFunc(slices.Clone(environments), func(name string) bool { return states[name] != state })
		if len(names) > 0 {
			clauses = append(clauses, changeWords[state].words+" "+prose.Names(names, 5))
		}
	}
	return heading(cmp.Or(changeWords[worst].mark, phrase.Settled), wording.Capitalize(cmp.Or(strings.Join(clauses, "; "), "no Unit is affected")))
}

func (o Options) placeCell(p report.Place) string {
	if p.State == "" {
		return "not affected"
	}
	minute := func(at time.Time) string { return at.UTC().Format("2 January, 15:04 UTC") }
	if r := p.Remedy; r != nil && r.Operation == remedy.Promote {
		byService := *r
		byService.Covered = nil // the services may gain Units while the comment stands
		p.Remedy = &byService
	}
	text := o.withActors(o.advising(prose)).Place(p, func(at time.Time) string { return "on " + minute(at) })
	if p.Remedy != nil && o.advisesPlanFirst(*p.Remedy) {
		text += ", and then with " + codeSpan(string(dispatch.Promote))
	}
	if p.State.Runs() && !p.Time.IsZero() {
		text += " since " + minute(p.Time)
	}
	if p.Failure != nil && o.site().workflowRun(p.Failure.RunURL) != "" {
		text += " · " + link("log", p.Failure.RunURL)
	}
	return string(changeWords[p.State].mark) + " " + strings.NewReplacer(`\|`, `\|`, "|", `\|`).Replace(text) // a code span may have a bar
}

// advisesPlanFirst reports whether a remedy is worded as the form's plan of a promotion, which deploys nothing yet.
func (o Options) advisesPlanFirst(r remedy.Remedy) bool {
	return o.Workflow.Generated && o.Workflow.Form.Serves(r.Environment) && o.Workflow.runOf(r).Operation() == dispatch.PlanPromotion
}
