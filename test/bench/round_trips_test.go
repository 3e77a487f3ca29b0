package bench

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var (
	beside  = flag.String("beside", "", "the absolute path of another gitopsctr, which BenchmarkRoundTrips measures too")
	latency = flag.Duration("latency", 0, "the delay of each request in BenchmarkRoundTrips")
)

// maxCarriedPushes bounds an operation in which one driver runs and all other Units are carried.
const maxCarriedPushes = 10

// An edit is a commit that writes one file of a network.
type edit struct {
	name, file, text string
	carried          bool // only one driver runs
}

var (
	leafEdit    = edit{name: "leaf", file: "leaf/release", text: "2\n", carried: true}
	sameOutputs = edit{name: "same-outputs", file: "net/notes", text: "# a comment\n", carried: true}
	newOutputs  = edit{name: "new-outputs", file: "net/outputs", text: `{"id": "vpc-2"}`}
	everything  = edit{name: "everything", file: "shared/release", text: "2\n"}
)

// BenchmarkRoundTrips prints a table of the pushes and requests of a converge, a promotion and a rollback. It fails if carried Units cost
// too many pushes. A row is selected as in -bench RoundTrips/readers-30$/leaf.
//
//	go test -v -run - -bench RoundTrips -benchtime 1x -timeout 120m ./test/bench [-latency 200ms] [-beside /path/to/gitopsctr]
func BenchmarkRoundTrips(b *testing.B) {
	programs := []string{benchedProgram(b)}
	table := []string{"| Units | Change | Operation | Pushes | Requests | Time | CPU |", "| --- | --- | --- | --- | --- | --- | --- |"}
	if *beside != "" {
		programs = append(programs, *beside)
		table[0] += " Other: pushes | Requests | Time | CPU |"
		table[1] += " --- | --- | --- | --- |"
	}
	all := []edit{leafEdit, sameOutputs, newOutputs, everything}
	for _, size := range []struct {
		topology topology
		edits    []edit
	}{{topology{"readers", 30}, all}, {topology{"readers", 300}, all}, {topology{"chain", 60}, []edit{sameOutputs}}} {
		b.Run(size.topology.String(), func(b *testing.B) {
			var deployed []network
			for _, program := range programs {
				deployed = append(deployed, newNetwork(b, program, size.topology))
			}
			for _, e := range size.edits {
				b.Run(e.name, func(b *testing.B) { table = append(table, rowsOf(b, deployed, e)...) })
			}
		})
	}
	fmt.Println(strings.Join(table, "\n"))
}

