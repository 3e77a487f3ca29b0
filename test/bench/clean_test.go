package bench

import (
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// BenchmarkClean compares a converge of 300 clean Units with the time that Git needs to clone and read both state branches.
// It reports the medians of alternating runs.
//
//	go test -v -run - -bench Clean -benchtime 21x ./test/bench
func BenchmarkClean(b *testing.B) {
	n := newNetwork(b, benchedProgram(b), topology{"readers", 300})
	gittest.Run(b, n.remote, "gc", "--quiet")
	server := httptest.NewServer(n.backend(b))
	defer server.Close()
	var ours, gits []time.Duration
	for b.Loop() {
		_, took := n.job(b, 0, "converge", "-e", "dev", "--yes")
		ours, gits = append(ours, took.wall), append(gits, readWithGit(b, server.URL+"/remote.git"))
	}
	b.ReportMetric(median(ours).Seconds(), "s/converge")
	b.ReportMetric(median(gits).Seconds(), "s/git")
	b.ReportMetric(float64(median(ours))/float64(median(gits)), "x/git")
}

// readWithGit returns the time to clone the branches of dev, and to read all their files.
func readWithGit(b *testing.B, url string) (took time.Duration) {
	b.Helper()
	const desired, observed = "gitopsctr/desired/dev", "gitopsctr/observed/dev"
	clone := filepath.Join(b.TempDir(), "clone.git")
	for _, args := range [][]string{
		{"init", "--quiet", "--bare", clone},
		{"-C", clone, "fetch", "--quiet", url, desired + ":" + desired, observed + ":" + observed},
		{"-C", clone, "archive", desired},
		{"-C", clone, "archive", observed},
	} {
		took += measure(b, exec.Command("git", args...)).wall
	}
	return took
}
