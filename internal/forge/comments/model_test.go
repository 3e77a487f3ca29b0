package comments

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// A slowForge has request latency and stale lists. A cancelled request still takes effect.
type slowForge struct {
	mu       sync.Mutex
	random   *rand.Rand
	comments []forge.Comment
	history  []version // for lists that lag
	lag      time.Duration
	created  int
	requests int
}

type version struct {
	from     time.Time
	comments []forge.Comment
}

// A client is one job's connection, with a latency of its own.
type client struct {
	*slowForge
	latency time.Duration
}

// send runs a request with latency in both directions, and returns early if it is cancelled.
func (c client) send(ctx context.Context, request func() error) error {
	c.mu.Lock()
	there, back := time.Duration(c.random.Int64N(int64(c.latency))), time.Duration(c.random.Int64N(int64(c.latency)))
	c.requests++
	c.mu.Unlock()
	answer := make(chan error, 1)
	go func() {
		time.Sleep(there)
		c.mu.Lock()
		err := request()
		c.history = append(c.history, version{time.Now(), slices.Clone(c.comments)})
		c.mu.Unlock()
		time.Sleep(back)
		answer <- err
	}()
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return fmt.Errorf("request: %w", context.Cause(ctx))
	}
}

func (c client) Login(context.Context) (string, error) { return "bot", nil }

func (c client) Comments(ctx context.Context, _ int) ([]forge.Comment, error) {
	var out []forge.Comment
	err := c.send(ctx, func() error {
		seen := time.Now().Add(-time.Duration(c.random.Int64N(int64(c.lag) + 1)))
		for _, v := range slices.Backward(c.history) {
			if !v.from.After(seen) {
				out = slices.Clone(v.comments)
				break
			}
		}
		return nil
	})
	if err != nil { // a cancelled request may still write
		return nil, err
	}
	return out, nil
}

func (c client) CreateComment(ctx context.Context, _ int, body string) (forge.Comment, error) {
	var made forge.Comment
	err := c.send(ctx, func() error {
		c.created++
		made = forge.Comment{ID: int64(c.created), Body: body, Author: "bot", URL: fmt.Sprintf("https://forge.test/c%d", c.created)}
		c.comments = append(c.comments, made)
		return nil
	})
	if err != nil { // a cancelled request may still write
		return forge.Comment{}, err
	}
	return made, nil
}

func (c client) UpdateComment(ctx context.Context, id int64, body string) (forge.Comment, error) {
	var written forge.Comment
	err := c.send(ctx, func() error {
		for i := range c.comments {
			if c.comments[i].ID == id {
				c.comments[i].Body, written = body, c.comments[i]
				written.Body = body
				return nil
			}
		}
		return forge.ErrNotFound
	})
	if err != nil { // a cancelled request may still write
		return forge.Comment{}, err
	}
	return written, nil
}

func (c client) DeleteComment(ctx context.Context, id int64) error {
	return c.send(ctx, func() error {
		before := len(c.comments)
		c.comments = slices.DeleteFunc(c.comments, func(c forge.Comment) bool { return c.ID == id })
		if len(c.comments) == before {
			return forge.ErrNotFound
		}
		return nil
	})
}

