package bench

import (
	"cmp"
	"net/http/cgi"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	maxStackRatio  = 1.5
	maxStatusRatio = 1.5
)

// BenchmarkStacks fails if a converge without changes takes too much longer for 100 Stacks of five Units than for 500 direct Units.
// The remote is served over HTTP. With -short it uses a fifth of the Units.
//
//	go test -v -run - -bench Stacks -benchtime 1x ./test/bench
func BenchmarkStacks(b *testing.B) {
	units := 500
	if testing.Short() {
		units = 100
	}
	environments := []environment{newEnvironment(b, units, tree), newEnvironment(b, units, stacks)}
	for _, e := range environments {
		deploy(b, e)
		e.serve(b)
	}
	costs := make([][]cost, len(environments))
	for range 5 { // in turns, so that both see the same load
		for i, e := range environments {
			costs[i] = append(costs[i], measure(b, engineCommand(b, e, "converge")))
		}
	}
	direct, stacked := medianByWall(costs[0]), medianByWall(costs[1])
	ratio := float64(stacked.wall) / float64(direct.wall)
	b.Logf("direct Units: %s; Stacks: %s", direct, stacked)
	b.ReportMetric(ratio, "x/direct")
	if ratio > maxStackRatio {
		b.Errorf("Stacks take %.2f times as long as direct Units, want at most %.1f", ratio, maxStackRatio)
	}
}

// BenchmarkStatus fails if status takes too much longer than a converge without changes, for 100 Stacks of five Units. The remote is
// served over HTTP. With -short it uses a fifth of the Units.
//
//	go test -v -run - -bench Status -benchtime 1x ./test/bench
func BenchmarkStatus(b *testing.B) {
	units := 500
	if testing.Short() {
		units = 100
	}
	e := newEnvironment(b, units, stacks)
	deploy(b, e)
	e.serve(b)
	var converges, statuses []cost
	for range 5 { // in turns, so that both see the same load
		converges = append(converges, measure(b, engineCommand(b, e, "converge")))
		statuses = append(statuses, measure(b, engineCommand(b, e, "status")))
	}
	converge, status := medianByWall(converges), medianByWall(statuses)
	ratio := float64(status.wall) / float64(converge.wall)
	b.Logf("converge: %s; status: %s", converge, status)
	b.ReportMetric(ratio, "x/converge")
	b.ReportMetric(float64(status.cpu)/float64(converge.cpu), "cpu-x/converge")
	if ratio > maxStatusRatio {
		b.Errorf("status takes %.2f times as long as a converge without changes, want at most %.1f", ratio, maxStatusRatio)
	}
}

func medianByWall(costs []cost) cost {
	slices.SortFunc(costs, func(x, y cost) int { return cmp.Compare(x.wall, y.wall) })
	return costs[len(costs)/2]
}

// serve makes the clone reach its remote through git http-backend on loopback.
func (e environment) serve(b *testing.B) {
	b.Helper()
	server := httptest.NewServer(e.backend(b))
	b.Cleanup(server.Close)
	gittest.Run(b, e.clone, "remote", "set-url", "origin", server.URL+"/remote.git")
}

func (e environment) backend(b *testing.B) *cgi.Handler {
	b.Helper()
	return &cgi.Handler{Path: hosttest.Tool(b, "git"), Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + e.dir, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=bench"}}
}
