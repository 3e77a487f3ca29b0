package gitstate

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Each push takes 50 seconds of simulated time, and succeeds once its failures are used up.
func TestPublishLimitsOutagesByTimeAndRacesByNumber(t *testing.T) {
	t.Parallel()
	times := func(n int, kind transport.Kind) []transport.Kind { return slices.Repeat([]transport.Kind{kind}, n) }
	for name, c := range map[string]struct {
		failures []transport.Kind
		pushes   int
	}{
		"a busy branch":              {times(20, transport.Moved), 21},
		"an outage after many races": {append(times(20, transport.Moved), transport.Faltered), 22},
		"endless races":              {times(1000, transport.Moved), 500},
		"an endless outage":          {times(1000, transport.Faltered), 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			pushes := 0
			err := Retry{}.withDefaults().publish(t.Context(), func() error {
				time.Sleep(50 * time.Second)
				pushes++
				if pushes > len(c.failures) {
					return nil
				}
				return &transport.PushError{Kind: c.failures[pushes-1]}
			})
			if succeeds := c.pushes > len(c.failures); pushes != c.pushes || succeeds != (err == nil) {
				t.Errorf("%s: want %d pushes, got %d and the error %v", name, c.pushes, pushes, err)
			}
		})
	}
}
