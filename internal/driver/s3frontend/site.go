package s3frontend

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// siteAttempts is the number of requests for a page before the driver gives up.
	siteAttempts = 7
	// maxPageSize is the size in bytes of the largest page that is compared.
	maxPageSize = 16 << 20
)

var errUnauthorized = errors.New("it requires authentication")

// checkSite verifies that the site serves the index of the bundle, and that its runtime configuration can be read.
func (s *session) checkSite(ctx context.Context) error {
	if s.spec.Inputs.URL == "" {
		return nil
	}
	want, err := s.files.ReadFile(indexName)
	if err != nil {
		return &driver.Error{Op: "read " + indexName, Detail: err.Error(), Err: err}
	}
	err = s.checkPages(ctx, want)
	switch {
	case errors.Is(err, errUnauthorized):
		s.access.Logf("NOTE    %s requires authentication (401), so the served content was not verified", s.spec.Inputs.URL)
	case err != nil:
		return err
	default:
		s.access.Logf("SERVED  %s", s.spec.Inputs.URL)
	}
	return nil
}

// checkPages checks that the site serves index, and then that it serves a runtime configuration if the Unit has one.
func (s *session) checkPages(ctx context.Context, index []byte) error {
	if err := s.checkPage(ctx, s.spec.Inputs.URL, index); err != nil {
		return err
	}
	if s.spec.Inputs.Runtime == nil {
		return nil
	}
	return s.checkPage(ctx, strings.TrimSuffix(s.spec.Inputs.URL, "/")+"/"+runtimeName, nil)
}

// checkPage polls a page until it exists and, unless want is nil, has that content.
func (s *session) checkPage(ctx context.Context, address string, want []byte) error {
	pause := cmp.Or(s.driver.options.Pause, 5*time.Second)
	policy := retry.Policy{Attempts: siteAttempts, Delay: pause, Notify: func(_ int, err error, _ time.Duration) {
		s.access.Logf("CHECK   %s: %v; looking again", address, err)
	}}
	err := policy.Do(ctx, func() error {
		got, err := s.get(ctx, address)
		if errors.Is(err, errUnauthorized) {
			return err
		}
		if err != nil {
			return retry.Transient(err)
		}
		if want != nil && !bytes.Equal(withLF(got), withLF(want)) {
			return retry.Transient(fmt.Errorf("it serves another text than the %s of the bundle", indexName))
		}
		return nil
	})
	if err != nil {
		return &driver.Error{
			Op: "check " + address, Err: err,
			Detail: s.access.Redact(err.Error()) + "; the new files, including " + indexName + " and " + runtimeName +
				", are already live in the bucket, and obsolete files were not removed",
			Fix: "check that the url serves the bucket, and that distributionId names any CloudFront distribution in front of it, or roll back to restore the previous files",
		}
	}
	return nil
}

func (s *session) get(ctx context.Context, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "gitopsctr")
	client := http.Client{Timeout: 30 * time.Second}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == http.StatusUnauthorized {
		return nil, errUnauthorized
	}
	if response.StatusCode >= http.StatusBadRequest {
		return nil, fmt.Errorf("it answers %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	}
	return io.ReadAll(io.LimitReader(response.Body, maxPageSize))
}

// withLF replaces CRLF and CR line endings with LF.
func withLF(text []byte) []byte {
	return bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}
