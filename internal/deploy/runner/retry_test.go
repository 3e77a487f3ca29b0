package runner

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/journal"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestUnsafeFailuresAreNeverRetried(t *testing.T) {
	t.Parallel()
	for name, cause := range map[string]error{
		"killed tool":    &driver.Error{EffectUnknown: true},
		"unsaved state":  &driver.Error{Leftover: &driver.Leftover{Blocks: true}},
		"obsolete work":  &journal.StoppedError{},
		"targeted apply": driver.ErrIncomplete,
	} {
		if retryable(&driver.Error{Op: "apply", Err: cause}, nil) {
			t.Errorf("%s: want no retry", name)
		}
	}
	if !retryable(&driver.Error{Op: "apply", Err: errors.New("exit status 1")}, nil) {
		t.Error("want an ordinary failure retried")
	}
}

func TestPatternsMatchWrappedLines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		detail, pattern string
		want            bool
	}{
		{"read tcp: connection reset\nby peer", "connection reset by peer", true},
		{"│ read tcp: connection \n│   reset by peer", "tcp.*connection reset", true},
		{"exit status 1:\nError: throttled", "(?m)^Error: throttled$", true},
		{"connection\nrefused", "connection reset", false},
	} {
		if got := retryable(&driver.Error{Op: "apply", Detail: c.detail}, []string{c.pattern}); got != c.want {
			t.Errorf("%q in %q: want %t, got %t", c.pattern, c.detail, c.want, got)
		}
	}
}
