package action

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

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// driftMark is how the drift issue of an environment is found again.
func driftMark(key string) string {
	return "<!-- gitopsctr:drift " + url.Values{"key": {key}}.Encode() + " -->\n"
}

// runOnce runs a request. The drift check after a repair reuses the checks of the repair.
func (s *step) runOnce(ctx context.Context, req Request, sink report.Sink, ops Operations) (done Result, err error) {
	if req.Operation == params.Verify && s.repair.Drift != nil {
		done.Run = *s.repair.Drift
		return done, nil
	}
	if done, err = ops.Run(ctx, req, sink); done.Drift != nil {
		s.repair = done
	}
	return done, err
}

// driftIssue maintains one issue per environment, which is open until every Unit that drifted has passed a check.
func (s *step) driftIssue(ctx context.Context, p Process, req Request, run report.Run, event Event) {
	if req.Operation != params.Verify || !req.DriftIssue || event.Repository == "" || p.Forge == nil || ctx.Err() != nil {
		return
	}
	if run.Result == report.RunFailed && len(run.Units) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	if err := s.keepDriftIssue(ctx, p, req, run, event); err != nil {
		s.warn("the drift issue of " + req.Environment + " is not up to date: " + err.Error())
	}
}

func (s *step) keepDriftIssue(ctx context.Context, p Process, req Request, run report.Run, event Event) error {
	f, err := p.Forge(event.APIURL, event.Repository, req.Token.Reveal())
	if err != nil {
		return err
	}
	mark := driftMark(commentKey(p, req))
	issues, err := findIssues(ctx, f, mark, "")
	if err != nil {
		return withPermission(err)
	}
	title := "Drift in " + req.Environment
	facts := markdown.DriftFacts{Now: time.Now()}
	facts.Workflow, facts.WorkflowURL = reapplies(s.gh.Getenv("GITHUB_WORKSPACE"), event)
	var since string
	call, _ := req.Call.(*engine.VerifyRequest)
	partial := call != nil && len(call.Units) > 0 || s.repair.Drift != nil && s.gh.GetInput("partition") != ""
	if facts.Since, since = driftedSince(run, partial, issues, facts.Now); len(since) > maxSince {
		since = ""
	}
	if len(s.repair.Repaired) > 0 {
		facts.Applied = slices.DeleteFunc(slices.Clone(s.repair.Run.Units), func(u report.UnitResult) bool { return u.Outcome != report.Applied })
	}
	// Without the mark the drifted Units are unknown, and only a complete check resolves the issue.
	resolved := len(facts.Since) == 0 &&
		(len(issues) == 0 || sinceMark.MatchString(issues[0].Body) || run.Result == report.RunClean && !partial)
	body := mark + since + comments.Inert(markdown.DriftIssue(run, markdown.CommentOptions{
		ServerURL: event.ServerURL, Repository: event.Repository, FullText: event.runURL(), Limit: comments.Limit - len(mark) - len(since),
	}, facts))
	switch {
	case resolved:
		if len(issues) == 0 && len(facts.Applied) > 0 { // a closed issue records the repair
			issue, err := f.CreateIssue(ctx, title, body)
			if err != nil {
				return withPermission(err)
			}
			issues = append(issues, issue)
		}
		for _, issue := range issues {
			_, closeErr := f.CloseIssue(ctx, issue.Number, body)
			err = errors.Join(err, closeErr)
		}
	case len(report.Named(run, report.Drifted))+len(facts.Applied) == 0: // nothing new; the last plans stay
	case len(issues) == 0:
		err = s.openIssue(ctx, f, mark, title, body)
	default:
		if _, err = f.UpdateIssue(ctx, issues[0].Number, title, body); err == nil {
			err = closeSpare(ctx, f, mark, issues)
		}
	}
	return withPermission(err)
}

// maxSince bounds the mark that keeps since when Units differ.
const maxSince = 16_000

var sinceMark = regexp.MustCompile(`(?m)^<!-- gitopsctr:since (\S*) -->`)

// driftedSince returns when the drift of each Unit was first detected, and the mark that stores it in the issue. A Unit that
// was not checked keeps its entry.
func driftedSince(run report.Run, partial bool, issues []forge.Issue, now time.Time) (since map[string]time.Time, mark string) {
	before := url.Values{}
	if len(issues) > 0 {
		if m := sinceMark.FindStringSubmatch(issues[0].Body); m != nil {
			before, _ = url.ParseQuery(m[1]) // what cannot be read is not known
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

// openIssue opens the issue, and leaves one when another run did so at the same moment. An answer that was lost does not tell
// whether there is one: the next look does.
func (s *step) openIssue(ctx context.Context, f Forge, mark, title, body string) error {
	created, err := f.CreateIssue(ctx, title, body)
	if fault := (*forge.Error)(nil); err != nil && (!errors.As(err, &fault) || !fault.Unknown()) {
		return err
	}
	if err := s.pause(ctx, comments.Lag); err != nil {
		return err
	}
	issues, lookErr := findIssues(ctx, f, mark, created.Author)
	if lookErr != nil || len(issues) == 0 {
		return cmp.Or(err, lookErr)
	}
	s.say("drift is reported in " + issues[0].URL)
	return closeSpare(ctx, f, mark, issues)
}

// closeSpare closes all but the oldest issue.
func closeSpare(ctx context.Context, f Forge, mark string, issues []forge.Issue) error {
	for _, spare := range issues[1:] {
		text := mark + fmt.Sprintf("The drift is reported in #%d.\n", issues[0].Number)
		if _, err := f.CloseIssue(ctx, spare.Number, text); err != nil {
			return err
		}
	}
	return nil
}

// findIssues returns the open issues with the mark that our token's user wrote, oldest first. known is a name of that user, for a
// token that may not ask whose it is.
func findIssues(ctx context.Context, f Forge, mark, known string) ([]forge.Issue, error) {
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
		return !forge.WroteIt(i.Author, i.Bot, login) && (known == "" || i.Author != known)
	})
	slices.SortFunc(issues, func(a, b forge.Issue) int { return cmp.Compare(a.Number, b.Number) })
	return issues, nil
}

func withPermission(err error) error {
	if errors.Is(err, forge.ErrForbidden) {
		return fmt.Errorf("%w; give the job issues: write", err)
	}
	return err
}
