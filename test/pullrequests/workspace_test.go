package pullrequests

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A workspace is the directory of one project. Its folder live has the clone, the remote and the states, and its folder deployed has a copy
// of them from before the pull requests.
type workspace struct {
	t   *testing.T
	dir string
	setup
}

// deploy returns the workspace of a deployed project.
func deploy(t *testing.T, s setup) workspace {
	w := workspace{t, t.TempDir(), s}
	w.write(".gitconfig", "[user]\nname = test\nemail = test@example.test\n[init]\ndefaultBranch = main\n[gc]\nauto = 0\n")
	w.check(gittest.InitBare(filepath.Join(w.dir, "live", "remote")))
	w.shell("live", "mkdir states; git clone --template= remote clone")
	w.commit(newProject(s))
	if first := w.merge(); !first.passed {
		t.Fatalf("the first deployment failed:\n%s", first.text)
	}
	w.shell(".", "cp -R live deployed")
	return w
}

// restored returns the workspace for another test, in the state before the pull requests.
func (w workspace) restored(t *testing.T) workspace {
	w.t = t
	w.shell(".", "rm -rf live; cp -R deployed live")
	return w
}

func (w workspace) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w workspace) command(dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(w.t.Context(), name, args...)
	cmd.Dir = filepath.Join(w.dir, dir)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.dir, "TMPDIR=" + os.TempDir(), "GITOPSCTR_TERRAFORM=" + w.tool,
		"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "CHECKPOINT_DISABLE=1", hosttest.LazyGC, hosttest.OneProcessor(), "GORACE=atexit_sleep_ms=0"}
	return cmd
}

func (w workspace) shell(dir, script string) {
	w.t.Helper()
	if output, err := w.command(dir, "sh", "-ec", script).CombinedOutput(); err != nil {
		w.t.Fatalf("%s: %v\n%s", script, err, output)
	}
}

func (w workspace) write(name, content string) {
	file := filepath.Join(w.dir, name)
	w.check(os.MkdirAll(filepath.Dir(file), 0o700))
	w.check(os.WriteFile(file, []byte(content), 0o600))
}

// read returns a file, or "" if it does not exist.
func (w workspace) read(name string) string {
	data, err := os.ReadFile(filepath.Join(w.dir, name))
	if !os.IsNotExist(err) {
		w.check(err)
	}
	return string(data)
}

func (w workspace) files(p *project) map[string]string {
	return p.files(filepath.Join(w.dir, "live", "states"))
}

func (w workspace) commit(p *project) {
	for name, content := range w.files(p) {
		w.write("live/clone/"+name, content)
	}
	w.shell("live/clone", "git add .; git commit --allow-empty -m change")
}

// A run is the result of one command in all environments.
type run struct {
	passed bool
	// units are named without their Stack.
	units map[string]unitResult
	// text has the pages and the logs.
	text string
}

type unitResult struct {
	Unit, Outcome, Reason string
	Changes               struct {
		Resources []struct{ Address, Action string }
	}
	Foresight struct{ Certainty string }
}

// plan runs the check of the commit, which is not merged yet.
func (w workspace) plan() run {
	return w.inEachEnvironment("plan", "--markdown", "../page.md")
}

func (w workspace) merge() run {
	w.shell("live/clone", "git push origin HEAD:main")
	return w.inEachEnvironment("converge", "--yes", "--fail-on", "waiting")
}

func (w workspace) inEachEnvironment(args ...string) run {
	program, err := os.Executable()
	w.check(err)
	if *programFlag != "" {
		program = *programFlag
	}
	all := run{passed: true, units: map[string]unitResult{}}
	for _, environment := range w.environments() {
		w.write("live/page.md", "")
		var log bytes.Buffer
		cmd := w.command("live/clone", program, append(args, "--environment", environment, "--output", "json")...)
		cmd.Stderr = &log
		output, err := cmd.Output()
		if exit, exited := errors.AsType[*exec.ExitError](err); err != nil && (!exited || exit.ExitCode() == 2) { // 2 is a usage error or a panic
			w.t.Fatalf("%v\n%s", err, &log)
		}
		var result struct{ Units []unitResult }
		if len(output) > 0 {
			w.check(json.Unmarshal(output, &result))
		}
		for _, u := range result.Units {
			all.units[path.Base(u.Unit)] = u
		}
		all.passed = all.passed && err == nil
		all.text += w.read("live/page.md") + log.String()
	}
	return all
}

// An instance identifies a resource instance of a Unit.
type instance struct{ unit, address string }

// ids returns the IDs of the resources in the states.
func (w workspace) ids() map[instance]string {
	ids := map[instance]string{}
	for _, r := range newProject(w.setup).roots() {
		var state struct {
			Resources []struct {
				Module, Type, Name string
				Instances          []struct {
					Key        json.RawMessage `json:"index_key"`
					Attributes struct{ ID string }
				}
			}
		}
		w.check(json.Unmarshal([]byte(w.read("live/states/"+r.name)), &state))
		for _, resource := range state.Resources {
			for _, i := range resource.Instances {
				address := strings.TrimSuffix(resource.Type+"."+resource.Name+"["+string(i.Key)+"]", "[]")
				address = strings.TrimPrefix(resource.Module+"."+address, ".")
				ids[instance{r.name, address}] = i.Attributes.ID
			}
		}
	}
	return ids
}
