package transport

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
)

// Credentials authenticate to a remote. They stay in memory and are sent only to the servers that they belong to.
type Credentials struct {
	// Token is sent as the password of HTTP basic authentication, to remotes below one of TokenURLs only.
	Token string
	// WarnUnusedToken makes a refusal say that Token was not sent. It is for GITOPSCTR_TOKEN; other variables may be meant for other tools.
	WarnUnusedToken bool
	// GitLabJob is set in a job of GitLab CI. See Remote.OnGitLab.
	GitLabJob bool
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
	// UserSSH, if set, allows the user's ssh to run in place of the built-in client.
	UserSSH *UserSSH
	// SSHVariables names Git's SSH variables that are set, such as GIT_SSH_COMMAND. Errors mention them if they are ignored.
	SSHVariables []string
	// GitFallback allows credentials from Git's configuration: http.extraHeader and credential helpers. Token takes precedence over
	// both. Helpers are only asked for credentials, and never to store or erase them.
	GitFallback bool
	// Web configures TLS and proxies for HTTP remotes.
	Web HTTPSettings
}

// String hides the secrets.
func (Credentials) String() string { return "credentials" }

// GoString hides the secrets.
func (Credentials) GoString() string { return "transport.Credentials{}" }

// Covers reports whether a token for the URL prefixes may be sent to target; see [Credentials].TokenURLs.
func Covers(prefixes []string, target string) bool {
	u, err := url.Parse(target)
	if err != nil {
		return false
	}
	return u.Scheme != "" && u.Host != "" && covers(prefixes, u)
}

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

// port returns the port of an HTTP or HTTPS URL, or the default of its scheme.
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
	url         *url.URL // nil for remotes that are not http URLs
	endpoint    *transport.Endpoint
	credentials Credentials
	git         GitCommand
	redactor    *redactor
	timeout     time.Duration

	mu           sync.Mutex
	decided      bool                 // method has made its choice
	chosen       transport.AuthMethod // nil for the credentials in the URL, if any
	extraHeaders []headerAuth         // from http.extraHeader
}

func newAuthenticator(
	rawURL string, ep *transport.Endpoint, c Credentials, git GitCommand, r *redactor, timeout time.Duration,
) *authenticator {
	c.TokenUser = cmp.Or(c.TokenUser, "x-access-token")
	r.add(c.TokenUser, c.Token)
	r.add("", c.SSHKeyPassphrase)
	a := &authenticator{endpoint: ep, credentials: c, git: git, redactor: r, timeout: timeout}
	if ep.Protocol == "http" || ep.Protocol == "https" {
		if u, err := url.Parse(rawURL); err == nil {
			a.url = u
		}
	}
	return a
}

// method returns the credentials for the first attempt, and remembers the choice. For HTTP it prefers the token, then a password in the
// URL, then an Authorization header from Git's http.extraHeader. A nil result makes go-git use the credentials in the URL, if any.
func (a *authenticator) method(ctx context.Context) (transport.AuthMethod, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.decided {
		return a.chosen, nil
	}
	var authorization *headerAuth
	if a.url != nil && a.fallback() {
		for _, h := range a.git.extraHeaders(ctx, a.url) {
			a.redactor.add(h.secret())
			if h.name == "Authorization" {
				authorization = &h
				continue
			}
			a.extraHeaders = append(a.extraHeaders, h)
		}
	}
	switch {
	case a.endpoint.Protocol == "ssh":
		auth, err := newSSHAuth(a.endpoint, a.credentials, a.timeout)
		if err != nil {
			return nil, err
		}
		a.chosen = auth
	case a.url == nil: // a local path needs no credentials
	case a.sendsToken():
		a.chosen = &githttp.BasicAuth{Username: a.credentials.TokenUser, Password: a.credentials.Token}
	case a.endpoint.Password == "" && authorization != nil:
		a.chosen = authorization
	}
	a.decided = true
	return a.chosen, nil
}

// sendsToken reports whether there is a token for this remote.
func (a *authenticator) sendsToken() bool {
	return a.credentials.Token != "" && a.url != nil && covers(a.credentials.TokenURLs, a.url)
}

// tokenWarning explains why the remote does not get the user's token. It returns "" if there is nothing to explain.
func (a *authenticator) tokenWarning() string {
	switch {
	case !a.credentials.WarnUnusedToken, a.sendsToken(), a.endpoint.Protocol == "file":
		return ""
	case a.url == nil:
		return "GITOPSCTR_TOKEN was not sent, because this remote uses SSH"
	}
	return "GITOPSCTR_TOKEN was not sent: if it is for this server, set GITOPSCTR_TOKEN_URL=" + a.url.Scheme + "://" + a.url.Host + "/"
}

// ask queries Git's credential helpers after the server demanded authentication. It returns false if other credentials were
// already chosen, or if the helpers are disabled or have none.
func (a *authenticator) ask(ctx context.Context) (transport.AuthMethod, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.url == nil || a.chosen != nil || !a.fallback() {
		return nil, false
	}
	basic, ok := a.git.credentialFill(ctx, a.url)
	if !ok {
		return nil, false
	}
	a.redactor.add(basic.Username, basic.Password)
	a.chosen = basic
	return basic, true
}

// sshCommands lists Git's SSH settings that are set but ignored, for error messages. It returns nil if both a key and known
// hosts are configured, because the settings are then not needed.
func (a *authenticator) sshCommands(ctx context.Context) []string {
	if a.credentials.SSHKeyFile != "" && len(a.credentials.KnownHostsFiles) > 0 {
		return nil
	}
	names := slices.Clone(a.credentials.SSHVariables)
	if a.git != nil {
		if out, err := a.git(ctx, nil, "config", "core.sshCommand"); err == nil && len(out) > 1 {
			names = append(names, "core.sshCommand")
		}
	}
	return names
}

// fallback reports whether Git's configuration may be used for credentials.
func (a *authenticator) fallback() bool { return a.credentials.GitFallback && a.git != nil }
