package faults

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// newChain returns a deployed shop in which b reads a, c reads b and d reads c, under equalInputs: carry. Its last commit makes a run
// again with the same output, so the others are carried.
func newChain(t *testing.T, leases bool) *shop {
	t.Helper()
	s := newShop(t, leases, map[string]string{"a": "one", "b": "@a", "c": "@b", "d": "@c"})
	s.write(t, "deployment/environments/dev/environment.yaml",
		"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {policy: {equalInputs: carry}}\n")
	s.publish(t, "carry")
	s.succeed(t, s.converge(t))
	s.write(t, unitFile("a"), gittest.Raw(t, s.clone, "show", "HEAD:"+unitFile("a"))+"  env: {EDITED: once}\n")
	s.publish(t, "edit a")
	return s
}

func (s *shop) succeed(t *testing.T, r run) {
	t.Helper()
	if r.code != 0 {
		t.Fatalf("the run ended with %d:\n%s", r.code, r.stderr)
	}
}

// checkChain checks that all Units of newChain are clean, and how often their drivers have changed something.
func (s *shop) checkChain(t *testing.T, effects map[string]int) {
	t.Helper()
	if receipts := s.currentReceipts(t); len(receipts) != 4 {
		t.Errorf("want four current Receipts, got %v", receipts)
	}
	if diff := cmp.Diff(effects, s.tool.effects(t)); diff != "" {
		t.Errorf("effects (-want +got):\n%s", diff)
	}
	published := gittest.Run(t, s.bare, "rev-list", desiredRef)
	for line := range strings.Lines(gittest.Run(t, s.bare, "log", "--format=%B", observedRef)) {
		if words := strings.Fields(line); len(words) == 4 && words[0] == "Observe" && !strings.Contains(published, words[3]) {
			t.Errorf("a Receipt names a commit that the desired branch lacks: %s", line)
		}
	}
}

// carriedPush is the push of a chain. Those of a's document and of b's come before it.
func carriedPush(do mishap) fault { return fault{on: push, ref: desiredRef, nth: 3, do: do} }

func TestPushesForACarriedChain(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	const joint = desiredRef + " " + observedRef
	for name, test := range map[string]struct {
		server func(*shop, *testing.T)
		faults []fault
		// want are the last pushes.
		want []string
	}{
		"atomic pushes":        {server: func(*shop, *testing.T) {}, want: []string{observedRef + " " + leaseRef, desiredRef, joint}},
		"the answer is lost":   {server: func(*shop, *testing.T) {}, faults: []fault{carriedPush(loseAnswer)}, want: []string{desiredRef, joint}},
		"the request is lost":  {server: func(*shop, *testing.T) {}, faults: []fault{carriedPush(dropRequest)}, want: []string{desiredRef, joint, joint}},
		"no atomic pushes":     {server: (*shop).withoutAtomicPushes, want: []string{desiredRef, observedRef, desiredRef, observedRef, desiredRef, observedRef}},
		"joint pushes refused": {server: (*shop).refuseJointPushes, want: []string{desiredRef, leaseRef, observedRef, leaseRef}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newChain(t, true)
			test.server(s, t)
			s.remote.disturb(test.faults...)
			r := s.converge(t)
			s.succeed(t, r)
			if !strings.Contains(r.stderr, "3 Units did not have to run") {
				t.Errorf("want three carried Units:\n%s", r.stderr)
			}
			pushed := withoutLock(s.remote.pushed())
			if diff := cmp.Diff(test.want, pushed[max(0, len(pushed)-len(test.want)):]); diff != "" {
				t.Errorf("the last pushes of %q (-want +got):\n%s", pushed, diff)
			}
			s.checkChain(t, map[string]int{"a": 2, "b": 1, "c": 1, "d": 1})
		})
	}
}

// A rollback publishes the documents of all Units at once, so only their Receipts form a chain.
func TestPushesForACarriedRollback(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	s := newChain(t, true)
	s.succeed(t, s.converge(t))
	s.remote.disturb()
	s.succeed(t, s.run(t, "rollback", "--environment", "dev", "--to", "previous", "--reason", "test", "--converge", "--yes"))
	want := []string{holdRef, desiredRef, leaseRef + " " + observedRef, observedRef + " " + leaseRef, observedRef}
	if diff := cmp.Diff(want, withoutLock(s.remote.pushed())); diff != "" {
		t.Errorf("pushes (-want +got):\n%s", diff)
	}
	s.checkChain(t, map[string]int{"a": 3, "b": 1, "c": 1, "d": 1})
}

