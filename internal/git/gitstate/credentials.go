package gitstate

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
)

// Credentials say who we are to the remote. They are held in memory, and sent only where they belong.
type Credentials struct {
	// Token is sent as the password of HTTP basic authentication, to remotes below one of TokenURLs only.
	Token string
	// TokenUser is the user name that goes with Token; default "x-access-token".
	TokenUser string
	// TokenURLs are URL prefixes such as "https://github.com/" or "https://git.example.com/team/". Scheme, host and port
	// must be equal, and the path must begin with whole segments of the prefix's. Empty: the token is never sent.
	TokenURLs []string
	// SSHKeyFile is a private key for ssh remotes; "" means the keys of the SSH agent.
	SSHKeyFile string
	// SSHKeyPassphrase opens an encrypted SSHKeyFile.
	SSHKeyPassphrase string
	// KnownHostsFiles hold the host keys that are accepted; empty means $SSH_KNOWN_HOSTS, or the user's and the system's
	// files. A host that is in none of them is refused.
	KnownHostsFiles []string
	// SSHVariables are the variables that are set for Git to take another ssh program or other options (GIT_SSH_COMMAND). They are
	// not honoured, and errors name them.
	SSHVariables []string
	// GitFallback lets a remote without a token of its own use what Git knows: an authorization in http.extraHeader of the
	// clone's configuration, and credential helpers once the server asks. They are only read, never told to store or erase.
	// Other headers in http.extraHeader are sent beside a token too.
	GitFallback bool
	// Web is how HTTP remotes are reached and proven.
	Web WebSettings
}

// String hides the secrets.
func (Credentials) String() string { return "credentials" }

// GoString hides the secrets.
func (Credentials) GoString() string { return "gitstate.Credentials{}" }

// Covers says whether a token that belongs to one of the prefixes (see [Credentials].TokenURLs) may be sent to a URL.
func Covers(prefixes []string, target string) bool {
	u, err := url.Parse(target)
	return err == nil && u.Scheme != "" && u.Host != "" && covers(prefixes, u)
}

// covers says whether a token that belongs to one of the prefixes may be sent to a URL.
func covers(prefixes []string, target *url.URL) bool {
	for _, p := range prefixes {
		u, err := url.Parse(p)
		if err != nil || u.Scheme == "" || u.Host == "" {
			continue
		}
		sameOrigin := strings.EqualFold(u.Scheme, target.Scheme) && strings.EqualFold(u.Hostname(), target.Hostname()) &&
			port(u) == port(target)
		path := strings.TrimSuffix(u.Path, "/") + "/"
		if sameOrigin && strings.HasPrefix(strings.TrimSuffix(target.Path, "/")+"/", path) {
			return true
		}
	}
	return false
}

func port(u *url.URL) string {
	switch {
	case u.Port() != "":
		return u.Port()
	case strings.EqualFold(u.Scheme, "http"):
		return "80"
	default:
		return "443"
	}
}

// An authenticator chooses how to authenticate to one remote.
type authenticator struct {
	url         *url.URL // nil for remotes that are no http URLs
	endpoint    *transport.Endpoint
	credentials Credentials
	workspace   *workspace
	redactor    *redactor
	timeout     time.Duration

	mu      sync.Mutex
	decided bool
	chosen  transport.AuthMethod
	beside  []headerAuth // that Git's configuration sends with every request
}

func newAuthenticator(
	rawURL string, ep *transport.Endpoint, c Credentials, w *workspace, r *redactor, timeout time.Duration,
) *authenticator {
	if c.TokenUser == "" {
		c.TokenUser = "x-access-token"
	}
	r.add(c.TokenUser, c.Token)
	r.add("", c.SSHKeyPassphrase)
	a := &authenticator{endpoint: ep, credentials: c, workspace: w, redactor: r, timeout: timeout}
	if ep.Protocol == "http" || ep.Protocol == "https" {
		if u, err := url.Parse(rawURL); err == nil {
			a.url = u
		}
	}
	return a
}

// method is what to authenticate with at first; nil means what the URL has, or nothing.
func (a *authenticator) method(ctx context.Context) (transport.AuthMethod, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.decided {
		return a.chosen, nil
	}
	var authorization *headerAuth
	if a.url != nil && a.fallback() {
		for _, h := range a.workspace.extraHeaders(ctx, a.url) {
			a.redactor.add(h.secret())
			if h.name == "Authorization" {
				authorization = &h
				continue
			}
			a.beside = append(a.beside, h)
		}
	}
	switch {
	case a.endpoint.Protocol == "ssh":
		auth, err := newSSHAuth(a.endpoint, a.credentials, a.timeout)
		if err != nil {
			return nil, err
		}
		a.chosen = auth
	case a.url == nil:
	case a.credentials.Token != "" && covers(a.credentials.TokenURLs, a.url):
		a.chosen = &githttp.BasicAuth{Username: a.credentials.TokenUser, Password: a.credentials.Token}
	case a.endpoint.Password == "" && authorization != nil:
		a.chosen = authorization
	}
	a.decided = true
	return a.chosen, nil
}

// ask looks for credentials after the server refused to talk without, or with what method gave.
func (a *authenticator) ask(ctx context.Context) (transport.AuthMethod, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.url == nil || a.chosen != nil || !a.fallback() {
		return nil, false
	}
	basic, ok := a.workspace.credentialFill(ctx, a.url)
	if !ok {
		return nil, false
	}
	a.redactor.add(basic.Username, basic.Password)
	a.chosen = basic
	return basic, true
}

