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

// A Review is an open pull request and what its merge waits for, as far as the forge tells. Names are sorted, as people chose them, and
// without characters that could change what stands beside them.
type Review struct {
	URL   string
	Draft bool
	// Objectors asked for changes. Reviewers and Teams were asked for a review, and have not given it.
	Objectors, Reviewers, Teams []string
	// Approvals is how many more the base branch requires. GitHub does not say.
	Approvals int
	// Failing and Running are checks that hold the merge back. One that has not started counts as running.
	Failing, Running []string
	// Held tells that the base branch requires something that the forge does not name.
	Held bool
	// Unknown tells that the forge could not say everything.
	Unknown bool
}

// Clear tells that nothing but the merge is missing.
func (v *Review) Clear() bool {
	return !v.Draft && !v.Held && !v.Unknown && v.Approvals == 0 &&
		len(v.Objectors)+len(v.Reviewers)+len(v.Teams)+len(v.Failing)+len(v.Running) == 0
}

// Reviews are the open pull requests into base from heads, which are branches of this repository, by head. It asks for one list, and for
// the reviews of each that is no draft. What the base branch requires is asked for where the answer can matter.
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
		if rules == nil && !p.GetDraft() && p.Mergeable != nil { // in a list only Gitea and Forgejo say so, and they judge by these rules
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

// review looks at one pull request. rules are nil on GitHub, which judges by itself.
func (r *Repository) review(ctx context.Context, p *github.PullRequest, rules *branchRules) Review {
	v := Review{URL: plain(p.GetHTMLURL()), Draft: p.GetDraft()}
	if v.Draft {
		return v
	}
	said, err := r.verdicts(ctx, p.GetNumber())
	v.Unknown = err != nil
	if rules == nil { // others list those too who have answered
		for _, user := range p.RequestedReviewers {
			said.add(verdict{user: user.GetLogin(), state: asked})
		}
		for _, team := range p.RequestedTeams {
			said.add(verdict{team: team.GetName(), state: asked})
		}
	}
	approvals := 0
	for _, one := range said {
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
		r.judgement(ctx, p, &v)
	}
	for _, names := range []([]string){v.Objectors, v.Reviewers, v.Teams, v.Failing, v.Running} {
		slices.Sort(names)
	}
	return v
}

// What a reviewer said last, or is to say.
const (
	approved = "APPROVED"
	objected = "CHANGES_REQUESTED"
	asked    = "REQUEST_REVIEW"
)

// A verdict is the last word of a user or of a team.
type verdict struct {
	user, team, state string
	official          bool
}

type verdicts []verdict

// add has a word take the place of what the same one said before.
func (v *verdicts) add(next verdict) {
	*v = slices.DeleteFunc(*v, func(before verdict) bool { return before.user == next.user && before.team == next.team })
	if next.state != "" {
		*v = append(*v, next)
	}
}

// verdicts reads the reviews of a pull request, which come in the order of time. A comment takes nothing back.
func (r *Repository) verdicts(ctx context.Context, number int) (verdicts, error) {
	var out verdicts
	for page := 1; ; {
		var found []struct { // the library does not know all that Gitea says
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
			said := verdict{user: one.User.Login, team: one.Team.Name, state: one.State, official: one.Official == nil || *one.Official}
			switch {
			case one.Dismissed || one.State == "DISMISSED":
				said.state = ""
			case one.State == "REQUEST_CHANGES": // Gitea's word
				said.state = objected
			case one.State != approved && one.State != objected && one.State != asked:
				continue
			}
			out.add(said)
		}
		if next <= page { // a forge without pages names the same one again
			return out, nil
		}
		page = next
	}
}

// plain is a text without control characters, and without those that turn the direction of what follows.
func plain(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return -1
		}
		return c
	}, text)
}
