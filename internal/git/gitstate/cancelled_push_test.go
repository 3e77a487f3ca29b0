package gitstate_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A run that is cancelled while the server works on its push learns the result, and leaves no lock file.
func TestCancelledPushIsFinished(t *testing.T) {
	t.Parallel()
	for protocol, optionsFor := range map[string]func(t *testing.T, remote string) gitstate.Options{
		"file": func(_ *testing.T, remote string) gitstate.Options { return gitstate.Options{RemoteURL: remote} },
		"http": func(t *testing.T, remote string) gitstate.Options {
			url := serve(t, remote, nil)
			return gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)}
		},
		"ssh": func(t *testing.T, remote string) gitstate.Options {
			keyFile, key := newUserKey(t)
			address, host := sshServer(t, key)
			return gitstate.Options{RemoteURL: "ssh://git@" + address + remote,
				Credentials: transport.Credentials{SSHKeyFile: keyFile, KnownHostsFiles: []string{knownHosts(t, address, host)}}}
		},
	} {
		t.Run(protocol, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			s := storetest.Open(t, optionsFor(t, remote))
			storetest.Publish(t, s, "b", "first", map[string]string{"a": "1"})
			storetest.Hook(t, remote, "reference-transaction", `test "$1" = prepared || exit 0; touch begun
i=0
until test -e cancelled; do test $i -lt 3000 || exit 1; i=$((i+1)); sleep 0.1; done
sleep 0.5 # time for the cancellation to take effect`)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			done := make(chan error, 1)
			go func() {
				_, err := s.Queue.Update(ctx, "b", storetest.Put("second", map[string]string{"a": "2"}))
				done <- err
			}()
			hosttest.Await(t, "the hook to start", func() bool {
				_, err := os.Stat(filepath.Join(remote, "begun"))
				return err == nil
			})
			cancel()
			gittest.Write(t, filepath.Join(remote, "cancelled"), "")
			if err := <-done; err != nil {
				t.Errorf("want the push to be finished, got %v", err)
			}
			if got := gittest.Run(t, remote, "log", "-1", "--format=%s", "b"); got != "second" {
				t.Errorf("b is at %q", got)
			}
			if left, err := filepath.Glob(filepath.Join(remote, "refs", "heads", "*.lock")); err != nil || len(left) > 0 {
				t.Errorf("left behind: %v %v", left, err)
			}
		})
	}
}

func TestCancelledPushEndsBeforeItSends(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var cancels atomic.Bool
	remote := gittest.Bare(t)
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if cancels.Load() && r.URL.Query().Get("service") == "git-receive-pack" {
			cancel()
		}
		next.ServeHTTP(w, r)
	})
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
	storetest.Publish(t, s, "b", "first", map[string]string{"a": "1"})
	cancels.Store(true)
	if _, err := s.Queue.Update(ctx, "b", storetest.Put("second", map[string]string{"a": "2"})); !errors.Is(err, context.Canceled) {
		t.Errorf("want context.Canceled, got %v", err)
	}
	if got := gittest.Run(t, remote, "log", "-1", "--format=%s", "b"); got != "first" {
		t.Errorf("b is at %q", got)
	}
}
