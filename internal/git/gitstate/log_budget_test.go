package gitstate_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// countLogs returns the number of revisions for which BestEffortLog has an entry.
func countLogs(t *testing.T, s *storetest.Store, revisions []string) (found int) {
	t.Helper()
	for _, revision := range revisions {
		for entry := range s.History.BestEffortLog(t.Context(), revision) {
			if entry.Revision != revision || len(entry.Paths) != 1 {
				t.Errorf("want commit %s with one path, got %+v", revision, entry)
			}
			found++
			break
		}
	}
	return found
}

func TestBestEffortLogLimitsItsFetches(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 65)
	var sources []string // oldest first, so that no fetch includes the next one
	for i := 5; i < len(ids); i += 5 {
		sources = append(sources, ids[i])
	}
	lost := strings.Repeat("ab", 20)
	for name, c := range map[string]struct {
		anyCommit        bool
		expected, read   []string
		found, downloads int
	}{
		"one commit":         {true, sources, sources[:1], 1, 1},
		"expected commits":   {true, sources, sources, 12, 2},
		"unexpected commits": {true, nil, sources, 8, 8},
		"a lost commit":      {true, sources, append([]string{lost, lost}, sources...), 12, 2},
		"only tips":          {false, sources, append([]string{lost, lost}, sources...), 12, 1},
	} {
		s, downloads := openCounting(t, remote, c.anyCommit)
		gitstate.SetBestEffortTime(s.Store, time.Hour)
		s.Remote.ExpectSources(c.expected)

		found := countLogs(t, s, c.read)

		if found != c.found || int(downloads.Load()) != c.downloads {
			t.Errorf("%s: want %d logs from %d downloads, got %d from %d", name, c.found, c.downloads, found, downloads.Load())
		}
	}
}

func TestBestEffortLogWithoutARemote(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4)
	var requests atomic.Int32
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		requests.Add(1)
		http.NotFound(w, r)
	})
	full := t.TempDir()
	gittest.Run(t, full, "clone", remote, ".")
	for name, c := range map[string]struct {
		clone           string
		offline         bool
		found, requests int
	}{
		"a failure ends the fetches": {clone: storetest.ShallowClone(t, remote), requests: 1},
		"offline":                    {clone: storetest.ShallowClone(t, remote), offline: true},
		"a full clone":               {clone: full, found: 2},
	} {
		s := storetest.Open(t, gitstate.Options{Workspace: c.clone, RemoteURL: url, Credentials: tokenFor(url), Offline: c.offline})
		gitstate.SetBestEffortTime(s.Store, time.Hour)
		requests.Store(0)

		found := countLogs(t, s, []string{ids[1], ids[3], strings.Repeat("ab", 20)})

		if found != c.found || int(requests.Load()) != c.requests {
			t.Errorf("%s: want %d logs from %d requests, got %d from %d", name, c.found, c.requests, found, requests.Load())
		}
	}
}

// Without the deadline, each request would wait for the idle timeout and then be repeated.
func TestBestEffortLogGivesUpOnASilentServer(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4)
	var requests atomic.Int32
	url := serve(t, remote, func(_ http.ResponseWriter, r *http.Request, _ http.Handler) {
		requests.Add(1)
		<-r.Context().Done()
	})
	s := storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote), RemoteURL: url, Credentials: tokenFor(url)})
	gitstate.SetBestEffortTime(s.Store, 100*time.Millisecond)

	found := countLogs(t, s, ids[1:])

	if found != 0 || requests.Load() > 1 {
		t.Errorf("want no log and at most one request, got %d logs from %d requests", found, requests.Load())
	}
}
