package bench

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	// deploymentsOfAge and commitsPerDeployment give an old repository 3,000 source commits.
	deploymentsOfAge     = 120
	commitsPerDeployment = 25
	maxAgeRatio          = 2
)

// BenchmarkTraffic counts branches, requests and bytes for 100 Stacks that were last changed in different commits. With -short it uses 20.
//
//	go test -v -run - -bench Traffic -benchtime 1x -timeout 60m ./test/bench
func BenchmarkTraffic(b *testing.B) {
	services := 100
	if testing.Short() {
		services = 20
	}
	c := newCompany(b, services)
	video := make([]byte, 20<<20) // no Unit reads it
	_, _ = rand.Read(video)       // never fails
	c.write(b, "video", string(video))
	gittest.Commit(b, c.clone, "Add a video")
	gittest.Run(b, c.clone, "push", "--quiet", c.remote, "main") // Git would send it in chunks, which net/http/cgi refuses
	for i := range services {
		c.change(i, 1)
		c.deploy("dev")
	}
	c.promote()

	// Leases begin only now, because they slow the set-up down.
	c.document("gitopsctr.yaml", "Project", "bench", `{effectLease: {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}}`)
	c.change(1, 1)
	c.deploy("dev")
	c.promote()

	c.change(0, 1)
	before, job := c.branches(), c.shallowClone()
	job.deploy("dev")
	after := c.branches()
	moved := slices.DeleteFunc(slices.Clone(after), func(branch string) bool { return slices.Contains(before, branch) })
	atMost(b, "branches", len(after), 20)
	atMost(b, "moved-branches", len(moved), 6)
	atMost(b, "pushes", int(c.traffic.pushes.Load()), 6)
	c.shallowClone().run("status", "-e", "staging")
	atMost(b, "status-requests", int(c.traffic.requests.Load()), 15)
	c.shallowClone().run("promote", "-e", "staging", "--dry-run")
	atMost(b, "preview-requests", int(c.traffic.requests.Load()), 20)

	// The bytes are those of a forge, which serves single commits and history without files.
	gittest.Run(b, c.remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	gittest.Run(b, c.remote, "config", "uploadpack.allowFilter", "true")
	c.change(2, 1)
	job = c.shallowClone()
	for _, line := range []string{"plan -e dev", "converge -e dev --yes", "status -e staging", "promote -e staging --yes"} {
		args := strings.Fields(line)
		job.run(args...)
		atMost(b, args[0]+"-KiB", int(c.traffic.sent.Load()>>10), 1023)
		b.Logf("%s: %d requests, %d pushes", args[0], c.traffic.requests.Load(), c.traffic.pushes.Load())
	}
}

func atMost(b *testing.B, name string, got, limit int) {
	b.Helper()
	b.ReportMetric(float64(got), name)
	if got > limit {
		b.Errorf("%s: got %d, want at most %d", name, got, limit)
	}
}

// BenchmarkAge compares the CPU time of commands that read history, for ten Stacks in an old and in a young repository. It fails if
// status costs too much more.
//
//	go test -v -run - -bench Age -benchtime 1x -timeout 60m ./test/bench
func BenchmarkAge(b *testing.B) {
	const services = 10
	young, old := newCompany(b, services), newCompany(b, services)
	young.change(1, 1)
	young.deploy("dev")
	young.promote()
	for i := range deploymentsOfAge {
		old.change(1+i%(services-1), commitsPerDeployment) // s0 never changes
		old.deploy("dev")
		if (i+1)%20 == 0 {
			old.promote()
		}
	}
	ratio := func(name string, args ...string) float64 {
		var youngCPU, oldCPU []time.Duration
		for range 5 { // in turns, so that both see the same load
			youngCPU, oldCPU = append(youngCPU, young.run(args...).cpu), append(oldCPU, old.run(args...).cpu)
		}
		b.Logf("%s: %v young, %v old", name, median(youngCPU), median(oldCPU))
		r := float64(median(oldCPU)) / float64(median(youngCPU))
		b.ReportMetric(r, name+"-x/young")
		return r
	}
	for _, c := range []company{young, old} {
		gittest.Run(b, c.remote, "gc", "--quiet")
		gittest.Run(b, c.clone, "gc", "--quiet")
	}
	if r := ratio("status", "status"); r > maxAgeRatio {
		b.Errorf("status costs %.2f times as much in the old repository, want at most %d", r, maxAgeRatio)
	}
	ratio("one-target", "history", "-e", "dev", "--complete", "--limit", "1")
	ratio("all-targets", "history", "-e", "dev", "--complete")
}

// A company has the Stacks s0, s1, … in dev, staging and prod, with proven promotions. Its remote is served over HTTP.
type company struct {
	environment
	b       *testing.B
	url     string
	traffic *traffic
}

type traffic struct{ requests, pushes, sent atomic.Int64 }

// A countedResponse adds the size of its body to sent.
type countedResponse struct {
	http.ResponseWriter
	sent *atomic.Int64
}

func (r countedResponse) Write(p []byte) (int, error) {
	r.sent.Add(int64(len(p)))
	return r.ResponseWriter.Write(p)
}

func newCompany(b *testing.B, services int) company {
	b.Helper()
	c := company{environment: emptyEnvironment(b), b: b, traffic: &traffic{}}
	const command = `apiVersion: unit.gitopsctr.io/v1, kind: Command`
	c.document("gitopsctr.yaml", "Project", "bench", "{effectLease: null}")
	c.document("deployment/stack-templates/service.yaml", "StackTemplate", "service", `{interpolate: true, parameters: [], unitTemplates: {
  app: {`+command+`, spec: {source: {path: "services/${{ stack }}"}, commands: {apply: "true"}}},
  smoke: {`+command+`, spec: {rerunAfter: [app], commands: {apply: "true"}}}}}`)
	for name, spec := range map[string]string{
		"dev":     "{}",
		"staging": "{promotion: {allowedSources: [dev]}, policy: {promote: proven}}",
		"prod":    "{promotion: {allowedSources: [staging]}, policy: {promote: proven}}",
	} {
		dir := "deployment/environments/" + name
		c.document(dir+"/environment.yaml", "Environment", name, spec)
		for i := range services {
			c.document(fmt.Sprintf("%s/stacks/s%d.yaml", dir, i), "Stack", fmt.Sprint("s", i), "{template: service}")
			c.write(b, fmt.Sprintf("services/s%d/release", i), "first\n")
		}
	}
	c.publish(b)

	backend := c.backend(b)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c.traffic.requests.Add(1)
		if strings.HasSuffix(r.URL.Path, "/git-receive-pack") {
			c.traffic.pushes.Add(1)
		}
		backend.ServeHTTP(countedResponse{w, &c.traffic.sent}, r)
	}))
	b.Cleanup(server.Close)
	c.url = server.URL + "/remote.git"
	gittest.Run(b, c.clone, "remote", "set-url", "origin", c.url)
	c.deploy("dev")
	c.promote()
	return c
}

