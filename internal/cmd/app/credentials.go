package app

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// credentials returns the credentials for the Git remote. The token is sent only to the job's server, or to the one that
// GITOPSCTR_TOKEN_URL names.
func credentials(s *cli.IO, settings cli.Settings, token string) transport.Credentials {
	c := transport.Credentials{
		SSHKeyFile:       s.Getenv("GITOPSCTR_SSH_KEY"),
		SSHKeyPassphrase: s.Getenv("GITOPSCTR_SSH_KEY_PASSPHRASE"),
		UserSSH:          userSSH(s, settings),
		GitFallback:      true,
		GitLabJob:        s.Getenv("GITLAB_CI") != "",
		Web: transport.HTTPSettings{
			CAFile: s.Getenv("GIT_SSL_CAINFO"), CADir: s.Getenv("GIT_SSL_CAPATH"), CertificateFile: s.Getenv("GIT_SSL_CERT"),
			KeyFile:    s.Getenv("GIT_SSL_KEY"),
			Unverified: s.Getenv("GIT_SSL_NO_VERIFY") != "",
		},
	}
	for _, name := range []string{"GIT_SSH_COMMAND", "GIT_SSH"} {
		if s.Getenv(name) != "" {
			c.SSHVariables = append(c.SSHVariables, name)
		}
	}
	if known := s.Getenv("GITOPSCTR_SSH_KNOWN_HOSTS"); known != "" {
		c.KnownHostsFiles = []string{known}
	}
	if token != "" {
		c.Token = token
		c.WarnUnusedToken = token == s.Getenv("GITOPSCTR_TOKEN")
		c.TokenURLs = []string{tokenScopeOf(s).Below}
	}
	return c
}

// userSSH returns the variables that select the user's ssh, or nil if it must not run. In the Action, earlier steps control its
// configuration. A user who names a key or known hosts expects no others to be used.
func userSSH(s *cli.IO, settings cli.Settings) *transport.UserSSH {
	if settings.Action {
		return nil
	}
	for _, name := range []string{"GITOPSCTR_SSH_KEY", "GITOPSCTR_TEMPLATE_SSH_KEY", "GITOPSCTR_SSH_KNOWN_HOSTS", "SSH_KNOWN_HOSTS"} {
		if s.Getenv(name) != "" {
			return nil
		}
	}
	return &transport.UserSSH{Command: s.Getenv("GIT_SSH_COMMAND"), Program: s.Getenv("GIT_SSH")}
}

// signingKey loads the key that signs commits, given as its text or as a file. It returns nil if none is configured.
func signingKey(s *cli.IO, settings cli.Settings) (*gitstate.SigningKey, error) {
	name := `input "signing-key"`
	value := settings.SigningKey.Reveal()
	if value == "" {
		name = "GITOPSCTR_SIGNING_KEY"
		if value = s.Getenv(name); value == "" {
			return nil, nil
		}
	}
	data := []byte(value)
	if !strings.Contains(value, "-----BEGIN") {
		var err error
		data, err = os.ReadFile(value)
		if failed, ok := errors.AsType[*fs.PathError](err); ok { // the value is not quoted: it may be a damaged key
			return nil, fmt.Errorf("%s must be an SSH private key or the path of one: %w", name, failed.Err)
		}
	}
	key, err := gitstate.ParseSigningKey(data, s.Getenv("GITOPSCTR_SIGNING_KEY_PASSPHRASE"))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return key, nil
}
