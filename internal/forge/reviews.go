package forge

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/google/go-github/v88/github"

	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
)

// A Review lists the conditions that an open pull request still waits for. Names are sorted and free of control characters.
type Review struct {
	URL   string
	Draft bool
	// Objectors asked for changes. Reviewers and Teams were asked for a review, and have not given it.
	Objectors, Reviewers, Teams []string
	// Approvals is the number of missing approvals. GitHub does not report it.
	Approvals int
	// Failing and Running are the checks that block the merge. One that has not started counts as running.
	Failing, Running []string
	// Blocked reports an unmet requirement that the forge does not name.
	Blocked bool
	// Unknown reports incomplete information.
	Unknown bool
}

// Clear reports whether the pull request is ready to merge.
func (v *Review) Clear() bool {
	return !v.Draft && !v.Blocked && !v.Unknown && v.Approvals == 0 &&
		len(v.Objectors)+len(v.Reviewers)+len(v.Teams)+len(v.Failing)+len(v.Running) == 0
}

// Reviews returns the open pull requests into base from the given branches of this repository, by branch.
func (r *Repository) Reviews(ctx context.Context, base string, heads []string) (map[string]Review, error) {
	found := map[string]*github.PullRequest{}
	_, err := r.findPullRequest(ctx, url.Values{"base": {base}}, func(p *github.PullRequest) bool {
		head := p.GetHead().GetRef()
		if p.GetBase().GetRef() == base && p.GetHead().GetRepo().GetFullName() == p.GetBase().GetRepo().GetFullName() &&
			slices.Contains(heads, head) {
			found[head] = p
		}
		return len(found) == len(heads) // no further page is needed
	})
	if err != nil {
		return nil, err
	}
	var rules *branchRules
	for _, p := range found {
		if rules == nil && !p.GetDraft() && p.Mergeable != nil { // only Gitea and Forgejo set Mergeable in a list
			rules = r.rulesOf(ctx, base)
		}
	}
	reviews := make([]Review, len(heads))
	parallel.Each(len(heads), func(i int) {
		if p := found[heads[i]]; p != nil {
			reviews[i] = r.review(ctx, p, rules)
		}
	})
	out := map[string]Review{}
	for i, head := range heads {
		if found[head] != nil {
			out[head] = reviews[i]
		}
	}
	return out, nil
}

// review inspects one pull request. rules is nil on GitHub.
func (r *Repository) review(ctx context.Context, p *github.PullRequest, rules *branchRules) Review {
	v := Review{URL: plain(p.GetHTMLURL()), Draft: p.GetDraft()}
	if v.Draft {
		return v
	}
	latest, err := r.verdicts(ctx, p.GetNumber())
	v.Unknown = err != nil
	if rules == nil { // other forges also list reviewers who have responded
		for _, user := range p.RequestedReviewers {
			latest.add(verdict{user: user.GetLogin(), state: asked})
		}
		for _, team := range p.RequestedTeams {
			latest.add(verdict{team: team.GetName(), state: asked})
		}
	}
	approvals := 0
	for _, one := range latest {
		switch {
		case one.state == asked && one.team != "":
			v.Teams = append(v.Teams, plain(one.team))
		case one.state == asked:
			v.Reviewers = append(v.Reviewers, plain(one.user))
		case one.state == objected:
			v.Objectors = append(v.Objectors, plain(one.user))
		case one.official:
			approvals++
		}
	}
	switch {
	case rules != nil:
		v.Approvals = max(0, rules.Approvals-approvals)
		r.checkRules(ctx, p.GetHead().GetSHA(), rules, &v)
	case v.Clear():
		r.checkMergeable(ctx, p, &v)
	}
	for _, names := range []([]string){v.Objectors, v.Reviewers, v.Teams, v.Failing, v.Running} {
		slices.Sort(names)
	}
	return v
}

// Review states.
const (
	approved = "APPROVED"
	objected = "CHANGES_REQUESTED"
	asked    = "REQUEST_REVIEW"
)

// A verdict is the latest review state of a user or team.
type verdict struct {
	user, team, state string
	official          bool
}

type verdicts []verdict

// add replaces the reviewer's previous verdict.
func (v *verdicts) add(next verdict) {
	*v = slices.DeleteFunc(*v, func(before verdict) bool { return before.user == next.user && before.team == next.team })
	if next.state != "" {
		*v = append(*v, next)
	}
}

// verdicts reads the reviews of a pull request in chronological order. A comment does not change a verdict.
func (r *Repository) verdicts(ctx context.Context, number int) (verdicts, error) {
	var out verdicts
	for page := 1; ; {
		var found []struct { // go-github's type lacks Gitea's fields
			User      struct{ Login string }
			Team      struct{ Name string }
			State     string
			Dismissed bool
			Official  *bool
		}
		next, err := r.get(ctx, fmt.Sprintf("list the reviews of #%d", number),
			fmt.Sprintf("pulls/%d/reviews?per_page=%d&page=%d", number, pageSize, page), &found)
		if err != nil {
			return out, err
		}
		for _, one := range found {
			latest := verdict{user: one.User.Login, team: one.Team.Name, state: one.State, official: one.Official == nil || *one.Official}
			switch {
			case one.Dismissed || one.State == "DISMISSED":
				latest.state = ""
			case one.State == "REQUEST_CHANGES": // Gitea's word
				latest.state = objected
			case one.State != approved && one.State != objected && one.State != asked:
				continue
			}
			out.add(latest)
		}
		if next <= page { // a forge without pagination repeats the page
			return out, nil
		}
		page = next
	}
}

// plain removes control characters, including bidirectional ones.
func plain(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return -1
		}
		return c
	}, text)
}
