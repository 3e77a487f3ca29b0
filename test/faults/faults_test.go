package faults

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

var faultShop = map[string]string{"alone": "one", "net": "one", "app": "@net"}

// requests are the requests at which something goes wrong, each at its first and at a later time. They are those of a
// first run, or of a second one after a change. Leases have pushes of their own only on a server without atomic pushes. So has the
// question, which an attempt record that is pushed with a lease makes unnecessary.
var requests = []struct {
	name   string
	second bool
	on     operation
	ref    string
	nth    []int
	// quick are the troubles that the short form shows.
	quick []string
}{
	{"reading refs", false, readRefs, "", []int{1, 4}, []string{"request dropped", "504 Gateway Timeout"}},
	{"downloading", true, download, "", []int{1}, []string{"answer cut", "answer halved"}},
	{"reading refs for a push", false, pushRefs, "", []int{1, 3}, []string{"answer halved", "503 Service Unavailable"}},
	{"pushing the desired ref", false, push, desiredRef, []int{1, 2}, []string{"pack cut", "answer lost"}},
	{"pushing the lease ref", false, push, leaseRef, []int{1, 3}, []string{"request dropped", "answer lost"}},
	{"asking for the right to push", false, question, observedRef, []int{1}, []string{"answer lost", "403 Forbidden"}},
	{"pushing an attempt record", false, record, observedRef, []int{1}, []string{"answer lost", "403 Forbidden"}},
	{"pushing the observed ref", false, push, observedRef, []int{1, 3}, []string{"pack cut", "answer lost", "answer cut", "403 Forbidden"}},
}

// A trouble is a mishap by name. A run gets over what a server or a network does now and then. What a person has to repair
// ends the run, which names the remedy.
type trouble struct {
	name    string
	do      mishap
	onPush  bool // makes sense for pushes only
	refuses bool // is for a person to repair
}

var troubles = []trouble{
	{name: "request dropped", do: dropRequest},
	{name: "answer lost", do: loseAnswer},
	{name: "answer cut", do: cutAnswer},
	{name: "answer halved", do: halfAnswer},
	{name: "late", do: delay(2 * time.Second)},
	{name: "pack cut", do: cutRequest, onPush: true},
	{name: "502 Bad Gateway after the push", do: gatewayLosesAnswer, onPush: true},
	{name: "500 Internal Server Error", do: answer(http.StatusInternalServerError)},
	{name: "504 Gateway Timeout", do: answer(http.StatusGatewayTimeout)},
	{name: "408 Request Timeout", do: answer(http.StatusRequestTimeout)},
	{name: "503 Service Unavailable", do: answer(http.StatusServiceUnavailable)},
	{name: "429 Too Many Requests", do: answer(http.StatusTooManyRequests)},
	{name: "403 Forbidden", do: answer(http.StatusForbidden), refuses: true},
}

// changeAll gives the Units of a shop that read no other new inputs, so that all of them run again.
func (s *shop) changeAll(t *testing.T) {
	t.Helper()
	for _, name := range []string{"alone", "net"} {
		s.setUnit(t, name, "two")
	}
	s.publish(t, "change")
}

