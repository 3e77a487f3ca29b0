package retry_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

func TestDo(t *testing.T) {
	t.Parallel()
	failed := errors.New("failed")
	transient := retry.Transient(failed)
	for name, test := range map[string]struct {
		results   []error
		wantTimes []float64 // of the calls, in seconds
		wantErr   error
	}{
		"an unmarked error is final":    {[]error{failed}, []float64{0}, failed},
		"success ends the retries":      {[]error{transient, retry.Transient(nil)}, []float64{0, 1}, nil},
		"delays double up to the limit": {slices.Repeat([]error{transient}, 9), []float64{0, 1, 3, 6, 9}, failed},
		"a requested wait is a minimum": {[]error{retry.After(failed, time.Minute), retry.After(failed, 1), nil}, []float64{0, 60, 62}, nil},
		"the context ends a wait":       {[]error{retry.After(failed, 2*time.Hour)}, []float64{0}, context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				start := time.Now()
				var times []float64
				err := retry.Policy{Attempts: 5, Delay: time.Second, MaxDelay: 3 * time.Second}.Do(ctx, func() error {
					times = append(times, time.Since(start).Seconds())
					return test.results[len(times)-1]
				})
				if !errors.Is(err, test.wantErr) || !slices.Equal(test.wantTimes, times) {
					t.Errorf("want %v after calls at %v, got %v after calls at %v", test.wantErr, test.wantTimes, err, times)
				}
			})
		})
	}
}