// withoutLock leaves the lock of the desired branch out of some pushes.
func withoutLock(pushes []string) (out []string) {
	isLock := func(ref string) bool { return strings.HasPrefix(ref, "gitopsctr/locks/") }
	for _, push := range pushes {
		if refs := slices.DeleteFunc(strings.Fields(push), isLock); len(refs) > 0 {
			out = append(out, strings.Join(refs, " "))
		}
	}
	return out
}

// overtake runs another command of the program while the push of a chain is on its way, and then lets that push through.
func (s *shop) overtake(other func()) {
	s.remote.disturb(carriedPush(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		s.remote.disturb()
		other()
		next.ServeHTTP(w, r)
	}))
}

// Another run starts b after this one has decided to carry it. Whatever that run has recorded stays.
func TestAnotherRunStartsACarriedUnit(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	for name, test := range map[string]struct {
		leases bool
		// killAt is the step at which the other run dies, or "".
		killAt string
		// file is the record that it leaves on the observed branch.
		file string
	}{
		"it finishes":                {leases: true, file: "units/b.yaml"},
		"it finishes without leases": {file: "units/b.yaml"},
		"it dies":                    {leases: true, killAt: "during-apply", file: records.AttemptPath("b")},
		"it dies without leases":     {killAt: "during-apply", file: records.AttemptPath("b")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newChain(t, test.leases)
			var theirs, desiredHead string
			s.overtake(func() {
				s.tool.mark(t, "kill-"+test.killAt+"-b", test.killAt != "")
				s.run(t, "reconcile", "--environment", "dev", "--unit", "b", "--yes")
				theirs, desiredHead = show(s.bare, observedRef+":"+test.file), s.head(t, desiredRef)
			})
			r := s.converge(t)
			if theirs == "" {
				t.Fatalf("the other run has not written %s:\n%s", test.file, r.stderr)
			}
			if leaseStays := test.leases && test.killAt != ""; leaseStays {
				if !r.metLease() || s.head(t, desiredRef) != desiredHead || slices.Contains(s.currentReceipts(t), "units/b.yaml") {
					t.Errorf("want b and its consumers stopped by the lease, got the exit code %d:\n%s", r.code, r.stderr)
				}
			} else { // the driver has run for the new document exactly once to its end
				s.succeed(t, r)
				s.checkChain(t, map[string]int{"a": 2, "b": 2, "c": 1, "d": 1})
			}
			finishedByUs := !test.leases && test.killAt != ""
			if now := show(s.bare, observedRef+":"+test.file); now != theirs && !finishedByUs {
				t.Errorf("%s of the other run was replaced:\n%s", test.file, cmp.Diff(theirs, now))
			}
		})
	}
}

// Another run takes only the lease of c, whose document the chain would replace.
func TestALeaseStopsACarriedChain(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	s := newChain(t, true)
	before := show(s.bare, desiredRef+":units/c.yaml")
	s.overtake(func() {
		s.tool.mark(t, "kill-before-init-c", true)
		s.run(t, "exec", "--environment", "dev", "c", "--", "state", "rm", "x")
	})
	if r := s.converge(t); !r.metLease() || show(s.bare, desiredRef+":units/c.yaml") != before {
		t.Errorf("want the document of c kept for its lease, got the exit code %d:\n%s", r.code, r.stderr)
	}
}

// Another run publishes a new value for b. A Receipt that this run carried for the older document must not be published.
func TestANewDocumentStopsACarriedChain(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	s := newChain(t, true)
	s.overtake(func() {
		s.setUnit(t, "b", "its-own")
		s.publish(t, "edit b")
		s.run(t, "apply", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes")
	})
	r := s.converge(t)
	if document := show(s.bare, desiredRef+":units/b.yaml"); !strings.Contains(document, "its-own") || strings.Contains(r.stderr, "did not have to run") {
		t.Errorf("want the other run's document and no carried Unit, got:\n%s\n%s", document, r.stderr)
	}
	s.succeed(t, s.converge(t))
	s.checkChain(t, map[string]int{"a": 2, "b": 2, "c": 2, "d": 2})
}

// A hold does not stop the pending changes that a converge names. The guards must say so again, on a view that has the hold.
func TestAHoldRestartsACarriedChain(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	s := newChain(t, true)
	s.succeed(t, s.run(t, "hold", "--environment", "dev", "--reason", "creates the branch"))
	s.succeed(t, s.run(t, "lift-hold", "--environment", "dev"))
	s.overtake(func() { s.run(t, "hold", "--environment", "dev", "--reason", "incident") })
	s.succeed(t, s.converge(t, "--unit", "d"))
	if diff := cmp.Diff([]string{holdRef, desiredRef + " " + observedRef}, withoutLock(s.remote.pushed())); diff != "" {
		t.Errorf("pushes since the hold (-want +got):\n%s", diff)
	}
	s.checkChain(t, map[string]int{"a": 2, "b": 1, "c": 1, "d": 1})
}
