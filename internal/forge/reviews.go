package forge

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/google/go-github/v94/github"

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

// ReadyToMerge reports whether the pull request is ready to merge.
func (v *Review) ReadyToMerge() bool {
	if v.Draft || v.Blocked || v.Unknown {
		return false
	}
	awaited := len(v.Objectors) + len(v.Reviewers) + len(v.Teams) + len(v.Failing) + len(v.Running)
	return v.Approvals == 0 && awaited == 0
}

// Reviews returns the Review of each open pull request into base whose head branch is one of heads, keyed by that branch. Pull
// requests from forks are ignored.
func (r *Repository) Reviews(ctx context.Context, base string, heads []string) (map[string]Review, error) {
	found := map[string]*github.PullRequest{}
	_, err := r.findPullRequest(ctx, url.Values{"base": {base}}, func(p *github.PullRequest) bool {
		head := p.GetHead().GetRef()
		sameRepository := p.GetHead().GetRepo().GetFullName() == p.GetBase().GetRepo().GetFullName()
		if p.GetBase().GetRef() == base && sameRepository && slices.Contains(heads, head) {
			found[head] = p
		}
		return len(found) == len(heads) // no further page is needed
	})
	if err != nil {
		return nil, err
	}
	// GitHub says whether a pull request can be merged. On Gitea and Forgejo that has to be worked out from the branch's rules.
	var rules *branchRules
	for _, p := range found {
		isGitea := p.Mergeable != nil // GitHub does not set the field in a list
		if isGitea && !p.GetDraft() {
			rules = r.rulesOf(ctx, base)
			break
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

// review reads the reviews and checks that one pull request still waits for. rules is nil on GitHub.
func (r *Repository) review(ctx context.Context, pull *github.PullRequest, rules *branchRules) Review {
	review := Review{URL: plain(pull.GetHTMLURL()), Draft: pull.GetDraft()}
	if review.Draft {
		return review
	}
	latest, err := r.verdicts(ctx, pull.GetNumber())
	review.Unknown = err != nil
	// On GitHub, these fields have the open requests for a review. Gitea and Forgejo also list reviewers there who have responded, so
	// their requests are taken from the verdicts.
	if rules == nil {
		for _, user := range pull.RequestedReviewers {
			latest.add(reviewState{user: user.GetLogin(), state: asked})
		}
		for _, team := range pull.RequestedTeams {
			latest.add(reviewState{team: team.GetName(), state: asked})
		}
	}
	approvals := review.noteVerdicts(latest)
	switch {
	case rules != nil:
		review.Approvals = max(0, rules.Approvals-approvals)
		r.checkRules(ctx, pull.GetHead().GetSHA(), rules, &review)
	case review.ReadyToMerge():
		r.checkMergeable(ctx, pull, &review)
	}
	for _, names := range []([]string){review.Objectors, review.Reviewers, review.Teams, review.Failing, review.Running} {
		slices.Sort(names)
	}
	return review
}

// noteVerdicts adds the reviewers who have objected or not responded yet, and returns the number of approvals that count.
func (v *Review) noteVerdicts(latest verdicts) (approvals int) {
	for _, reviewer := range latest {
		switch {
		case reviewer.state == asked && reviewer.team != "":
			v.Teams = append(v.Teams, plain(reviewer.team))
		case reviewer.state == asked:
			v.Reviewers = append(v.Reviewers, plain(reviewer.user))
		case reviewer.state == objected:
			v.Objectors = append(v.Objectors, plain(reviewer.user))
		case reviewer.official:
			approvals++
		}
	}
	return approvals
}

// Review states.
const (
	approved = "APPROVED"
	objected = "CHANGES_REQUESTED"
	asked    = "REQUEST_REVIEW"
)

// A reviewState is the latest review of a user or team.
type reviewState struct {
	user, team, state string
	official          bool // an approval counts towards the required number
}

// verdicts holds at most one verdict per user or team.
type verdicts []reviewState

// add replaces the reviewer's previous verdict. A verdict without a state only removes it.
func (v *verdicts) add(next reviewState) {
	*v = slices.DeleteFunc(*v, func(before reviewState) bool { return before.user == next.user && before.team == next.team })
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
		for _, review := range found {
			official := review.Official == nil || *review.Official
			latest := reviewState{user: review.User.Login, team: review.Team.Name, state: review.State, official: official}
			switch {
			case review.Dismissed || review.State == "DISMISSED":
				latest.state = ""
			case review.State == "REQUEST_CHANGES": // Gitea's word
				latest.state = objected
			case review.State != approved && review.State != objected && review.State != asked:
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
