package forge

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/google/go-github/v94/github"
)

// A PullRequest proposes to merge Head into Base, two branches of the repository.
type PullRequest struct {
	Number      int
	Head, Base  string
	Title, Body string
	URL         string
}

// A Proposal describes where a pull request comes from, and whether it is open, closed or merged.
type Proposal struct {
	// HeadRepository and BaseRepository are "owner/name", or "" if deleted.
	HeadRepository, BaseRepository string
	// HeadRef is empty if the head is not a branch.
	HeadRef, BaseRef string
	// HeadSHA is the head commit. Merge is the merge commit, which may be outdated or missing while the pull request is open.
	HeadSHA, Merge string
	Closed, Merged bool
}

// targetOf returns the branch that a pull request is merged into. In a stack, its own base is the branch of the one below it.
func targetOf(p *github.PullRequest) string {
	return cmp.Or(p.GetStack().GetBase().GetRef(), p.GetBase().GetRef())
}

// PullRequest returns the origin and state of a pull request.
func (r *Repository) PullRequest(ctx context.Context, number int) (Proposal, error) {
	found, err := r.readPullRequest(ctx, number)
	if err != nil {
		return Proposal{}, err
	}
	p := Proposal{
		HeadRepository: found.GetHead().GetRepo().GetFullName(), BaseRepository: found.GetBase().GetRepo().GetFullName(),
		HeadRef: found.GetHead().GetRef(), BaseRef: targetOf(found),
		HeadSHA: found.GetHead().GetSHA(), Merge: found.GetMergeCommitSHA(),
		Closed: found.GetState() == "closed", Merged: found.GetMerged(),
	}
	if head := found.GetHead(); head != nil && head.Label != nil && *head.Label == "" { // on Gitea, the head is not a branch
		p.HeadRef = ""
	}
	return p, nil
}

func (r *Repository) readPullRequest(ctx context.Context, number int) (found *github.PullRequest, err error) {
	_, err = r.get(ctx, fmt.Sprintf("read pull request #%d", number), fmt.Sprintf("pulls/%d", number), &found)
	return found, err
}

// FindPullRequest returns the open pull request of two branches of this repository, or nil.
func (r *Repository) FindPullRequest(ctx context.Context, head, base string) (*PullRequest, error) {
	return r.findPullRequest(ctx, url.Values{"head": {r.owner + ":" + head}, "base": {base}}, func(p *github.PullRequest) bool {
		return p.GetHead().GetRef() == head && p.GetBase().GetRef() == base &&
			p.GetHead().GetRepo().GetFullName() == p.GetBase().GetRepo().GetFullName()
	})
}

// PullRequestAt returns the open pull request from owner's branch whose head commit is sha, or nil.
func (r *Repository) PullRequestAt(ctx context.Context, owner, branch, sha string) (*PullRequest, error) {
	if owner == "" || branch == "" || sha == "" {
		return nil, nil
	}
	return r.findPullRequest(ctx, url.Values{"head": {owner + ":" + branch}}, func(p *github.PullRequest) bool {
		return p.GetHead().GetSHA() == sha && p.GetHead().GetRef() == branch
	})
}

// findPullRequest returns the first open pull request for which wanted returns true, or nil. filter only shortens the list. Some
// forges ignore it, so wanted must check the same conditions.
func (r *Repository) findPullRequest(ctx context.Context, filter url.Values, wanted func(*github.PullRequest) bool) (found *PullRequest, err error) {
	filter.Set("state", "open")
	err = list(ctx, r, "list pull requests", "pulls", filter, (*github.PullRequest).GetNumber, func(p *github.PullRequest) bool {
		if wanted(p) {
			found = pullRequestOf(p)
		}
		return found == nil
	})
	return found, err
}

// EnsurePullRequest returns the URL of the open pull request from p.Head into p.Base, and creates it if necessary. After a failed
// creation it searches again, in case of a race or a lost response.
func (r *Repository) EnsurePullRequest(ctx context.Context, p PullRequest) (address string, created bool, err error) {
	open, err := r.FindPullRequest(ctx, p.Head, p.Base)
	if err != nil {
		return "", false, err
	}
	if open != nil {
		return open.URL, false, nil
	}
	made, createErr := r.CreatePullRequest(ctx, p)
	if createErr == nil && made.URL != "" {
		return made.URL, true, nil
	}
	if open, err = r.FindPullRequest(ctx, p.Head, p.Base); err == nil && open != nil {
		return open.URL, createErr == nil, nil
	}
	return "", false, createErr
}

// CreatePullRequest opens a pull request. ErrInvalid may mean that there is one already.
func (r *Repository) CreatePullRequest(ctx context.Context, p PullRequest) (*PullRequest, error) {
	var created *github.PullRequest
	_, err := r.request(ctx, fmt.Sprintf("open a pull request from %s to %s", p.Head, p.Base), http.MethodPost, "pulls",
		&github.CreatePullRequest{Title: &p.Title, Head: p.Head, Base: p.Base, Body: &p.Body}, &created)
	if err != nil {
		return nil, err
	}
	return pullRequestOf(created), nil
}

func pullRequestOf(p *github.PullRequest) *PullRequest {
	return &PullRequest{Number: p.GetNumber(), Head: p.GetHead().GetRef(), Base: p.GetBase().GetRef(), Title: p.GetTitle(),
		Body: p.GetBody(), URL: p.GetHTMLURL()}
}
