// Package registry gives drivers access to container registries: names, tags, credentials, requests and errors. Credentials stay in memory,
// and never appear in arguments, logs or errors.
package registry

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	oras "oras.land/oras-go/v2/registry/remote/retry"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Options configure a Client.
type Options struct {
	// Env is the filtered environment of credential helpers. Its DOCKER_CONFIG and HOME locate the Docker configuration.
	Env []string
	// Preferred are used before any other source of credentials.
	Preferred []Login
	// ToolConfig is the path of another file in the format of the Docker configuration, or "". It is searched before the Docker
	// configuration.
	ToolConfig string
	// Logins are used where the Docker configuration has no credentials.
	Logins []Login
	// AWS returns the AWS SDK's configuration for a region, or for the environment's region if that is "". If AWS is nil, the
	// SDK's default chain is used.
	AWS func(ctx context.Context, region string) (aws.Config, error)
	// Transport sends the requests to registries. If it is nil, a transport with timeouts is used.
	Transport http.RoundTripper
	// Mask redacts errors. The secrets of logins are added to it.
	Mask *driver.Masker
	// LookupTime is the timeout of a tag lookup, including retries; 0 is 20 seconds.
	LookupTime time.Duration
}

// A Login is a user name and a password for one registry.
type Login struct {
	// Registry is the host, with the port if there is one: "ghcr.io".
	Registry string
	// Source describes the password's origin: "the job's token".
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
		o.LookupTime = defaultLookupTimeout
	}
	o.Transport = retrying(o.Transport)
	return &Client{options: o}
}

// A Session holds the logins of one operation.
type Session struct {
	client *Client
	keys   *keychain
	logins map[string]login // by repository
	// secrets redacts only the logins' secrets.
	secrets *driver.Masker
	log     io.Writer
}

// Open returns a Session that is not logged in yet. If ecr is set, the credentials for ECR registries come from AWS.
func (c *Client) Open(ecr bool) *Session {
	return &Session{client: c, keys: c.keychain(ecr), logins: map[string]login{}, secrets: driver.NewMasker(), log: io.Discard}
}

// OpenFor is Open for a Unit. The Session finds its credentials with the Unit's variables, and writes to the Unit's log.
func (c *Client) OpenFor(u driver.Unit, credentials CredentialProvider) *Session {
	own := &Client{options: c.options}
	own.options.Env = u.Env.Apply(c.options.Env)
	s := own.Open(credentials.ECR())
	s.log = u.Log
	return s
}

// LogIn finds the credentials for each repository, registers them for redaction, and logs where they come from. It returns the
// errors by Repository.Text.
func (s *Session) LogIn(ctx context.Context, repositories []Repository, logf func(line string)) (failed map[string]error) {
	failed = map[string]error{}
	repositories = slices.SortedFunc(slices.Values(repositories), func(a, b Repository) int { return strings.Compare(a.Text, b.Text) })
	lastLine := ""
	for _, r := range slices.CompactFunc(repositories, func(a, b Repository) bool { return a.Text == b.Text }) {
		l, err := s.keys.login(ctx, r)
		if err != nil {
			failed[r.Text] = err
			continue
		}
		s.logins[r.Text] = l
		s.secrets.Add(l.secrets...)
		s.client.options.Mask.Add(l.secrets...) // this also redacts them from errors, results and other Units' logs
		if line := fmt.Sprintf("AUTH    %s: %s", r.Host, l.source); line != lastLine {
			logf(line)
			lastLine = line
		}
	}
	return failed
}

// LogInTo is LogIn for a single repository.
func (s *Session) LogInTo(ctx context.Context, r Repository, logf func(line string)) error {
	return s.LogIn(ctx, []Repository{r}, logf)[r.Text]
}

// Redact removes the secrets of the logins and of Options.Mask from text.
func (s *Session) Redact(text string) string {
	return s.secrets.String(s.client.options.Mask.String(text))
}

// Secrets returns a Masker for only the secrets of the logins.
func (s *Session) Secrets() *driver.Masker { return s.secrets }

const (
	// maxWait is the longest Retry-After that is honoured.
	maxWait    = time.Minute
	maxRetries = 3
)

// retrying returns a transport that repeats a request when a busy registry sends Retry-After. If the wait is too long or the attempts run
// out, the caller gets the registry's response.
func retrying(next http.RoundTripper) http.RoundTripper {
	return &oras.Transport{Base: next, Policy: func() oras.Policy { return whenBusy{} }}
}

type whenBusy struct{}

// Retry implements oras.Policy.
func (whenBusy) Retry(attempt int, resp *http.Response, _ error) (time.Duration, error) {
	const never = -1
	busy := resp != nil && (resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusServiceUnavailable)
	if !busy || attempt >= maxRetries {
		return never, nil
	}
	wait, ok := retry.ParseAfter(resp.Header, time.Now())
	if !ok || wait > maxWait || !retry.CanWait(resp.Request.Context(), wait) {
		return never, nil
	}
	return wait, nil
}
