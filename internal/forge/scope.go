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

// A TokenScope says where a token belongs: below one URL. A forge's API gets it only when the repository that it is asked about
// lies below that URL, or the API itself does.
type TokenScope struct {
	// Below is the URL that the token is for.
	Below string
	// Server and API are the job's forge, as its runner names them.
	Server, API string
}

// Scope makes a TokenScope of what a runner names as its forge; "" is the public one. below is the URL that the token is for, ""
// for the server's.
func Scope(server, api, below string) TokenScope {
	if server == "" {
		server, api = publicServer, publicAPI // an API alone could be anybody's
	}
	return TokenScope{Below: cmp.Or(below, server), Server: server, API: cmp.Or(api, publicAPI)}
}

// A TokenElsewhereError refuses to send the token to a forge that it does not belong to.
type TokenElsewhereError struct{ belongs, api string }

func (e *TokenElsewhereError) Error() string {
	return fmt.Sprintf("the token is for %s (GITOPSCTR_TOKEN_URL), so it is not sent to the forge's API at %s; unset GITOPSCTR_TOKEN_URL, or use a token of that forge", e.belongs, e.api)
}

// Open opens a repository of the job's forge, at an API address that the runner names.
func (t TokenScope) Open(api, repository, token string) (*Repository, error) {
	api = cmp.Or(api, t.API)
	if token != "" && !(t.Covers(api, repository)) {
		return nil, &TokenElsewhereError{Host(t.Below), Host(api)}
	}
	return Open(Options{APIURL: api, Repository: repository, Token: token})
}

// Covers tells whether an API may get the token for a repository.
func (t TokenScope) Covers(api, repository string) bool {
	prefixes := []string{t.Below}
	if transport.Covers(prefixes, api) {
		return true
	}
	return api == t.API && transport.Covers(prefixes, strings.TrimSuffix(t.Server, "/")+"/"+repository)
}

// apiOf is the API of a server that a remote lies on, "" when it is not known.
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

// OpenServer opens a repository on a server that a remote lies on. Nil when its API is not known, or is not the token's.
func (t TokenScope) OpenServer(server, repository, token string) (*Repository, error) {
	api := t.apiOf(server)
	if api == "" || !transport.Covers([]string{t.Below}, "https://"+server+"/"+repository) && !t.Covers(api, repository) {
		return nil, nil
	}
	return Open(Options{APIURL: api, Repository: repository, Token: token})
}

// Host is the host of a URL as forges write it, "" when it is none.
func Host(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return strings.TrimPrefix(strings.ToLower(u.Hostname()), "www.")
}
