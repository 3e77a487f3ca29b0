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

// A DriftCheck is the result of a verify run, which compares the live resources with the desired state.
type DriftCheck struct {
	Run report.Run
	// Partial reports that only some Units of the environment were checked.
	Partial bool
	// Repaired are the Units that a drift repair applied before the check.
	Repaired []report.UnitResult
}

// driftMark returns the hidden first line that identifies the drift issue of an environment.
func driftMark(key string) string {
	return "<!-- gitopsctr:drift " + url.Values{"key": {key}}.Encode() + " -->\n"
}

// UpdateDriftIssue maintains one issue per environment, which is open until every Unit that drifted has passed a check. The issue itself
// stores the list of those Units in a hidden line (see sinceMark), so a check of only some Units does not forget the others.
func (n Notifier) UpdateDriftIssue(ctx context.Context, check DriftCheck) (err error) {
	run := n.Masked(check.Run)
	if run.Result == report.RunFailed && len(run.Units) == 0 {
		return nil // the run failed before it checked anything
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	defer func() { err = needsPermission(err, "issues: write") }()
	repo, err := n.Open()
	if err != nil {
		return err
	}
	mark := driftMark(n.key())
	issues, err := findIssues(ctx, repo, mark, "")
	if err != nil {
		return err
	}
	title := "Drift in " + n.Environment
	facts := markdown.DriftFacts{Now: time.Now(), Applied: n.Masked(report.Run{Units: check.Repaired}).Units}
	var since string
	facts.Since, since = driftedSince(run, check.Partial, issues, facts.Now)
	if len(since) > maxSince {
		since = ""
	}
	body := mark + since + comments.Escape(markdown.DriftIssue(run, n.page(comments.Limit-len(mark)-len(since)), facts))
	noDriftLeft := len(facts.Since) == 0
	nothingNew := len(report.Named(run, report.Drifted)) == 0 && len(facts.Applied) == 0
	switch {
	case noDriftLeft && mayClose(issues, check):
		if len(issues) == 0 && len(facts.Applied) > 0 { // an issue is opened and closed at once, as a record of the repair
			issue, err := repo.CreateIssue(ctx, title, body)
			if err != nil {
				return err
			}
			issues = append(issues, issue)
		}
		return closeIssues(ctx, repo, issues, body)
	case nothingNew:
		return nil // the issue keeps its last plans
	case len(issues) == 0:
		return n.openIssue(ctx, repo, mark, title, body)
	}
	if _, err := repo.UpdateIssue(ctx, issues[0].Number, title, body); err != nil {
		return err
	}
	return closeDuplicates(ctx, repo, mark, issues)
}

// mayClose reports whether the open issues may be closed, given that no Unit is known to have drifted. An issue without a
// sinceMark does not list its drifted Units, so only a clean check of all Units closes it.
func mayClose(issues []forge.Issue, check DriftCheck) bool {
	if len(issues) == 0 || sinceMark.MatchString(issues[0].Body) {
		return true
	}
	return check.Run.Result == report.RunClean && !check.Partial
}

// closeIssues closes all issues with a new body. It continues after an error.
func closeIssues(ctx context.Context, repo *forge.Repository, issues []forge.Issue, body string) (err error) {
	for _, issue := range issues {
		_, closeErr := repo.CloseIssue(ctx, issue.Number, body)
		err = errors.Join(err, closeErr)
	}
	return err
}

// maxSince limits the size of the marker that stores when drift was first detected.
const maxSince = 16_000

// sinceMark matches the hidden line of an issue that stores when the drift of each Unit was first detected.
var sinceMark = regexp.MustCompile(`(?m)^<!-- gitopsctr:since (\S*) -->`)

// driftedSince returns the Units that count as drifted, each with the time when its drift was first detected, and the line that stores them
// in the issue. These are the Units that drifted in this run, and the Units in the oldest issue that this run did not verify. A Unit that
// a check of all Units does not have at all is dropped, because it no longer exists.
func driftedSince(run report.Run, partial bool, issues []forge.Issue, now time.Time) (since map[string]time.Time, mark string) {
	before := url.Values{}
	if len(issues) > 0 {
		if m := sinceMark.FindStringSubmatch(issues[0].Body); m != nil {
			before, _ = url.ParseQuery(m[1]) // invalid entries are dropped
		}
	}
	since = map[string]time.Time{}
	next := url.Values{}
	unresolved := report.Named(run, report.Drifted)
	for unit := range before {
		i := slices.IndexFunc(run.Units, func(u report.UnitResult) bool { return u.Unit == unit })
		skipped := i < 0 && partial
		notVerified := i >= 0 && run.Units[i].Outcome != report.Verified
		if skipped || notVerified {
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
func (n Notifier) openIssue(ctx context.Context, repo *forge.Repository, mark, title, body string) error {
	created, err := repo.CreateIssue(ctx, title, body)
	failure, fromForge := errors.AsType[*forge.Error](err)
	mayExist := fromForge && failure.OutcomeUnknown()
	if err != nil && !mayExist {
		return err
	}
	if err := n.Pause(ctx, comments.Lag); err != nil {
		return err
	}
	issues, listErr := findIssues(ctx, repo, mark, created.Author)
	if listErr != nil || len(issues) == 0 {
		return cmp.Or(err, listErr)
	}
	n.Log("drift is reported in " + issues[0].URL)
	return closeDuplicates(ctx, repo, mark, issues)
}

// closeDuplicates closes all but the oldest issue.
func closeDuplicates(ctx context.Context, repo *forge.Repository, mark string, issues []forge.Issue) error {
	for _, duplicate := range issues[1:] {
		text := mark + fmt.Sprintf("The drift is reported in #%d.\n", issues[0].Number)
		if _, err := repo.CloseIssue(ctx, duplicate.Number, text); err != nil {
			return err
		}
	}
	return nil
}

// findIssues returns our open issues that start with mark, oldest first. knownAuthor, if set, also counts as our account; it is
// for tokens that cannot look up their user.
func findIssues(ctx context.Context, repo *forge.Repository, mark, knownAuthor string) ([]forge.Issue, error) {
	issues, err := repo.OpenIssues(ctx)
	if err != nil {
		return nil, err
	}
	issues = slices.DeleteFunc(issues, func(i forge.Issue) bool {
		return !strings.HasPrefix(strings.ReplaceAll(i.Body, "\r\n", "\n"), mark)
	})
	if len(issues) == 0 {
		return nil, nil
	}
	login, err := repo.Login(ctx)
	if err != nil {
		return nil, err
	}
	issues = slices.DeleteFunc(issues, func(i forge.Issue) bool {
		byKnownAuthor := knownAuthor != "" && i.Author == knownAuthor
		return !forge.IsOwnAuthor(i.Author, i.Bot, login) && !byKnownAuthor
	})
	slices.SortFunc(issues, func(a, b forge.Issue) int { return cmp.Compare(a.Number, b.Number) })
	return issues, nil
}
