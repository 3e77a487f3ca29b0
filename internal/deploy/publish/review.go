package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Forge opens pull requests. It is optional: without one, the user opens them.
type Forge interface {
	// EnsurePullRequest returns the open pull request from Head into Base, and whether it had to be created. The title and
	// the body of one that is open already stay as they are.
	EnsurePullRequest(ctx context.Context, p forge.PullRequest) (url string, created bool, err error)
	// Reviews returns the open pull requests from heads into base, by head.
	Reviews(ctx context.Context, base string, heads []string) (map[string]forge.Review, error)
}

// The statuses of a change.
const (
	statusCreated  = "created"
	statusExisting = "existing"
	statusManual   = "manual"
)

// review opens a candidate's pull request, or logs instructions for it. A forge error is a warning and gives the status manual.
func (p *Publisher) review(ctx context.Context, s *environment.Scope, c *Change, ref string) (status, address string) {
	pr := forge.PullRequest{Head: ref, Base: s.Refs.Desired, Title: wording.FirstLine(c.Message)}
	if c.Review != nil {
		pr.Title = p.Mask(c.Review.Title)
		pr.Body = p.Mask(c.Review.Body)
	}
	if c.Review != nil {
		address, created, err := p.ensurePullRequest(ctx, pr)
		switch {
		case err != nil:
			p.Emit(report.Explain("no pull request was opened for `%s`", ref).Quoting(p.Mask(err.Error())).
				Advising("the branch is pushed: open the pull request by hand").Advising("%s", cmp.Or(forge.Remedy(err), "or run this again")).
				Problem(report.Warning))
		case address != "" && created:
			p.Emit(report.Notef("REVIEW", "opened %s", address))
			return statusCreated, address
		case address != "":
			p.Emit(report.Notef("REVIEW", "is open at %s", address))
			return statusExisting, address
		}
	}
	remote := p.Environments.Store.Remote
	p.Emit(report.Notef("REVIEW", "%s", reviewHint(remote.URL(), remote.OnGitLab(), pr)))
	return statusManual, ""
}

// ensurePullRequest opens a pull request on the remote's forge. The address is "" without a forge.
func (p *Publisher) ensurePullRequest(ctx context.Context, pr forge.PullRequest) (address string, created bool, err error) {
	remote, err := p.forge()
	if err != nil || remote == nil {
		return "", false, err
	}
	return remote.EnsurePullRequest(ctx, pr)
}

// forge returns the remote's forge, or nil if it is unknown or there is no token.
func (p *Publisher) forge() (Forge, error) {
	if p.OpenForge == nil {
		return nil, nil
	}
	server, repository, ok := ForgeOf(p.Environments.Store.Remote.URL())
	if !ok {
		return p.OpenForge("", "")
	}
	return p.OpenForge(server.Host, repository)
}

// RequireForge returns the remote's forge, or an error that says why it is unavailable.
func (p *Publisher) RequireForge() (Forge, error) {
	remote, err := p.forge()
	if err != nil {
		return remote, err
	}
	if remote == nil {
		return nil, noForge(p.Environments.Store.Remote)
	}
	return remote, nil
}

// reviewTimeout limits the query for the status of pull requests.
const reviewTimeout = 10 * time.Second

// Reviews returns the redacted open pull requests into a desired branch, by candidate branch.
func (p *Publisher) Reviews(ctx context.Context, desired string, candidates []string) (map[string]forge.Review, error) {
	remote, err := p.RequireForge()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, reviewTimeout, fmt.Errorf("it took more than %s", reviewTimeout))
	defer cancel()
	reviews, err := remote.Reviews(ctx, desired, candidates)
	for ref, review := range reviews {
		review.URL = p.Mask(review.URL)
		for _, names := range [][]string{review.Objectors, review.Reviewers, review.Teams, review.Failing, review.Running} {
			for i := range names {
				names[i] = p.Mask(names[i])
			}
		}
		reviews[ref] = review
	}
	return reviews, err
}

// noForge explains why a remote's forge is unavailable.
func noForge(remote *gitstate.Remote) error {
	server, _, ok := ForgeOf(remote.URL())
	switch {
	case ok && server.IsGitHub():
		return fmt.Errorf("there is no token for %s: set GH_TOKEN", server.Host)
	case remote.OnGitLab():
		return errors.New("gitopsctr does not use GitLab's API; see docs/guides/other-ci.md")
	case !ok:
		return errors.New("the remote is on no forge")
	}
	return fmt.Errorf("there is no token for %s, or its API is not known: set GH_TOKEN, GITHUB_SERVER_URL and GITHUB_API_URL", server.Host)
}

// reviewHint returns instructions for opening a pull request manually. They never bypass the review.
func reviewHint(remote string, onGitLab bool, pr forge.PullRequest) string {
	server, repository, ok := ForgeOf(remote)
	switch {
	case ok && server.IsGitHub():
		repo := repository
		if server.Host != "github.com" {
			repo = server.Host + "/" + repository
		}
		return fmt.Sprintf("open a pull request from %s into %s: %s/%s/compare/%s...%s?expand=1 or gh pr create --repo %s --head %s --base %s --title %s --body ''",
			pr.Head, pr.Base, server.Origin, repository, escapeRef(pr.Base), escapeRef(pr.Head), wording.ShellWord(repo),
			wording.ShellWord(pr.Head), wording.ShellWord(pr.Base), wording.ShellWord(pr.Title))
	case ok && onGitLab:
		return fmt.Sprintf("open a merge request from %s into %s: glab mr create --repo %s --source-branch %s --target-branch %s --title %s --description ''",
			pr.Head, pr.Base, wording.ShellWord(repository), wording.ShellWord(pr.Head), wording.ShellWord(pr.Base), wording.ShellWord(pr.Title))
	}
	// A merge command would push without a review, so none is offered.
	return fmt.Sprintf("open a pull request from %s into %s on the forge, titled %s, and merge it there once it is reviewed; to look at it: git fetch origin %s && git show FETCH_HEAD",
		pr.Head, pr.Base, wording.ShellWord(pr.Title), wording.ShellWord("refs/heads/"+pr.Head))
}

func escapeRef(ref string) string {
	parts := strings.Split(ref, "/")
	for i := range parts {
		parts[i] = url.PathEscape(parts[i])
	}
	return strings.Join(parts, "/")
}
