package registry

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A dockerConfig holds the credentials of Docker's config.json. The library's reader is not used, because it would pass our
// whole environment to credential helpers, which are untrusted.
type dockerConfig struct {
	path        string
	Auths       map[string]authn.AuthConfig `json:"auths"`
	CredHelpers map[string]string           `json:"credHelpers"`
	CredsStore  string                      `json:"credsStore"`
}

// readDockerConfig reads the first of the files that exists. Without one, the configuration is empty.
func readDockerConfig(paths []string) (*dockerConfig, error) {
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, configError(path, err)
		}
		c := &dockerConfig{path: path}
		if err := json.Unmarshal(data, c); err != nil {
			return nil, configError(path, err)
		}
		return c, nil
	}
	return &dockerConfig{}, nil
}

func configError(path string, err error) error {
	return &driver.Error{Op: "read the docker configuration " + path, Detail: err.Error(),
		Fix: "correct the file, or log in again with docker login", Err: err}
}

// secrets returns the secrets for all registries, because a build can read the file and print any of them.
func (c *dockerConfig) secrets() []string {
	var secrets []string
	for _, auth := range c.Auths {
		secrets = append(secrets, authSecrets(auth)...)
	}
	return secrets
}

// configPaths returns the possible paths of Docker's configuration, followed by those of Podman's.
func configPaths(env []string) []string {
	var paths []string
	add := func(variable string, elements ...string) {
		if dir, _ := driver.Lookup(env, variable); dir != "" {
			paths = append(paths, filepath.Join(append([]string{dir}, elements...)...))
		}
	}
	if dir, _ := driver.Lookup(env, "DOCKER_CONFIG"); dir != "" {
		add("DOCKER_CONFIG", "config.json")
	} else {
		add(driver.HomeVariable(env), ".docker", "config.json")
	}
	add("REGISTRY_AUTH_FILE")
	add("XDG_RUNTIME_DIR", "containers", "auth.json")
	add(driver.HomeVariable(env), ".config", "containers", "auth.json")
	return paths
}

// login returns the credentials for a repository. It asks the credential helper for the registry, or else the default helper.
// If that has none, it uses the credentials in the file. ok is false if there are none.
func (c *dockerConfig) login(ctx context.Context, env []string, r Repository) (_ login, ok bool, err error) {
	helper := c.CredsStore
	for key, name := range c.CredHelpers {
		if configHost(key) == canonicalHost(r.Host) {
			helper = name
		}
	}
	if helper != "" {
		if l, ok, err := runHelper(ctx, env, helper, r); ok || err != nil {
			return l, ok, err
		}
	}
	// An entry for the repository takes precedence over one for its registry.
	for _, wanted := range []string{strings.Replace(r.Text, r.Host, canonicalHost(r.Host), 1), canonicalHost(r.Host)} {
		for key, auth := range c.Auths {
			auth.Auth = "" // it is already decoded into Username and Password
			if configHost(key) == wanted && auth != (authn.AuthConfig{}) {
				return login{auth: authn.FromConfig(auth), source: "docker configuration " + c.path, secrets: authSecrets(auth)}, true, nil
			}
		}
	}
	return login{}, false, nil
}

const dockerHub = "docker.io"

// canonicalHost returns docker.io for the other host names of Docker Hub, and any other host unchanged.
func canonicalHost(host string) string {
	switch host {
	case "index.docker.io", "registry-1.docker.io":
		return dockerHub
	}
	return host
}

// configHost returns the registry, with its path if it has one, that a key of the configuration names. Old keys are URLs such
// as https://index.docker.io/v1/.
func configHost(key string) string {
	key = strings.TrimPrefix(strings.TrimPrefix(key, "https://"), "http://")
	key = strings.TrimSuffix(key, "/")
	key = strings.TrimSuffix(strings.TrimSuffix(key, "/v1"), "/v2")
	host, path, hasPath := strings.Cut(key, "/")
	host = canonicalHost(host)
	if hasPath {
		return host + "/" + path
	}
	return host
}

var helperName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)

// runHelper runs a Docker credential helper. Its output may be secret, so errors never include it.
func runHelper(ctx context.Context, env []string, helper string, r Repository) (_ login, ok bool, err error) {
	program := "docker-credential-" + helper
	if !helperName.MatchString(helper) {
		return login{}, false, credentialError(r.Host,
			"the docker configuration names a credential helper that is not a program", "correct credHelpers or credsStore in it", nil)
	}
	server := r.Host
	if canonicalHost(server) == dockerHub {
		server = authn.DefaultAuthKey
	}
	out := driver.Head{Most: 1 << 20}
	c := driver.Command{
		Name: program + " get", Path: program, Args: []string{"get"}, Env: env, Stdin: strings.NewReader(server),
		Stdout: &out, ReadOnly: true,
		Install: "install it, or remove it from the docker configuration",
	}
	err = c.Run(ctx)
	output, sizeErr := out.Bytes()
	if _, exited := driver.ExitCode(err); exited && ctx.Err() == nil {
		if bytes.Contains(output, []byte("credentials not found")) {
			return login{}, false, nil
		}
		return login{}, false, credentialError(r.Host, program+" failed",
			"run it by hand to see why: echo "+server+" | "+program+" get", nil)
	}
	if err != nil {
		return login{}, false, err
	}
	var answer struct{ Username, Secret string }
	if sizeErr != nil || json.Unmarshal(output, &answer) != nil {
		return login{}, false, credentialError(r.Host, program+" answered no JSON", "look for a newer version of it", nil)
	}
	auth := authn.AuthConfig{Username: answer.Username, Password: answer.Secret}
	switch {
	case answer.Secret == "":
		return login{}, false, nil
	case answer.Username == "<token>":
		auth = authn.AuthConfig{IdentityToken: answer.Secret}
	}
	return login{auth: authn.FromConfig(auth), source: program, secrets: authSecrets(auth)}, true, nil
}
