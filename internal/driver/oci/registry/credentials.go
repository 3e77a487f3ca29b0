package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A login holds the credentials for one repository.
type login struct {
	auth authn.Authenticator
	// source describes where the credentials come from. It contains no secret.
	source string
	// secrets are the strings to redact.
	secrets []string
}

// A keychain finds logins for the repositories of one operation. It reads each source at most once.
type keychain struct {
	client *Client
	// ecr reports that the credentials for ECR registries come from AWS.
	ecr bool
	// byHost caches the logins from AWS.
	byHost map[string]login
	// configs caches the configuration files. It is nil until they are read.
	configs []*dockerConfig
}

func (c *Client) keychain(ecr bool) *keychain {
	return &keychain{client: c, ecr: ecr, byHost: map[string]login{}}
}

// login returns the first credentials that apply: from AWS if the Unit selects it, Options.Preferred, the configuration
// files, Options.Logins, or a Google service account. Otherwise access is anonymous.
func (k *keychain) login(ctx context.Context, r Repository) (login, error) {
	if _, isECR := ECRRegion(r.Host); k.ecr && isECR { // a base image or the original of a copy may be elsewhere
		if l, ok := k.byHost[r.Host]; ok {
			return l, nil
		}
		l, err := k.client.ecrLogin(ctx, r.Host)
		if err != nil {
			return l, err
		}
		k.byHost[r.Host] = l
		return l, nil
	}
	options := k.client.options
	if given, ok := LoginFor(options.Preferred, r.Host); ok {
		return basicLogin(given.Username, given.Password, given.Source), nil
	}
	if err := k.readConfigs(); err != nil {
		return login{}, err
	}
	for _, config := range k.configs {
		if l, ok, err := config.login(ctx, options.Env, r); ok || err != nil {
			return l, err
		}
	}
	if given, ok := LoginFor(options.Logins, r.Host); ok {
		return basicLogin(given.Username, given.Password, given.Source), nil
	}
	if isGoogleRegistry(r.Host) {
		if l, ok, err := googleLogin(k.client.options.Env, r.Host); ok || err != nil {
			return l, err
		}
	}
	return login{auth: authn.Anonymous, source: "no credentials, so anonymous"}, nil
}

// readConfigs reads Options.ToolConfig and the Docker configuration once, and registers their secrets for redaction.
func (k *keychain) readConfigs() error {
	if k.configs != nil {
		return nil
	}
	var configs []*dockerConfig
	for _, paths := range [][]string{{k.client.options.ToolConfig}, configPaths(k.client.options.Env)} {
		config, err := readDockerConfig(paths)
		if err != nil {
			return err
		}
		k.client.options.Mask.Add(config.secrets()...)
		configs = append(configs, config)
	}
	k.configs = configs
	return nil
}

// LoginFor returns the first login that has a password for a host.
func LoginFor(logins []Login, host string) (Login, bool) {
	for _, l := range logins {
		if canonicalHost(l.Registry) == canonicalHost(host) && l.Password != "" {
			return l, true
		}
	}
	return Login{}, false
}

func basicLogin(username, password, source string) login {
	return login{
		auth:    &authn.Basic{Username: username, Password: password},
		source:  source,
		secrets: authSecrets(authn.AuthConfig{Username: username, Password: password}),
	}
}

// authSecrets returns the strings to redact for credentials: the password, the tokens, and the pair USER:PASSWORD of basic
// authentication.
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

// credentialError returns the error for a source of credentials that failed. detail must contain no secret.
func credentialError(host, detail, fix string, err error) error {
	return &driver.Error{Op: "log in to " + host, Detail: strings.TrimSpace(detail), Fix: fix, Err: err}
}

// isGoogleRegistry reports whether a host is Google's Container Registry or Artifact Registry.
func isGoogleRegistry(host string) bool {
	return host == "gcr.io" || strings.HasSuffix(host, ".gcr.io") || strings.HasSuffix(host, "-docker.pkg.dev")
}

// googleLogin uses the service account key in GOOGLE_APPLICATION_CREDENTIALS as the password. Other types need a credential helper.
func googleLogin(env []string, host string) (_ login, ok bool, err error) {
	const variable = "GOOGLE_APPLICATION_CREDENTIALS"
	path, _ := driver.Lookup(env, variable)
	if path == "" {
		return login{}, false, nil
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return login{}, false, &driver.Error{Op: "read " + variable, Detail: err.Error(),
			Fix: "correct the path, or unset the variable", Err: err}
	}
	var key struct {
		Type       string `json:"type"`
		PrivateKey string `json:"private_key"`
	}
	if err := json.Unmarshal(data, &key); err != nil {
		return login{}, false, nil // it is no key, so access is anonymous
	}
	if key.Type != "service_account" { // the source explains to the user why the registry may refuse access
		return login{auth: authn.Anonymous, source: fmt.Sprintf("anonymous: %s is of the type %q, which has to be exchanged first; run gcloud auth configure-docker %s, or log in with docker/login-action",
			variable, key.Type, host)}, true, nil
	}
	l := basicLogin("_json_key", string(data), "service account key of "+variable)
	l.secrets = append(l.secrets, key.PrivateKey)
	return l, true, nil
}
