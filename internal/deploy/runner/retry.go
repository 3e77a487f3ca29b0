package runner

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

const maxRetryDelay = 5 * time.Minute

// withLimits runs attempt under the Unit's spec.timeout and spec.retry.
func (w *Session) withLimits(ctx context.Context, t Task, attempt func(context.Context) error) error {
	settings := resource.SettingsOf(t.Unit.Spec)
	timeout := timeoutError{settings.Timeout}
	if timeout.limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, timeout.limit, timeout)
		defer cancel()
	}
	policy := retry.Policy{
		Attempts: settings.Retry.Attempts, Delay: settings.Retry.Delay, MaxDelay: maxRetryDelay,
		Notify: func(failed int, cause error, wait time.Duration) {
			t.journal.NoteRetry(cause)
			w.executor.Emit(report.UnitOutput{Unit: t.Unit.Name, Line: fmt.Sprintf("RETRY   attempt %d of %d failed; retrying in %s",
				failed, settings.Retry.Attempts, wait.Round(time.Millisecond))})
		},
	}
	err := policy.Do(ctx, func() error {
		err := attempt(ctx)
		if err != nil && ctx.Err() == nil && retryable(err, settings.Retry.Errors) {
			return retry.Transient(err)
		}
		return err
	})
	if err != nil && errors.Is(context.Cause(ctx), timeout) && !errors.Is(err, timeout) {
		return fmt.Errorf("%w: %w", timeout, err) // API clients report only "context deadline exceeded"
	}
	return err
}

// retryable reports whether another attempt is both safe and wanted. After a killed tool or an unsaved state, it could
// create resources twice.
func retryable(err error, patterns []string) bool {
	failure, fromDriver := errors.AsType[*driver.Error](err)
	_, stopped := errors.AsType[*journal.StoppedError](err)
	switch {
	case !fromDriver, stopped, errors.Is(err, driver.ErrPostponed), errors.Is(err, driver.ErrUnsupported), errors.Is(err, driver.ErrIncomplete):
		return false
	case errors.Is(err, planreview.ErrBlocked), isUnconfirmed(err), effectUnknown(err), driver.LeftoverOf(err) != nil:
		return false
	}
	texts := []string{err.Error(), failure.Tail, driver.WithheldOutput(err)}
	return len(patterns) == 0 || slices.ContainsFunc(texts, func(text string) bool { return matchesAny(patterns, text) })
}

// matchesAny reports whether one of the patterns matches a text, as it is or with its lines joined. An empty text matches none.
func matchesAny(patterns []string, text string) bool {
	return text != "" && slices.ContainsFunc(patterns, func(pattern string) bool {
		re, err := regexp.Compile(pattern)
		if err != nil {
			return false // an invalid pattern matches nothing
		}
		return re.MatchString(text) || re.MatchString(lineBreak.ReplaceAllString(text, " "))
	})
}

// lineBreak matches the place where a tool wrapped a message, with the indentation and the border that Terraform draws.
var lineBreak = regexp.MustCompile(`[ \t]*\n[\s│]*`)

type timeoutError struct{ limit time.Duration }

func (e timeoutError) Error() string { return fmt.Sprintf("spec.timeout of %s exceeded", e.limit) }
func (timeoutError) Unwrap() error   { return context.DeadlineExceeded }
