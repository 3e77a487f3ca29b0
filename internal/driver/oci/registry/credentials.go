package registry

import (
	"context"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A login holds the credentials for one repository.
type login struct {
	auth authn.Authenticator
	// source describes their origin, without secrets.
	source  string
	secrets []string
}

// A keychain finds logins for the repositories of one operation. It reads each source at most once.
type keychain struct {
	client *Client
	// ecr reports that all credentials come from AWS.
	ecr    bool
	byHost map[string]login // of AWS
	config *dockerConfig
}

func (c *Client) keychain(ecr bool) *keychain {
	return &keychain{client: c, ecr: ecr, byHost: map[string]login{}}
}

// login returns the first credentials that apply: from AWS if the Unit selects it, the Docker configuration, Options.Logins, or a
// Google service account. Otherwise access is anonymous.
func (k *keychain) login(ctx context.Context, r Repository) (login, error) {
	if _, isECR := ECRRegion(r.Host); k.ecr && isECR { // a base image or the original of a copy may be elsewhere
		if l, ok := k.byHost[r.Host]; ok {
			return l, nil
		}
		l, err := k.client.ecrLogin(ctx, r.Host)
		if err == nil {
			k.byHost[r.Host] = l
		}
		return l, err
	}
	if k.config == nil {
		config, err := readDockerConfig(k.client.options.Env)
		if err != nil {
			return login{}, err
		}
		k.config = config
		k.client.options.Mask.Add(config.secrets()...)
	}
	l, ok, err := k.config.login(ctx, k.client.options.Env, r)
	if ok || err != nil {
		return l, err
	}
	for _, given := range k.client.options.Logins {
		if given.Registry == r.Host && given.Password != "" {
			return basicLogin(given.Username, given.Password, given.Source), nil
		}
	}
	if googleRegistry(r.Host) {
		if l, ok, err := googleLogin(k.client.options.Env, r.Host); ok || err != nil {
			return l, err
		}
	}
	return login{auth: authn.Anonymous, source: "no credentials, so anonymous"}, nil
}

func basicLogin(username, password, source string) login {
	return login{
		auth:    &authn.Basic{Username: username, Password: password},
		source:  source,
		secrets: authSecrets(authn.AuthConfig{Username: username, Password: password}),
	}
}

// authSecrets returns the credentials as they are, and encoded for basic authentication.
func authSecrets(c authn.AuthConfig) []string {
	var secrets []string
	for _, s := range []string{c.Password, c.IdentityToken, c.RegistryToken} {
		if s != "" {
			secrets = append(secrets, s)
		}
	}
	if c.Password != "" {
		secrets = append(secrets, c.Username+":"+c.Password)
	}
	return secrets
}

// credentialError is the failure of a source of credentials. Its detail must hold no secret.
func credentialError(r, detail, fix string, err error) error {
	return &driver.Error{Op: "log in to " + r, Detail: strings.TrimSpace(detail), Fix: fix, Err: err}
}
