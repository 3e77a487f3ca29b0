package bench

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A backlog describes a repository whose prod runs older code than main has, and an edit of its own file that waits behind that code.
type backlog struct {
	// files counts the files that no Unit uses, commits the unreleased ones, and picks the earlier edits that prod runs.
	files, commits, picks int
}

// maxBacklogGrowth bounds the CPU time and the memory of ten times the commits, in a repository with many files.
const maxBacklogGrowth = 2

// backlogCommands all find the waiting edit.
var backlogCommands = []string{"status -e prod", "plan -e prod", "converge -e prod --yes", "promote -e prod --settings --dry-run"}

// BenchmarkSettings measures those commands at ten times the files, the commits and the picks of a backlog, each alone. It fails if the
// cost of a commit grows with the number of files.
//
//	go test -v -run - -bench Settings -benchtime 1x -timeout 60m ./test/bench
func BenchmarkSettings(b *testing.B) {
	manyFiles, manyOfBoth := backlog{10_000, 10, 10}, backlog{10_000, 100, 10}
	costs := map[backlog][]cost{}
	for _, size := range []backlog{{1000, 10, 10}, manyFiles, {1000, 100, 10}, {1000, 10, 100}, manyOfBoth} {
		c := newBacklog(b, size)
		for _, line := range backlogCommands {
			typical := c.medianCost(strings.Fields(line))
			costs[size] = append(costs[size], typical)
			b.Logf("%+v %s: %.2f s CPU, %d MiB", size, line, typical.cpu.Seconds(), typical.peak>>10)
		}
	}
	for i, line := range backlogCommands {
		few, many := costs[manyFiles][i], costs[manyOfBoth][i]
		if many.cpu > maxBacklogGrowth*few.cpu || many.peak > maxBacklogGrowth*few.peak {
			b.Errorf("%s: ten times the commits cost over %d times as much", line, maxBacklogGrowth)
		}
	}
}

// medianCost runs a command three times, and returns the medians of its CPU time and its memory.
func (c company) medianCost(args []string) cost {
	var cpu []time.Duration
	var peaks []int64
	for range 3 {
		one := c.run(args...)
		cpu, peaks = append(cpu, one.cpu), append(peaks, one.peak)
	}
	slices.Sort(peaks)
	return cost{cpu: median(cpu), peak: peaks[1]}
}

// newBacklog returns a company with one Unit in dev and in prod. Its remote is a directory.
func newBacklog(b *testing.B, size backlog) company {
	b.Helper()
	c := company{environment: emptyEnvironment(b), b: b, traffic: &traffic{}}
	c.document("gitopsctr.yaml", "Project", "bench", "{effectLease: null}")
	for name, spec := range map[string]string{"dev": "{}", "prod": "{promotion: {allowedSources: [dev]}, policy: {promote: proven}}"} {
		dir := "deployment/environments/" + name
		c.document(dir+"/environment.yaml", "Environment", name, spec)
		c.write(b, dir+"/units/app.yaml", `{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: app},
  spec: {source: {path: app, inputs: [code, `+name+`.conf]}, commands: {apply: "true"}}}`)
		c.write(b, "app/"+name+".conf", "replicas = 1\n")
	}
	c.write(b, "app/code", "v0\n")
	c.publish(b)
	gittest.Run(b, c.clone, "sparse-checkout", "set", "app", "deployment") // the other files only slow the set-up down

	unused := map[string]string{}
	for i := range size.files {
		unused[fmt.Sprintf("other/d%d/f%d", i/100, i)] = "unused"
	}
	c.importCommits(unused)
	c.deploy("dev")
	c.run("promote", "-e", "prod", "--converge", "--yes")

	c.importCommits(slices.Concat(edits("app/code", "v%d", size.commits), edits("app/prod.conf", "replicas = 1%d", size.picks))...)
	c.run("promote", "-e", "prod", "--settings", "--converge", "--yes")
	c.importCommits(map[string]string{"app/prod.conf": "replicas = 2"})
	return c
}

// edits returns the files of n commits that each give one file the next number.
func edits(file, format string, n int) (commits []map[string]string) {
	for i := range n {
		commits = append(commits, map[string]string{file: fmt.Sprintf(format, i+1)})
	}
	return commits
}

// importCommits pushes a commit for each set of files. One process writes them all.
func (c company) importCommits(commits ...map[string]string) {
	var stream strings.Builder
	for i, files := range commits {
		fmt.Fprintf(&stream, "commit refs/heads/main\ncommitter Bench <bench@example.test> %d +0000\ndata 7\nChange\n", time.Now().Unix())
		if i == 0 {
			stream.WriteString("from refs/heads/main^0\n")
		}
		for file, text := range files {
			fmt.Fprintf(&stream, "M 100644 inline %s\ndata %d\n%s\n", file, len(text)+1, text)
		}
	}
	command := exec.CommandContext(c.b.Context(), "git", "-C", c.clone, "fast-import", "--quiet")
	command.Stdin = strings.NewReader(stream.String())
	if out, err := command.CombinedOutput(); err != nil {
		c.b.Fatalf("%v\n%s", err, out)
	}
	gittest.Run(c.b, c.clone, "reset", "--quiet", "--hard")
	gittest.Run(c.b, c.clone, "push", "--quiet", "origin", "main")
}
