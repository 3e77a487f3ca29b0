package gitstate

import (
	"context"
	"slices"
	"sync"
)

// expectedCommits are commits that a run may read one after the other, such as the source commits of all Units.
type expectedCommits struct {
	mu sync.Mutex
	// lists have not been called yet. Their results go to commits.
	lists   []func() []string
	commits []string
	// together is set once a missing commit is no longer fetched alone.
	together bool
	// sources are the commits whose recent history may be read too.
	sources []string
}

// Expect announces commits that may be read later. The first of them that is missing is fetched alone, because many runs need only one.
// The second is fetched together with all others. list is called at most once, possibly from another goroutine, and must not fetch.
func (r *Remote) Expect(list func() []string) {
	r.expected.mu.Lock()
	defer r.expected.mu.Unlock()
	r.expected.lists = append(r.expected.lists, list)
}

// ExpectSources is like Expect for the source commits of Units, which may also be passed to [History.BestEffortLog].
func (r *Remote) ExpectSources(commits []string) {
	r.expected.mu.Lock()
	defer r.expected.mu.Unlock()
	r.expected.commits = append(r.expected.commits, commits...)
	r.expected.sources = append(r.expected.sources, commits...)
}

// takeSources returns the source commits that were announced since its last call.
func (e *expectedCommits) takeSources() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	sources := e.sources
	e.sources = nil
	return sources
}

// ExpectAll announces that most of the expected commits will be read, so that even the first is fetched with the others.
func (r *Remote) ExpectAll() {
	r.expected.mu.Lock()
	defer r.expected.mu.Unlock()
	r.expected.together = true
}

// fetchExpected implements Expect for a missing commit. It holds the lock while it fetches, so that concurrent readers share the request.
func (r *Remote) fetchExpected(ctx context.Context, missing string) {
	e := &r.expected
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, list := range e.lists {
		e.commits = append(e.commits, list()...)
	}
	e.lists = nil
	if !slices.Contains(e.commits, missing) {
		return
	}
	if !e.together {
		e.together = true
		return
	}
	r.Prefetch(ctx, e.commits)
	e.commits = nil
}