func (c company) document(file, kind, name, spec string) {
	c.write(c.b, file, fmt.Sprintf("{apiVersion: gitopsctr.io/v1, kind: %s, metadata: {name: %s}, spec: %s}\n", kind, name, spec))
}

// change pushes commits that each change a service.
func (c company) change(service, commits int) {
	for i := range commits {
		c.write(c.b, fmt.Sprintf("services/s%d/release", service), fmt.Sprintln(i, gittest.Run(c.b, c.clone, "rev-parse", "HEAD")))
		gittest.Commit(c.b, c.clone, "Change a service")
	}
	gittest.Run(c.b, c.clone, "push", "--quiet", "origin", "main")
}

func (c company) deploy(env string) { c.run("converge", "-e", env, "--yes", "--max-parallel", "16") }

func (c company) promote() {
	for _, env := range []string{"staging", "prod"} {
		c.run("promote", "-e", env, "--yes")
		c.deploy(env)
	}
}

// run runs the program. Afterwards c.traffic has only its requests.
func (c company) run(args ...string) cost {
	c.traffic.requests.Store(0)
	c.traffic.pushes.Store(0)
	c.traffic.sent.Store(0)
	command := engineCommand(c.b, c.environment, wholeProgram)
	command.Args = append(command.Args, args...)
	return measure(c.b, command)
}

// shallowClone returns the company as a job sees it.
func (c company) shallowClone() company {
	c.clone = filepath.Join(c.b.TempDir(), "job")
	gittest.Run(c.b, "", "clone", "--quiet", "--depth=1", c.url, c.clone)
	return c
}

// branches returns the name and commit of each branch.
func (c company) branches() []string {
	return strings.Split(gittest.Run(c.b, c.remote, "for-each-ref", "--format=%(refname) %(objectname)", "refs/heads"), "\n")
}
