package transport

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh/knownhosts"
)

// A diagnosis is a specific cause of a failure and its remedy.
type diagnosis struct {
	kind Kind
	// detail, if set, replaces the message of the library or server.
	detail, fix string
}

var dubiousOwnership = regexp.MustCompile(`detected dubious ownership in repository at '([^'\n]+)'`)

// pushProtection matches GitHub's refusal of a secret, which has the same code as that of a ruleset. Only the end of a long message is
// kept, where a link still shows the cause.
var pushProtection = regexp.MustCompile(`push protection|push cannot contain secrets|/secret-scanning/`)

// diagnose recognizes failures whose remedy depends on more than their kind.
func (r *Remote) diagnose(err error, detail string) (c diagnosis, known bool) {
	var key *knownhosts.KeyError
	var certificate *tls.CertificateVerificationError
	var wrongHost x509.HostnameError
	var setting *settingError
	var program *openSSHError
	status := 0
	if refused, ok := errors.AsType[*responseError](err); ok {
		status = refused.response.status
	}
	lower := strings.ToLower(detail)
	switch {
	case errors.As(err, &setting):
		return diagnosis{Other, "", "correct the setting, or remove it"}, true
	case strings.Contains(detail, "object-format=sha256"):
		return diagnosis{Other, "the repository has the object format sha256, which is not supported",
			"documents name commits and files by SHA-1; use a repository with SHA-1"}, true
	case errors.As(err, &key) && len(key.Want) > 0: // Want lists the keys that are known for the host
		was := key.Want[0]
		return diagnosis{Auth, fmt.Sprintf("the server's host key differs from the one at %s:%d", was.Filename, was.Line),
			"the connection may be intercepted. If the server did get a new key, compare it with what its operator publishes, and replace that line"}, true
	case errors.As(err, &key):
		return diagnosis{Auth, "the server's host key is not in any known_hosts file",
			"add the key that its operator publishes to ~/.ssh/known_hosts or to the file that GITOPSCTR_SSH_KNOWN_HOSTS names; ssh-keyscan shows the one that it has now"}, true
	case errors.As(err, &program) && classify(err, detail) == Auth:
		return diagnosis{Auth, "", "ssh runs without prompts, so it needs a verified host key in known_hosts, and a key that the server " +
			"accepts. If that key has a passphrase, load it into an SSH agent"}, true
	case errors.As(err, &wrongHost):
		return diagnosis{Certificate, "", "use the host name in the server's certificate"}, true
	case errors.As(err, &certificate):
		return diagnosis{Certificate, "", "name the certificate authority of the server in SSL_CERT_FILE (a file in PEM format), in GIT_SSL_CAINFO or in Git's setting http.sslCAInfo"}, true
	case status == http.StatusProxyAuthRequired, strings.Contains(detail, "Proxy Authentication Required"):
		return diagnosis{Auth, "the proxy " + r.proxy() + " asks for a user name and a password",
			"write them into its address, in HTTPS_PROXY or Git's setting http.proxy: http://user:password@host:port"}, true
	case status == http.StatusRequestEntityTooLarge:
		return diagnosis{Quota, "", "the request is too large for the server or its proxy; raise its limit (nginx: client_max_body_size)"}, true
	case dubiousOwnership.MatchString(detail):
		trust := "git config --global --add safe.directory " + dubiousOwnership.FindStringSubmatch(detail)[1]
		if r.protocol != "file" {
			return diagnosis{Denied, "", "on the server, that repository is not owned by the login user; change its owner, or run as the login user: " + trust}, true
		}
		return diagnosis{Denied, "", "that repository belongs to another user; run as that user, or trust it: " + trust}, true
	case pushProtection.MatchString(lower):
		return diagnosis{Protected, "", "the push has a secret; keep the value out of Git: take an output out of observeOutputs and read it with fromOutput, " +
			"or move a setting to secretEnv"}, true
	case strings.Contains(lower, "must have verified signatures"), strings.Contains(lower, "must have valid signatures"):
		return diagnosis{Protected, "", "set the signing-key input or GITOPSCTR_SIGNING_KEY, and commit with the email address of the account that owns the key"}, true
	case strings.Contains(lower, "denying non-fast-forward"):
		return diagnosis{Protected, "", "the server has receive.denyNonFastForwards; ask its operator to allow force pushes to this branch"}, true
	case strings.Contains(lower, "denying ref deletion"):
		return diagnosis{Protected, "", "the server has receive.denyDeletes; ask its operator to allow the deletion of branches below gitopsctr/"}, true
	case strings.Contains(lower, "no space left on device"):
		return diagnosis{Quota, "", "the server's disk is full; ask its operator to free space"}, true
	}
	return diagnosis{}, false
}

// proxy names the remote's proxy for messages.
func (r *Remote) proxy() string {
	if r.web == nil {
		return "on the way"
	}
	return r.web.proxyFor(r.url)
}

// unusedSettings returns the remedy fix, followed by the unused token and Git settings that may explain a failure of this kind.
func (r *Remote) unusedSettings(ctx context.Context, fix string, kind Kind) string {
	refused := kind == Auth || kind == Denied || kind == NotFound
	if refused && r.tokenWarning != "" {
		fix += "; " + r.tokenWarning
	}
	if r.protocol == "ssh" && kind == Auth && r.ssh.program(ctx) == nil {
		if names := r.auth.sshCommands(ctx); len(names) > 0 {
			fix += "; ignored Git settings: " + strings.Join(names, ", ") +
				" (name the key that it uses in GITOPSCTR_SSH_KEY, and its known_hosts file in GITOPSCTR_SSH_KNOWN_HOSTS)"
		}
		return fix
	}
	mayDependOnSettings := slices.Contains([]Kind{Certificate, Auth, Unavailable, NotGit}, kind)
	if r.web == nil || len(r.web.unused) == 0 || !mayDependOnSettings {
		return fix
	}
	return fix + "; ignored Git settings: " + strings.Join(r.web.unused, ", ")
}
