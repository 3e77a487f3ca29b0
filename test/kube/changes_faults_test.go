package kube

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync/atomic"
)

// This file fails single requests of the histories of TestChangesInCombination.

// A failedRequest is the nth of the requests that match. It gets the status 500.
type failedRequest struct {
	// name is the beginning of the name of the requested object, and onlyWrites leaves out reads and dry runs.
	name       string
	onlyWrites bool
	nth        int64
	// reachesServer is set if only the response is lost.
	reachesServer bool

	matched atomic.Int64
	// failed describes the request once it has failed.
	failed atomic.Pointer[string]
}

// drawFault returns a failure of a request for one of some parts, for Helm's records, or for anything.
func (s *storefront) drawFault(parts []string) *failedRequest {
	f := &failedRequest{reachesServer: s.random.IntN(3) == 0}
	limit := 0
	switch s.random.IntN(6) {
	case 0:
		limit = 80
	case 1:
		f.onlyWrites, limit = true, 10
	case 2:
		f.name, limit = "sh.helm.release", 3
	default:
		f.name, limit = draw(s.random, parts), 5
	}
	f.nth = int64(1 + s.random.IntN(limit))
	return f
}

func (f *failedRequest) matches(r *http.Request) bool {
	isWrite := r.Method != http.MethodGet && !r.URL.Query().Has("dryRun")
	return strings.HasPrefix(path.Base(r.URL.Path), f.name) && (isWrite || !f.onlyWrites)
}

// injectFaults is the handler before the API server.
func (s *storefront) injectFaults(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f := s.fault.Load()
		if f == nil || !f.matches(r) || f.matched.Add(1) != f.nth {
			next.ServeHTTP(w, r)
			return
		}
		f.failed.Store(new(fmt.Sprintf("%s %s (request %d for %q, reaches the server: %t)", r.Method, r.URL, f.nth, f.name, f.reachesServer)))
		if f.reachesServer && r.Method != http.MethodGet { // a watch would not end
			next.ServeHTTP(httptest.NewRecorder(), r)
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusInternalServerError)
		_, _ = fmt.Fprint(w, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": 500, "message": "etcdserver: request timed out"}`)
	})
}

// A series is a command that may have been repeated.
type series struct {
	args []string
	// output and ok are those of the last run, and all is the output of every run.
	output, all string
	ok          bool
}

// repeat returns the series after another run of its command, with further flags.
func (s *storefront) repeat(runs series, flags ...string) series {
	runs.output, runs.ok = s.attempt(s.repository, slices.Concat(runs.args, flags)...)
	runs.all += runs.output
	return runs
}

// attemptWithFault runs a command with one failed request, if the history has such. If that run is red, it is repeated once, as by an
// operator. parts are those that the command changes.
func (s *storefront) attemptWithFault(in situation, parts []string, args ...string) series {
	if !s.failsRequests {
		return s.repeat(series{args: args})
	}
	f := s.drawFault(parts)
	s.fault.Store(f)
	runs := s.repeat(series{args: args})
	s.fault.Store(nil)
	request := f.failed.Load()
	if request == nil {
		return runs
	}
	s.t.Logf("%s, green: %t: %s", in, runs.ok, *request)
	s.played[in] = true
	if runs.ok {
		return runs
	}
	return s.repeat(runs)
}

func partsOf(turns []turn) (parts []string) {
	for _, t := range turns {
		parts = append(parts, t.part)
	}
	return slices.Compact(parts)
}
