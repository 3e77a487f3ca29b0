package engine_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

var (
	errToolKilled   = &driver.Error{Op: "apply", EffectUnknown: true}
	errUnsavedState = &driver.Error{Op: "apply", Leftover: &driver.Leftover{Files: []string{"errored.tfstate"}, Blocks: true}}
)

// failedSystem returns a system in which an earlier workflow run has left net blocked, and the error of that Unit.
func failedSystem(t *testing.T, leases string, failure error) (*system, string) {
	t.Helper()
	s := newSystem(t, leases)
	s.applyError["net"] = failure
	out, err := s.converge()
	wantError(t, err, "net")
	clear(s.applyError)
	s.config.LeaseOwner = "2-1-other-1"
	var text string
	for _, u := range out.Run.Units {
		text += u.Err
	}
	return s, text
}

// wantLeased checks which of the Units have a file on the lease branch.
func (s *system) wantLeased(units ...string) {
	s.t.Helper()
	files := gittest.Run(s.t, s.remote, "ls-tree", "-r", "--name-only", "gitopsctr/leases/dev")
	if got := regexp.MustCompile(`\b(app|net)\b`).FindAllString(files, -1); strings.Join(got, " ") != strings.Join(units, " ") {
		s.t.Fatalf("want leases for %v, got:\n%s", units, files)
	}
}

// wantBlocked checks that a converge deploys nothing.
func (s *system) wantBlocked() {
	s.t.Helper()
	if out, err := s.converge(); out.Run.Result == report.RunClean || len(s.live) > 0 {
		s.t.Fatalf("want net to be blocked, got %s with %v live: %v", out.Run.Result, s.live, err)
	}
}

func (s *system) wantDeployable() {
	s.t.Helper()
	s.must(s.converge())
	s.wantLive(values{"net": "v1", "app": "net-1"})
}

func (s *system) recoverLeases(r unblock.RecoverLeasesRequest) (operation.Outcome, error) {
	r.Target = dev
	return s.open().RecoverLeases(s.t.Context(), r)
}

func (s *system) confirmRecovery(unit string) error {
	_, err := s.open().ConfirmRecovery(s.t.Context(), unblock.ConfirmRecoveryRequest{Target: dev, Unit: unit})
	return err
}

func TestRecoverReleasesOnlyLeasesOfFinishedRuns(t *testing.T) {
	t.Parallel()
	type request = unblock.RecoverLeasesRequest
	net := []string{"net"}
	for name, test := range map[string]struct {
		failure error
		// run is the forge's answer about the lease's holder, or nil if it has none.
		run      *forge.Run
		request  request
		released bool
	}{
		"unknown run":                      {errToolKilled, nil, request{}, false},
		"unknown run, confirmed stopped":   {errToolKilled, nil, request{Units: net, Stopped: true}, true},
		"active run, confirmed stopped":    {errToolKilled, &forge.Run{}, request{Units: net, Stopped: true}, false},
		"finished run":                     {errToolKilled, &forge.Run{Over: true}, request{}, true},
		"finished run, other Unit":         {errToolKilled, &forge.Run{Over: true}, request{Units: []string{"app"}}, false},
		"unsaved state, confirmed stopped": {errUnsavedState, &forge.Run{Over: true}, request{Units: net, Stopped: true}, false},
		"unsaved state, dealt with":        {errUnsavedState, nil, request{Units: net, StateRecovered: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := failedSystem(t, withLeases, test.failure)
			s.config.WorkflowRun = func(context.Context, int64, int) (forge.Run, error) {
				if test.run == nil {
					return forge.Run{}, errors.New("the token may not read workflow runs")
				}
				return *test.run, nil
			}
			if out := s.must(s.recoverLeases(test.request)); *out.Reconciled != test.released {
				t.Fatalf("want a release: %t, got %+v", test.released, out.Run)
			}
			if test.released {
				s.wantLeased()
				return
			}
			s.wantLeased("net")
		})
	}
}

func TestConfirmationNamesItsUserWithoutAURL(t *testing.T) {
	t.Parallel()
	s, _ := failedSystem(t, withLeases, errToolKilled)
	s.config.Controller.By = report.Actor{Name: "operator", Run: "https://forge.test/acme/shop/actions/runs/2"}.String()
	out := s.must(s.recoverLeases(unblock.RecoverLeasesRequest{Units: []string{"net"}, Stopped: true}))
	if got := out.Run.Units[0].Reason.String(); !strings.HasSuffix(got, "as confirmed by operator") {
		t.Errorf("want the user's name at the end, got %q", got)
	}
}

func TestEffectLeaseIsRecoveredOnlyWithItsToken(t *testing.T) {
	t.Parallel()
	s, remedy := failedSystem(t, withLeases, errToolKilled)
	command := regexp.MustCompile(`recover effect-lease .* --uid (\S+) --token (\S+)`).FindStringSubmatch(remedy)
	if command == nil {
		t.Fatalf("the error names no recovery command: %s", remedy)
	}
	release := func(token string) (string, error) {
		return s.open().RecoverEffectLease(t.Context(), unblock.RecoverRequest{Target: dev, Unit: "net", UID: command[1], Token: token})
	}
	_, err := release("lease-of-another-run")
	wantError(t, err, command[0])
	wantError(t, s.confirmRecovery("net"), "needs no state recovery, but is leased")
	if _, err := s.recoverLeases(unblock.RecoverLeasesRequest{Stopped: true}); !errors.As(err, new(*operation.UsageError)) {
		t.Errorf("want a usage error for a confirmation without Units, got %v", err)
	}
	s.wantBlocked()

	for _, leased := range []bool{true, false} {
		if revision, err := release(command[2]); err != nil || (revision != "") != leased {
			t.Fatalf("want a new revision: %t, got %q, %v", leased, revision, err)
		}
	}
	s.wantDeployable()
}

func TestUnsavedStateBlocksUntilRecoveryIsConfirmed(t *testing.T) {
	t.Parallel()
	for name, leases := range map[string]string{"on every machine": withLeases, "on this machine": withoutLeases} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := failedSystem(t, leases, errUnsavedState)
			if leases == withLeases {
				s.config.StateDir = t.TempDir()
			}
			wantError(t, s.confirmRecovery("app"), "needs no state recovery")
			s.wantBlocked()
			if err := s.confirmRecovery("net"); err != nil {
				t.Fatal(err)
			}
			s.wantDeployable()
		})
	}
}

func TestRecoverWithoutLeasesReleasesOnlyUnsavedState(t *testing.T) {
	t.Parallel()
	s, _ := failedSystem(t, withoutLeases, errUnsavedState)
	_, err := s.recoverLeases(unblock.RecoverLeasesRequest{Units: []string{"net"}, Stopped: true})
	wantError(t, err, "no lease branch")
	_, err = s.open().RecoverEffectLease(t.Context(), unblock.RecoverRequest{Target: dev, Unit: "net"})
	wantError(t, err, "no lease branch")
	s.wantBlocked()
	s.must(s.recoverLeases(unblock.RecoverLeasesRequest{Units: []string{"net"}, StateRecovered: true}))
	s.wantDeployable()
}
