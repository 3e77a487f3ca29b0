package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// A DriftCheck is the result of a verify.
type DriftCheck struct {
	Run report.Run
	// Partial reports that only some Units of the environment were checked.
	Partial bool
	// Repaired are the Units that a drift repair applied before the check.
	Repaired []report.UnitResult
	// Workspace is the checkout, which is searched for a workflow that reapplies a Unit.
	Workspace string
}

// driftMark identifies the drift issue of an environment.
func driftMark(key string) string {
	return "<!-- gitopsctr:drift " + url.Values{"key": {key}}.Encode() + " -->\n"
}

// UpdateDriftIssue maintains one issue per environment, which is open until every Unit that drifted has passed a check.
func (n Notifier) UpdateDriftIssue(ctx context.Context, check DriftCheck) (err error) {
	run, partial := check.Run, check.Partial
	if run.Result == report.RunFailed && len(run.Units) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	defer func() { err = needsPermission(err, "issues: write") }()
	f, err := n.Open()
	if err != nil {
		return err
	}
	mark := driftMark(n.key())
	issues, err := findIssues(ctx, f, mark, "")
	if err != nil {
		return err
	}
	title := "Drift in " + n.Environment
	facts := markdown.DriftFacts{Now: time.Now(), Applied: check.Repaired}
	facts.Workflow, facts.WorkflowURL = n.reapplyWorkflow(check.Workspace)
	var since string
	if facts.Since, since = driftedSince(run, partial, issues, facts.Now); len(since) > maxSince {
		since = ""
	}
	// Without the mark the drifted Units are unknown, and only a complete check resolves the issue.
	resolved := len(facts.Since) == 0 &&
		(len(issues) == 0 || sinceMark.MatchString(issues[0].Body) || run.Result == report.RunClean && !partial)
	body := mark + since + comments.Escape(markdown.DriftIssue(run, n.page(comments.Limit-len(mark)-len(since)), facts))
	switch {
	case resolved:
		if len(issues) == 0 && len(facts.Applied) > 0 { // a closed issue records the repair
			issue, err := f.CreateIssue(ctx, title, body)
			if err != nil {
				return err
			}
			issues = append(issues, issue)
		}
		for _, issue := range issues {
			_, closeErr := f.CloseIssue(ctx, issue.Number, body)
			err = errors.Join(err, closeErr)
		}
	case len(report.Named(run, report.Drifted))+len(facts.Applied) == 0: // nothing new; the last plans stay
	case len(issues) == 0:
		err = n.openIssue(ctx, f, mark, title, body)
	default:
		if _, err = f.UpdateIssue(ctx, issues[0].Number, title, body); err == nil {
			err = closeDuplicates(ctx, f, mark, issues)
		}
	}
	return err
}

// maxSince limits the size of the marker that stores when drift was first detected.
const maxSince = 16_000

var sinceMark = regexp.MustCompile(`(?m)^<!-- gitopsctr:since (\S*) -->`)

// driftedSince returns when the drift of each Unit was first detected, and the mark that stores it in the issue. A Unit that
// was not checked keeps its entry.
func driftedSince(run report.Run, partial bool, issues []forge.Issue, now time.Time) (since map[string]time.Time, mark string) {
	before := url.Values{}
	if len(issues) > 0 {
		if m := sinceMark.FindStringSubmatch(issues[0].Body); m != nil {
			before, _ = url.ParseQuery(m[1]) // invalid entries are dropped
		}
	}
	since, next := map[string]time.Time{}, url.Values{}
	unresolved := report.Named(run, report.Drifted)
	for unit := range before {
		i := slices.IndexFunc(run.Units, func(u report.UnitResult) bool { return u.Unit == unit })
		if i < 0 && partial || i >= 0 && run.Units[i].Outcome != report.Verified {
			unresolved = append(unresolved, unit)
		}
	}
	for _, unit := range unresolved {
		at, err := time.Parse(time.RFC3339, before.Get(unit))
		if err != nil {
			at = now
		}
		since[unit] = at
		next.Set(unit, at.UTC().Format(time.RFC3339))
	}
	return since, "<!-- gitopsctr:since " + next.Encode() + " -->\n"
}

// openIssue creates the issue, then lists issues again to detect a concurrent run or a lost response.
func (n Notifier) openIssue(ctx context.Context, f *forge.Repository, mark, title, body string) error {
	created, err := f.CreateIssue(ctx, title, body)
	if refused := (*forge.Error)(nil); err != nil && (!errors.As(err, &refused) || !refused.Unknown()) {
		return err
	}
	if err := n.Pause(ctx, comments.Lag); err != nil {
		return err
	}
	issues, listErr := findIssues(ctx, f, mark, created.Author)
	if listErr != nil || len(issues) == 0 {
		return cmp.Or(err, listErr)
	}
	n.Log("drift is reported in " + issues[0].URL)
	return closeDuplicates(ctx, f, mark, issues)
}

// closeDuplicates closes all but the oldest issue.
func closeDuplicates(ctx context.Context, f *forge.Repository, mark string, issues []forge.Issue) error {
	for _, duplicate := range issues[1:] {
		text := mark + fmt.Sprintf("The drift is reported in #%d.\n", issues[0].Number)
		if _, err := f.CloseIssue(ctx, duplicate.Number, text); err != nil {
			return err
		}
	}
	return nil
}

// findIssues returns our open issues with the marker, oldest first. known is our login if the token cannot look it up.
func findIssues(ctx context.Context, f *forge.Repository, mark, known string) ([]forge.Issue, error) {
	issues, err := f.OpenIssues(ctx)
	if err != nil {
		return nil, err
	}
	issues = slices.DeleteFunc(issues, func(i forge.Issue) bool {
		return !strings.HasPrefix(strings.ReplaceAll(i.Body, "\r\n", "\n"), mark)
	})
	if len(issues) == 0 {
		return nil, nil
	}
	login, err := f.Login(ctx)
	if err != nil {
		return nil, err
	}
	issues = slices.DeleteFunc(issues, func(i forge.Issue) bool {
		return !forge.IsOwnAuthor(i.Author, i.Bot, login) && (known == "" || i.Author != known)
	})
	slices.SortFunc(issues, func(a, b forge.Issue) int { return cmp.Compare(a.Number, b.Number) })
	return issues, nil
}