// With 2 to 32 jobs of up to three runs, each environment ends with one comment from its newest run, and the index matches.
func TestNothingIsLostOrStale(t *testing.T) {
	t.Parallel()
	rounds := hosttest.Sized(t, 100, 1000, 1000)
	lost, stale, duplicate, untrue, requests, jobs := 0, 0, 0, 0, 0, 0
	for round := range rounds {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(round), 7))
			f := &slowForge{random: rand.New(rand.NewPCG(uint64(round), 8)), lag: time.Duration(round%2) * time.Second}
			runs := 1 + random.IntN(3)
			environments := max(2, (2+random.IntN(31))/runs)
			starts, plans := 100+random.IntN(20_000), 100+random.IntN(15_000) // some rounds are crowded
			var done sync.WaitGroup
			for e := range environments {
				for run := range runs {
					c := client{f, time.Duration(1+random.IntN(2000)) * time.Millisecond}
					start, plan := time.Duration(random.IntN(starts))*time.Millisecond, time.Duration(random.IntN(plans))*time.Millisecond
					jobs++
					done.Go(func() {
						time.Sleep(start)
						thread := Thread{Forge: c, Number: 7, Pause: pause.For}
						by := Run{SHA: "abc", ID: int64(run + 1), Attempt: 1}
						key := fmt.Sprint("env", e)
						said := fmt.Sprintf("%s by run %d", key, run+1)
						if err := thread.MarkOutdated(t.Context(), key, by, key+" has begun", "outdated\n"); err != nil && !isOutdated(err) {
							t.Errorf("round %d: begin: %v", round, err)
						}
						time.Sleep(plan)
						text := Text{Key: key, By: by, Line: said, Body: saying("the plan of " + said)}
						if round%3 == 0 {
							text.Comparison = Comparison{Plan{Name: said, Changes: fmt.Sprint(e % 2), Values: fmt.Sprint((e+run)%3, e%2)},
								func(int) bool { return false }, saying("folded: the plan of " + said)}
						}
						if _, err := thread.Put(t.Context(), text); err != nil && !isOutdated(err) {
							t.Errorf("round %d: put: %v", round, err)
						}
					})
				}
			}
			done.Wait()
			time.Sleep(time.Minute) // cancelled requests arrive too
			page := pageOf(f.comments)
			for e := range environments {
				notes := page.of(fmt.Sprint("env", e))
				want := fmt.Sprintf("env%d by run %d", e, runs)
				switch {
				case len(notes) == 0:
					lost++
				case !strings.HasSuffix(notes[0].Body, "the plan of "+want):
					stale++
				}
				duplicate += max(0, len(notes)-1)
				isListed := func(index forge.Comment) bool {
					return strings.Contains(index.Body, "- "+want+" ·") || strings.Contains(index.Body, "["+want+"]")
				}
				if !slices.ContainsFunc(page.indexes, isListed) {
					untrue++
				}
			}
			if len(page.indexes) != 1 || !page.indexCurrent() {
				untrue++
			}
			requests += f.requests
		})
	}
	if lost+stale+duplicate+untrue > 0 {
		t.Errorf("%d rounds: %d comments lost, %d stale, %d spare, %d faults of the index; want none", rounds, lost, stale, duplicate, untrue)
	}
	t.Logf("%d jobs, %.1f requests a job", jobs, float64(requests)/float64(jobs))
}

func isOutdated(err error) bool {
	_, ok := err.(*OutdatedError) //nolint:errorlint // Put returns it as it is
	return ok
}

// A stale list does not cause a duplicate comment.
func TestLaggingListMakesNoSecondComment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &slowForge{random: rand.New(rand.NewPCG(1, 2)), lag: 1000 * time.Hour} // it shows nothing, ever
		thread := Thread{Forge: client{f, time.Second}, Number: 7, Pause: pause.For}
		address, err := thread.Put(t.Context(), Text{Key: "dev", By: Run{ID: 1}, Body: func(int) string { return "text" }})
		if err != nil || address != "https://forge.test/c1" || len(f.comments) != 1 {
			t.Errorf("put = %q, %v with %d comments; want the first and no other", address, err, len(f.comments))
		}
	})
}

// An unknown client cannot look up its token's user.
type unknown struct{ client }

func (unknown) Login(context.Context) (string, error) { return "", nil }

// A job that cannot look up its user learns the name from the comment that it creates.
func TestUnknownAuthorKeepsOneComment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &slowForge{random: rand.New(rand.NewPCG(1, 2))}
		for step := range 3 { // of one run, as with one environment in several steps
			thread := Thread{Forge: unknown{client{f, time.Second}}, Number: 7, Pause: pause.For}
			text := fmt.Sprintf("text %d", step)
			address, err := thread.Put(t.Context(), Text{Key: "dev", By: Run{ID: 1}, Body: func(int) string { return text }})
			if err != nil || address != "https://forge.test/c1" || len(f.comments) != 1 || !strings.HasSuffix(f.comments[0].Body, text) {
				t.Fatalf("step %d: put = %q, %v; the comments are %+v; want the first one, with %q", step, address, err, f.comments, text)
			}
		}
	})
}
