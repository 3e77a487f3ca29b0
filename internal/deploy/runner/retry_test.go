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