// sshCommands are the settings by which Git would reach an ssh remote in another way than we do, as actions/checkout leaves one;
// none when we are told both the key and the host keys.
func (a *authenticator) sshCommands(ctx context.Context) []string {
	if a.credentials.SSHKeyFile != "" && len(a.credentials.KnownHostsFiles) > 0 {
		return nil
	}
	names := slices.Clone(a.credentials.SSHVariables)
	if a.workspace != nil {
		if out, err := a.workspace.git(ctx, nil, "config", "core.sshCommand"); err == nil && len(out) > 1 {
			names = append(names, "core.sshCommand")
		}
	}
	return names
}

func (a *authenticator) fallback() bool { return a.credentials.GitFallback && a.workspace != nil }

// A headerAuth is one HTTP header that authenticates, to the server or to a gateway before it.
type headerAuth struct{ name, value string }

func (h *headerAuth) Name() string              { return "http-header-auth" }
func (h *headerAuth) String() string            { return h.Name() }
func (h *headerAuth) SetAuth(req *http.Request) { req.Header.Set(h.name, h.value) }

// minSecret is how long the value of a header that is no authorization has to be to count as a secret: gateways take tokens in
// such headers, and a short word would be missing in every message.
const minSecret = 8

// secret is the user name and the secret in the value: those of basic authentication, or the value without its scheme.
func (h *headerAuth) secret() (user, secret string) {
	if h.name != "Authorization" {
		if len(h.value) < minSecret {
			return "", ""
		}
		return "", h.value
	}
	req := http.Request{Header: http.Header{}}
	h.SetAuth(&req)
	if user, password, ok := req.BasicAuth(); ok {
		return user, password
	}
	_, secret, _ = strings.Cut(h.value, " ")
	return "", strings.TrimSpace(secret)
}

// headed sends headers beside those of a request, to one server only: a redirect to another one does not take them along.
type headed struct {
	next    http.RoundTripper
	server  *url.URL
	headers []headerAuth
}

func (t headed) RoundTrip(req *http.Request) (*http.Response, error) {
	if len(t.headers) == 0 || req.URL.Scheme != t.server.Scheme || req.URL.Host != t.server.Host {
		return t.next.RoundTrip(req)
	}
	req = req.Clone(req.Context())
	for _, h := range t.headers { // they replace ours
		req.Header.Del(h.name)
	}
	for _, h := range t.headers {
		req.Header.Add(h.name, h.value)
	}
	return t.next.RoundTrip(req)
}

// extraHeaders are the headers that Git's configuration sends to a URL (http.extraHeader), as actions/checkout leaves one. As
// with Git an empty value drops those before it, and one for a less exact URL than an earlier one does not count.
func (w *workspace) extraHeaders(ctx context.Context, target *url.URL) []headerAuth {
	out, err := w.git(ctx, nil, "config", "-z", "--get-regexp", `^http\.(.*\.)?extraheader$`)
	if err != nil { // none, or no Git
		return nil
	}
	// Git tells one value of a name that is for a URL. So it is asked again, with a name for each of the values.
	entries := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
	patterns := make([]string, len(entries))
	var question strings.Builder
	for i, entry := range entries {
		key, _, _ := strings.Cut(entry, "\n")
		patterns[i] = strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(key, "http."), "extraheader"), ".")
		section := "http"
		if patterns[i] != "" {
			section += ` "` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(patterns[i]) + `"`
		}
		fmt.Fprintf(&question, "[%s]\nh%d = x\n", section, i)
	}
	if out, err = w.git(ctx, []byte(question.String()), "config", "-z", "--file", "-", "--get-urlmatch", "http",
		withoutUser(target)); err != nil {
		return nil
	}
	var headers []headerAuth
	var best [2]int
	for i, entry := range entries {
		exact := exactness(patterns[i])
		if !strings.Contains("\x00"+string(out), fmt.Sprintf("\x00http.h%d\n", i)) || slices.Compare(exact[:], best[:]) < 0 {
			continue
		}
		best = exact
		_, header, _ := strings.Cut(entry, "\n")
		if header == "" {
			headers = nil
		}
		if name, value, ok := strings.Cut(header, ":"); ok {
			headers = append(headers, headerAuth{name: http.CanonicalHeaderKey(strings.TrimSpace(name)), value: strings.TrimSpace(value)})
		}
	}
	return headers
}

// exactness orders the URLs of Git's settings that are for one URL: by the length of the host, then of the path.
func exactness(pattern string) [2]int {
	u, err := url.Parse(pattern)
	if err != nil {
		return [2]int{}
	}
	return [2]int{len(strings.ReplaceAll(u.Host, "*", "")), len(strings.TrimSuffix(u.Path, "/"))}
}

// credentialFill asks Git's credential helpers for a user name and password, without prompting.
func (w *workspace) credentialFill(ctx context.Context, target *url.URL) (*githttp.BasicAuth, bool) {
	question := "url=" + withoutUser(target) + "\n"
	if user := target.User.Username(); user != "" {
		question += "username=" + user + "\n"
	}
	out, err := w.git(ctx, []byte(question+"\n"), "credential", "fill")
	if err != nil {
		return nil, false
	}
	var basic githttp.BasicAuth
	for line := range strings.Lines(string(out)) {
		switch key, value, _ := strings.Cut(strings.TrimRight(line, "\r\n"), "="); key {
		case "username":
			basic.Username = value
		case "password":
			basic.Password = value
		}
	}
	return &basic, basic.Password != ""
}

func withoutUser(u *url.URL) string {
	bare := *u
	bare.User = nil
	return bare.String()
}

// isRelativePath says whether a remote URL is a path that Git takes relative to the clone.
func isRelativePath(remote string) bool {
	return strings.HasPrefix(remote, "./") || strings.HasPrefix(remote, "../") ||
		!strings.Contains(remote, ":") && !filepath.IsAbs(remote)
}
