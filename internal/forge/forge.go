// Package forge is a client for comments, pull requests, issues and workflow runs on GitHub, Gitea and Forgejo. It is the only user of
// go-github.
//
// It reads lists to their last page, waits for rate limits within bounds, and sends the token only to the API's host, even after
// a redirect.
package forge

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/go-github/v94/github"
)

// Options are the settings for Open.
type Options struct {
	// APIURL is the base URL of the REST API. It defaults to that of github.com.
	APIURL string
	// Repository is "owner/name".
	Repository string
	// Token is sent to the API's host only; "" is anonymous.
	Token string
	// Sleep waits between retries; nil uses the real clock.
	Sleep func(context.Context, time.Duration) error
}

// A Repository is an authenticated client for one repository. It is safe for concurrent use.
type Repository struct {
	// Merges finds merged pull requests.
	Merges *Merges

	login       atomic.Pointer[string]
	client      *github.Client
	owner, name string
	sleep       func(context.Context, time.Duration) error
}

const requestTimeout = 30 * time.Second

// Open returns the Repository. It makes no request.
func Open(o Options) (*Repository, error) {
	api := cmp.Or(o.APIURL, "https://api.github.com")
	base, err := url.Parse(strings.TrimSuffix(api, "/") + "/")
	if err != nil || !isAPIAddress(base) {
		return nil, fmt.Errorf("the forge's API address (GITHUB_API_URL) must be an http or https address without user name, such as https://api.github.com")
	}
	owner, name, _ := strings.Cut(o.Repository, "/")
	if owner == "" || name == "" || strings.ContainsAny(name, "/?#") {
		return nil, fmt.Errorf("the repository (GITHUB_REPOSITORY) must be owner/name, not %q", o.Repository)
	}
	transport := authorized{token: o.Token, host: base.Host, scheme: base.Scheme}
	address := base.String()
	// The client's cached rate limit would refuse our retries.
	gh, err := github.NewClient(github.WithTransport(transport), github.WithTimeout(requestTimeout), github.WithURLs(&address, &address),
		github.WithUserAgent("gitopsctr"), github.WithDisableRateLimitCheck())
	if err != nil {
		return nil, fmt.Errorf("open the forge: %w", err)
	}
	r := &Repository{client: gh, owner: owner, name: name, sleep: o.Sleep}
	r.Merges = newMerges(r)
	return r, nil
}

// isAPIAddress reports whether a URL uses HTTP or HTTPS, and has a host and no credentials.
func isAPIAddress(u *url.URL) bool {
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	return isHTTP && u.Host != "" && u.User == nil
}

// apiVersion is the version of GitHub's REST API that this package reads. Version 2026-03-10 drops merge_commit_sha, by which the reviewed
// plan of a commit is found, and an update of go-github may make that its default.
const apiVersion = "2022-11-28"

// authorized is an HTTP transport that adds the token and the API version to requests for one host, and to no others.
type authorized struct {
	token, scheme, host string
}

func (a authorized) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Host != a.host || req.URL.Scheme != a.scheme {
		return http.DefaultTransport.RoundTrip(req)
	}
	req = req.Clone(req.Context())
	req.Header.Set("X-GitHub-Api-Version", apiVersion)
	if a.token != "" {
		req.Header.Set("Authorization", "Bearer "+a.token)
	}
	return http.DefaultTransport.RoundTrip(req)
}