// rowsOf makes an edit in a copy of each network, and deploys it, promotes it and rolls it back. The first network is that of this program.
func rowsOf(b *testing.B, deployed []network, e edit) (rows []string) {
	var copies []network
	for _, n := range deployed {
		copies = append(copies, n.edited(b, e))
	}
	for _, line := range []string{
		"converge -e dev --yes",
		"promote -e prod --yes --converge",
		"rollback -e prod --to previous --reason benchmark --yes --converge",
	} {
		args := strings.Fields(line)
		row := fmt.Sprintf("| %s | %s | %s |", copies[0].topology, e.name, args[0])
		for i, n := range copies {
			counted, took := n.job(b, *latency, args...)
			row += fmt.Sprintf(" %d | %d | %.1f s | %.1f s |", counted.pushes.Load(), counted.requests.Load(), took.wall.Seconds(), took.cpu.Seconds())
			if i == 0 && e.carried {
				atMost(b, args[0]+"-pushes", int(counted.pushes.Load()), maxCarriedPushes)
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// A topology has the Unit net and a number of consumers. As "readers" they all read net, and as a "chain" each reads the one before.
type topology struct {
	name      string
	consumers int
}

func (l topology) String() string { return fmt.Sprint(l.name, "-", l.consumers) }

// A network is a repository with the Project and the Environments dev and prod as create writes them, so with leases and equalInputs: carry.
// Its Units are scripts that do nearly nothing. All have the directory shared as an input.
type network struct {
	environment
	topology topology
	program  string
}

// newNetwork returns a network that the program has deployed to dev and promoted to prod.
func newNetwork(b *testing.B, program string, l topology) network {
	b.Helper()
	n := network{environment: emptyEnvironment(b), topology: l, program: program}
	n.write(b, "shared/release", "1\n")
	n.write(b, "leaf/release", "1\n")
	n.write(b, "net/notes", "")
	n.write(b, "net/outputs", `{"id": "vpc-1"}`)
	n.write(b, "shared/outputs", `{"id": "same"}`)
	n.publish(b)
	n.run(b, n.clone, "create", "project", "bench")
	n.run(b, n.clone, "create", "environment", "dev")
	n.run(b, n.clone, "create", "environment", "prod", "--promote-from", "dev")
	n.script(b, "net", "", "shared/**", "net/**")
	producer := "net"
	for i := 1; i <= l.consumers; i++ {
		name, files := fmt.Sprint("app", i), []string{"shared/**"}
		if i == l.consumers {
			files = append(files, "leaf/**")
		}
		n.script(b, name, producer, files...)
		if l.name == "chain" {
			producer = name
		}
	}
	n.commit(b)
	n.run(b, n.clone, "converge", "-e", "dev", "--yes", "--max-parallel", "32")
	n.run(b, n.clone, "promote", "-e", "prod", "--yes")
	n.run(b, n.clone, "converge", "-e", "prod", "--yes", "--max-parallel", "32")
	return n
}

// script writes a Unit into both environments. It reads an output of producer, unless that is "".
func (n network) script(b *testing.B, name, producer string, files ...string) {
	spec := `commands: {apply: "cp net/outputs $GITOPSCTR_OUTPUTS"}`
	if producer != "" {
		spec = `commands: {apply: "cp shared/outputs $GITOPSCTR_OUTPUTS"}, inputs: {ID: {fromReceipt: {unit: ` + producer + `, pointer: /outputs/id}}}`
	}
	for _, env := range []string{"dev", "prod"} {
		n.write(b, "deployment/environments/"+env+"/units/"+name+".yaml", fmt.Sprintf(
			"apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: %s}\nspec: {source: {path: ., inputs: [\"%s\"]}, observeOutputs: [id], %s}\n",
			name, strings.Join(files, `", "`), spec))
	}
}

func (n network) commit(b *testing.B) {
	gittest.Commit(b, n.clone, "Edit")
	gittest.Run(b, n.clone, "push", "--quiet", n.remote, "main")
}

// edited returns a copy of the network with one more commit.
func (n network) edited(b *testing.B, e edit) network {
	b.Helper()
	original := n.dir
	n.environment = emptyEnvironment(b)
	if err := os.CopyFS(n.dir, os.DirFS(original)); err != nil {
		b.Fatal(err)
	}
	n.write(b, e.file, e.text)
	n.commit(b)
	return n
}

// job runs the program as a job does: in a new shallow clone, against a server that answers each request after a delay.
func (n network) job(b *testing.B, delay time.Duration, args ...string) (*traffic, cost) {
	b.Helper()
	counted, backend := &traffic{}, n.backend(b)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		counted.requests.Add(1)
		if gittest.IsPush(r) {
			counted.pushes.Add(1)
		}
		time.Sleep(delay)
		backend.ServeHTTP(w, r)
	}))
	defer server.Close()
	gittest.Run(b, n.remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	gittest.Run(b, n.remote, "config", "uploadpack.allowFilter", "true")
	clone := filepath.Join(b.TempDir(), "job")
	gittest.Run(b, "", "clone", "--quiet", "--depth=1", "file://"+n.remote, clone)
	gittest.Run(b, clone, "remote", "set-url", "origin", server.URL+"/remote.git")
	return counted, n.run(b, clone, args...)
}

// run runs the program with the two CPUs of a small runner.
func (n network) run(b *testing.B, dir string, args ...string) cost {
	b.Helper()
	c := exec.Command(n.program, args...)
	c.Dir, c.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + b.TempDir(), "GOMAXPROCS=2"}
	return measure(b, c)
}
