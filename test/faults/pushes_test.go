package faults

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func (s *shop) withoutAtomicPushes(t *testing.T) {
	t.Helper()
	gittest.Run(t, s.bare, "config", "receive.advertiseAtomic", "false")
}

// refuseJointPushes installs a rule that allows a push to move only one branch.
func (s *shop) refuseJointPushes(t *testing.T) {
	t.Helper()
	gittest.Program(t, filepath.Join(s.bare, "hooks", "pre-receive"),
		"#!/bin/sh\nn=0\nwhile read -r old new ref; do [ $old = $new ] || n=$((n + 1)); done\n[ $n -lt 2 ]\n")
}

func TestPushesForOneChangedUnit(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	const start, end = leaseRef + " " + observedRef, observedRef + " " + leaseRef
	for name, test := range map[string]struct {
		server func(*shop, *testing.T)
		want   []string
	}{
		"atomic pushes":        {func(*shop, *testing.T) {}, []string{desiredRef, start, end}},
		"no atomic pushes":     {(*shop).withoutAtomicPushes, []string{desiredRef, leaseRef, observedRef, observedRef, leaseRef}},
		"joint pushes refused": {(*shop).refuseJointPushes, []string{desiredRef, start, leaseRef, observedRef, observedRef, leaseRef}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, true, map[string]string{"alone": "one"})
			s.settle(t)
			s.setUnit(t, "alone", "two")
			s.publish(t, "change")
			test.server(s, t)
			s.remote.disturb()
			if r := s.converge(t); r.code != 0 || strings.Contains(r.stderr, "WARN") {
				t.Fatalf("the run ended with %d:\n%s", r.code, r.stderr)
			}
			if diff := cmp.Diff(test.want, s.remote.pushed()); diff != "" {
				t.Errorf("pushes (-want +got):\n%s", diff)
			}
			if receipts, files := s.currentReceipts(t), listTree(t, s.bare, leaseRef); len(receipts) != 1 || len(files) != 1 {
				t.Errorf("want a current Receipt and no lease, got %v and %v", receipts, files)
			}
		})
	}
}
