package terraform

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Limits of an HTTP check.
const (
	checkTries   = 13
	checkPause   = 5 * time.Second
	checkTimeout = 30 * time.Second
)

// A checker runs the HTTP checks of a Unit after its apply. Its messages never include response bodies, query strings or the URL of a
// sensitive output.
type checker struct {
	options *Options
	log     func(line string)
}

// runChecks runs the checks in order, and stops at the first that fails. A check passes as soon as a response has a status below 400.
// Redirects are not followed, and so count as a pass.
func (ch *checker) runChecks(ctx context.Context, checks []check, outputs observed) error {
	for i, c := range checks {
		output := outputs[c.Output]
		address, err := checkURL(output.value, c.Path)
		label := fmt.Sprintf("check %d (output %s)", i+1, c.Output)
		pointer := fmt.Sprintf("/terraform/checks/%d", i)
		if err != nil {
			return &driver.Error{Op: label, Detail: err.Error(), Pointer: pointer + "/urlOutput",
				Fix: "use an output that is an http or https URL"}
		}
		if !output.sensitive {
			label = ch.options.Mask.String(fmt.Sprintf("check %d (%s)", i+1, publicURL(address)))
		}
		if err := ch.runCheck(ctx, label, address, output.sensitive); err != nil {
			return &driver.Error{Op: label, Detail: err.Error(), Pointer: pointer, Err: err,
				Fix: "the Unit is applied but not recorded; fix the address or the service, and run again"}
		}
	}
	return nil
}

// runCheck tries until the check passes, the tries are used up, or ctx ends.
func (ch *checker) runCheck(ctx context.Context, label string, address *url.URL, sensitive bool) error {
	policy := retry.Policy{Attempts: checkTries, Delay: checkPause, Sleep: ch.options.Sleep}
	policy.Notify = func(try int, err error, wait time.Duration) {
		ch.log(fmt.Sprintf("%s: %v, try %d of %d, again in %s", label, err, try, checkTries, wait))
	}
	err := policy.Do(ctx, func() error {
		status, err := ch.get(ctx, address)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		var outcome string
		switch {
		case err == nil:
			outcome = fmt.Sprintf("HTTP %d", status)
		case sensitive:
			outcome = "no response"
		default:
			outcome = "no response: " + err.Error()
		}
		outcome = ch.options.Mask.String(outcome)
		if err == nil && status < http.StatusBadRequest {
			ch.log(fmt.Sprintf("%s: %s, passed", label, outcome))
			return nil
		}
		return retry.Transient(errors.New(outcome))
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("failed %d times, last with %w", checkTries, err)
	}
	return err
}

func (ch *checker) get(ctx context.Context, address *url.URL) (status int, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil)
	if err != nil {
		return 0, errors.New("not a URL")
	}
	client := *ch.options.HTTPClient
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	resp, err := client.Do(req)
	if err != nil {
		// Unwrap a *url.Error, because its message repeats the URL with the query string.
		if wrapped := (*url.Error)(nil); errors.As(err, &wrapped) {
			err = wrapped.Err
		}
		return 0, err
	}
	return resp.StatusCode, resp.Body.Close()
}

// checkURL joins an output's value and the check's path as text. As with curl, a value without scheme means http.
func checkURL(value *document.Node, path string) (*url.URL, error) {
	if value == nil || value.Kind != document.String {
		return nil, errors.New("the output is not a string")
	}
	text := value.Text + path
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || !slices.Contains([]string{"http", "https"}, u.Scheme) {
		return nil, errors.New("the output is not an http or https URL")
	}
	return u, nil
}

// publicURL returns a URL without its credentials, query and fragment, for use in messages.
func publicURL(u *url.URL) string {
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path}).String()
}
