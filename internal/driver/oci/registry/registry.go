// Package registry is access to container registries for the drivers that publish to them or pull from them: names of
// repositories, credentials, requests and what their failures mean (specification, chapter G 3).
//
// It does everything in this process, so that credentials stay in memory: none is ever an argument, a line of the log or part of
// an error. It knows no Units and no documents.
package registry

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Options configure a Client.
type Options struct {
	// Env is the complete environment of credential helpers ("NAME=value"), already scrubbed (driver.Environment).
	// DOCKER_CONFIG and HOME in it say where the docker configuration is.
	Env []string
	// Logins are credentials besides those of the docker configuration, which win over them.
	Logins []Login
	// AWS returns the SDK's configuration for a region; nil is the SDK's default chain.
	AWS func(ctx context.Context, region string) (aws.Config, error)
	// Transport does the requests to registries; nil is a transport with time limits.
	Transport http.RoundTripper
	// Mask hides secrets in errors. It learns those of the logins.
	Mask *driver.Masker
	// LookupTime limits how long a registry may take to say what a tag is, all attempts together; 0 is 20 seconds.
	LookupTime time.Duration
}

// A Login is a user name and a password for one registry.
type Login struct {
	// Registry is the host, with the port if there is one: "ghcr.io".
	Registry string
	// Source says to people where the password comes from: "the job's token".
	Source             string
	Username, Password string
}

// A Client opens Sessions. It is safe for concurrent use.
type Client struct {
	options Options
}

// New returns a Client.
func New(o Options) *Client {
	if o.Transport == nil {
		o.Transport = newTransport()
	}
	if o.Mask == nil {
		o.Mask = driver.NewMasker()
	}
	if o.LookupTime == 0 {
		o.LookupTime = lookupTime
	}
	o.Transport = retryTransport{o.Transport}
	return &Client{options: o}
}

// WithEnv returns a Client that finds its credentials with a Unit's variables.
func (c *Client) WithEnv(overrides driver.Overrides) *Client {
	options := c.options
	options.Env = overrides.Apply(options.Env)
	return &Client{options: options}
}

// A Session is the access of one operation: the logins for its repositories, and what hides their secrets.
type Session struct {
	client *Client
	keys   *keychain
	logins map[string]login // by repository
	// secrets hides the logins' secrets; the Client's own mask hides those of the environment.
	secrets *driver.Masker
}

// Open returns a Session without logins. ecr tells that AWS gives the credentials of every repository.
func (c *Client) Open(ecr bool) *Session {
	return &Session{client: c, keys: c.keychain(ecr), logins: map[string]login{}, secrets: driver.NewMasker()}
}

// LogIn finds the credentials for every repository, says where they come from, and lets their secrets be hidden. The errors
// are by the repository's text.
func (s *Session) LogIn(ctx context.Context, repositories []Repository, say func(line string)) (failed map[string]error) {
	failed = map[string]error{}
	repositories = slices.SortedFunc(slices.Values(repositories), func(a, b Repository) int { return strings.Compare(a.Text, b.Text) })
	said := ""
	for _, r := range slices.CompactFunc(repositories, func(a, b Repository) bool { return a.Text == b.Text }) {
		l, err := s.keys.login(ctx, r)
		if err != nil {
			failed[r.Text] = err
			continue
		}
		s.logins[r.Text] = l
		s.secrets.Add(l.secrets...)
		s.client.options.Mask.Add(l.secrets...) // so that no error, result or other Unit's transcript shows them either
		if line := fmt.Sprintf("AUTH    %s: %s", r.Host, l.source); line != said {
			say(line)
			said = line
		}
	}
	return failed
}

// Hide replaces every secret in a text.
func (s *Session) Hide(text string) string {
	return s.secrets.String(s.client.options.Mask.String(text))
}

// Secrets hides the secrets of the logins, and only those.
func (s *Session) Secrets() *driver.Masker { return s.secrets }
