package forge

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// The public forge.
const (
	publicServer = "https://github.com"
	publicAPI    = "https://api.github.com"
)

// A TokenScope limits a token to a URL prefix, so that a token for one server is never sent to another. An API gets the token if its own
// URL is below the prefix. The API of the job's forge also gets it for a repository whose web address is below the prefix. For example,
// a token for https://github.com/acme/ is sent to https://api.github.com for the repository acme/shop.
type TokenScope struct {
	// Below is the URL prefix that the token is valid for.
	Below string
	// Server and API are the URLs of the job's forge.
	Server, API string
}

// Scope returns a TokenScope. server defaults to github.com, and below to server.
func Scope(server, api, below string) TokenScope {
	if server == "" {
		server = publicServer
		api = publicAPI // an API URL without a server is not trusted
	}
	return TokenScope{Below: cmp.Or(below, server), Server: server, API: cmp.Or(api, publicAPI)}
}

// A TokenScopeError means that an API is outside the token's scope.
type TokenScopeError struct{ belongs, api string }

func (e *TokenScopeError) Error() string {
	return fmt.Sprintf("the token is for %s (GITOPSCTR_TOKEN_URL), so it is not sent to the forge's API at %s; unset GITOPSCTR_TOKEN_URL, or use a token of that forge", e.belongs, e.api)
}

// Open opens a repository on the job's forge.
func (t TokenScope) Open(api, repository, token string) (*Repository, error) {
	api = cmp.Or(api, t.API)
	if token != "" && !t.Covers(api, repository) {
		return nil, &TokenScopeError{Host(t.Below), Host(api)}
	}
	return Open(Options{APIURL: api, Repository: repository, Token: token})
}

// Covers reports whether an API may receive the token for a repository.
func (t TokenScope) Covers(api, repository string) bool {
	prefixes := []string{t.Below}
	if transport.Covers(prefixes, api) {
		return true
	}
	return api == t.API && transport.Covers(prefixes, strings.TrimSuffix(t.Server, "/")+"/"+repository)
}

// apiOf returns the API URL of a host, or "" if it is unknown.
func (t TokenScope) apiOf(server string) string {
	switch {
	case server == Host(t.Server):
		return t.API
	case server == "github.com":
		return publicAPI
	case strings.HasSuffix(server, ".ghe.com"):
		return "https://api." + server
	}
	return ""
}

// OpenServer opens a repository on a remote's host. It returns nil if the API is unknown or outside the token's scope.
func (t TokenScope) OpenServer(server, repository, token string) (*Repository, error) {
	api := t.apiOf(server)
	if api == "" {
		return nil, nil
	}
	inScope := transport.Covers([]string{t.Below}, "https://"+server+"/"+repository) || t.Covers(api, repository)
	if !inScope {
		return nil, nil
	}
	return Open(Options{APIURL: api, Repository: repository, Token: token})
}

// Host returns the normalized host of a URL, or "".
func Host(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return strings.TrimPrefix(strings.ToLower(u.Hostname()), "www.")
}
