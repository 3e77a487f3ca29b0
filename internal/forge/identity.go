package forge

import (
	"context"
	"errors"

	"github.com/google/go-github/v94/github"
)

// Login returns the name of the token's user, and caches it. It returns "" for a token without a user, such as a job's own token
// or that of a GitHub App.
func (r *Repository) Login(ctx context.Context) (string, error) {
	if login := r.login.Load(); login != nil {
		return *login, nil
	}
	var user *github.User
	err := r.do(ctx, "look up the token's user", retryable, func() (resp *github.Response, err error) {
		user, resp, err = r.client.Users.Get(ctx, "")
		return resp, err
	})
	if err != nil && !errors.Is(err, ErrForbidden) && !errors.Is(err, ErrNotFound) {
		return "", err
	}
	login := user.GetLogin()
	r.login.Store(&login)
	return login, nil
}

// Account returns the user or bot that the token writes as, or "" if the forge refuses to say. Only GitHub's GraphQL API names
// the bot of an App.
func (r *Repository) Account(ctx context.Context) (string, error) {
	if login, err := r.Login(ctx); login != "" || err != nil {
		return login, err
	}
	var data struct{ Viewer struct{ Login string } }
	err := r.query(ctx, "look up the token's App", "query { viewer { login } }", nil, &data)
	if refusal, ok := errors.AsType[*Error](err); ok && !refusal.OutcomeUnknown() && !errors.Is(err, ErrLimited) {
		return "", nil
	}
	return data.Viewer.Login, err
}

// IsOwnAuthor reports whether an author is the token's user. login is "" for a job's own token, which writes as a bot.
func IsOwnAuthor(author string, bot bool, login string) bool {
	if login != "" {
		return author == login
	}
	return bot || author == "gitea-actions" || author == "forgejo-actions"
}
