package lease

import (
	"context"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// lookBack limits the commits that are searched for the age of a lease.
const lookBack = 64

// Since returns when a lease was taken, or the zero time. exact is false if the lease is older than the searched commits.
func (s *Store) Since(ctx context.Context, l *records.EffectLease) (at time.Time, exact bool, err error) {
	heads, err := s.git.Remote.Fetch(ctx, s.ref)
	if err != nil || heads[s.ref] == nil {
		return time.Time{}, false, err
	}
	looked := 0
	err = s.git.History.Walk(ctx, heads[s.ref].Revision(), func(c *gitstate.Snapshot) (bool, error) {
		at = c.Time()
		looked++
		exact = strings.HasPrefix(c.Message(), "Acquire effect lease for ") && strings.Contains(c.Message(), "("+l.Token+")")
		return !exact && looked < lookBack, nil
	})
	return at, exact, err
}