// Whatever goes wrong once with one request, the run converges all the same, or ends saying what to do; then the next one
// converges. No effect is repeated unless its Receipt could not be published.
func TestFaults(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	want := map[bool]outcome{false: undisturbed(t, true, faultShop), true: undisturbedChange(t)}
	for _, q := range requests {
		for _, trouble := range troubles {
			if trouble.onPush && q.on != push && q.on != record && q.on != question || !isFull(t) && !slices.Contains(q.quick, trouble.name) {
				continue
			}
			for i, nth := range q.nth {
				if !isFull(t) && i > 0 {
					continue
				}
				t.Run(fmt.Sprintf("%s/%s/%d", q.name, trouble.name, nth), func(t *testing.T) {
					t.Parallel()
					s := newShop(t, true, faultShop)
					if q.ref == leaseRef || q.on == question {
						s.withoutAtomicPushes(t)
					}
					effects := len(faultShop)
					if q.second {
						effects *= 2
						s.settle(t)
						s.changeAll(t)
					}
					hit := false
					s.remote.disturb(fault{on: q.on, ref: q.ref, nth: nth, do: func(w http.ResponseWriter, r *http.Request, next http.Handler) {
						hit = true
						trouble.do(w, r, next)
					}})
					r := s.converge(t, "--max-parallel", "1")
					if !hit {
						t.Fatalf("the run makes no such request:\n%s", r.stderr)
					}
					// The driver's outcome stands if only the release of its lease is refused.
					onlyRelease := strings.Contains(r.stderr, "the lock of this Unit was not released")
					if trouble.refuses && !onlyRelease {
						explained(t, r)
					} else if r.code != 0 {
						t.Errorf("the run ended with %d:\n%s", r.code, r.stderr)
					}
					if strings.Contains(r.stderr, "its Receipt was not published") && trouble.refuses {
						effects++
					}
					if got := s.settle(t); got != 0 {
						t.Errorf("%d leases had to be recovered after:\n%s", got, r.stderr)
					}
					sameOutcome(t, want[q.second], s.outcome(t))
					got := 0
					for _, n := range s.tool.effects(t) {
						got += n
					}
					if got != effects {
						t.Errorf("effects: want %d, got %d after:\n%s", effects, got, r.stderr)
					}
				})
			}
		}
	}
}

// undisturbedChange is the outcome of two runs, with a change between them, in which nothing goes wrong.
func undisturbedChange(t *testing.T) outcome {
	t.Helper()
	s := newShop(t, true, faultShop)
	s.settle(t)
	s.changeAll(t)
	s.settle(t)
	return s.outcome(t)
}

// A server that is away for some seconds when a Receipt is to be published costs no evidence: no effect is repeated.
func TestOutageBetweenEffectAndReceipt(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	s := newShop(t, true, faultShop)
	var mu sync.Mutex
	var until time.Time
	away := func(begins bool) mishap {
		return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			mu.Lock()
			if begins && until.IsZero() {
				until = time.Now().Add(5 * time.Second)
			}
			out := time.Now().Before(until)
			mu.Unlock()
			if out {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			next.ServeHTTP(w, r)
		}
	}
	s.remote.disturb(fault{on: push, ref: observedRef, do: away(true)}, fault{on: readRefs, do: away(false)}, fault{on: pushRefs, do: away(false)})
	if r := s.converge(t, "--max-parallel", "1"); r.code != 0 || until.IsZero() {
		t.Errorf("the run ended with %d:\n%s", r.code, r.stderr)
	}
	s.settle(t)
	for name, n := range s.tool.effects(t) {
		if n != 1 {
			t.Errorf("effects of %s: want 1, got %d", name, n)
		}
	}
}

// A server that refuses all requests of one sort for the whole run, or is away, ends the run soon, with what to do; nothing is
// lost by that.
func TestOutage(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	want := undisturbed(t, true, faultShop)
	for _, q := range requests {
		for _, trouble := range troubles {
			away := isFull(t) && trouble.name == "503 Service Unavailable" && (q.on == readRefs || q.ref == observedRef && q.on != record)
			if q.second || !trouble.refuses && !away {
				continue
			}
			t.Run(q.name+"/"+trouble.name, func(t *testing.T) {
				t.Parallel()
				s := newShop(t, true, faultShop)
				if q.ref == leaseRef || q.on == question {
					s.withoutAtomicPushes(t)
				}
				s.remote.disturb(fault{on: q.on, ref: q.ref, do: trouble.do})
				r := s.converge(t, "--max-parallel", "1")
				unansweredProbe := away && q.on == question // only a refusal of the probe stops a run
				if !unansweredProbe {
					explained(t, r)
				} else if r.code != 0 {
					t.Errorf("the run ended with %d:\n%s", r.code, r.stderr)
				}
				s.settle(t)
				sameOutcome(t, want, s.outcome(t))
			})
		}
	}
}

// explained fails unless a run ended with an error that says what to do.
func explained(t *testing.T, r run) {
	t.Helper()
	if r.code <= 0 {
		t.Errorf("the run ended with %d, want a failure:\n%s", r.code, r.stderr)
	}
	for _, remedy := range []string{"run again", "permissions: contents:", "check the"} {
		if strings.Contains(r.stderr, remedy) {
			return
		}
	}
	t.Errorf("the run does not say what to do:\n%s", r.stderr)
}
