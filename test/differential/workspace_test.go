package differential

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A workspace is the directory of one seed: a clone, its remote, the Units' states and the single root module.
type workspace struct {
	t         *testing.T
	dir, tool string
}

// An instance identifies a resource instance of a unit.
type instance struct{ unit, address string }

func newWorkspace(t *testing.T, tool string) workspace {
	w := workspace{t, t.TempDir(), tool}
	w.write(".gitconfig", "[user]\nname = test\nemail = test@example.test\n[init]\ndefaultBranch = main\n")
	w.check(gittest.InitBare(filepath.Join(w.dir, "remote")))
	w.must(w.run(".", "sh", "-ec", "mkdir states; git clone --template= remote units"))
	return w
}

func (w workspace) check(err error) {
	w.t.Helper()
	w.must("", err)
}

func (w workspace) must(output string, err error) string {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%v\n%s", err, output)
	}
	return output
}

func (w workspace) run(dir, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(w.t.Context(), name, args...)
	cmd.Dir = filepath.Join(w.dir, dir)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.dir, "TMPDIR=" + os.TempDir(), "GITOPSCTR_TERRAFORM=" + w.tool, asProgram + "=1",
		"GIT_CONFIG_NOSYSTEM=1", "NO_COLOR=1", "CHECKPOINT_DISABLE=1",
		hosttest.LazyGC, hosttest.OneProcessor(), "GORACE=atexit_sleep_ms=0"} // a seed consists of short processes
	output, err := cmd.CombinedOutput()
	return string(output), err
}

func (w workspace) gitopsctr(args ...string) (string, error) {
	return w.run("units", cmp.Or(*program, w.must(os.Executable())), append(args, "--environment", "dev", "--source-revision", "HEAD")...)
}

func (w workspace) read(name string) string {
	data, err := os.ReadFile(filepath.Join(w.dir, name))
	return w.must(string(data), err)
}

func (w workspace) write(name, content string) {
	file := filepath.Join(w.dir, name)
	w.check(os.MkdirAll(filepath.Dir(file), 0o700))
	w.check(os.WriteFile(file, []byte(content), 0o600))
}

func (w workspace) commit(g *graph) {
	for name, content := range g.files(filepath.Join(w.dir, "states")) {
		w.write(name, content)
	}
	w.must(w.run("units", "sh", "-ec", "git add .; git commit -m change; git push origin HEAD:main"))
}

// rootActions plans the single root module.
func (w workspace) rootActions() map[instance]string {
	actions := map[instance]string{}
	for line := range strings.Lines(w.must(w.run("root", w.tool, "plan", "-json"))) {
		var message struct {
			Type   string
			Change struct {
				Action   string
				Resource struct{ Module, Resource string }
			}
		}
		w.must(line, json.Unmarshal([]byte(line), &message))
		if r := message.Change.Resource; message.Type == "planned_change" {
			actions[instance{strings.TrimPrefix(r.Module, "module."), r.Resource}] = message.Change.Action
		}
	}
	return actions
}

// recordedActions returns the resource actions that the plan record allows, by Terraform's names.
func (w workspace) recordedActions() map[instance]string {
	record, err := changeset.Decode(strings.NewReader(w.read("record.json")))
	w.check(err)
	actions := map[instance]string{}
	for name, u := range record.Units {
		for _, c := range u.Changes {
			if !strings.HasPrefix(c.Address, "output.") {
				actions[instance{name, c.Address}] += strings.Replace(string(c.Action), "destroy", "delete", 1)
			}
		}
	}
	return actions
}

// instances returns the IDs of the resources in the Units' states.
func (w workspace) instances(g *graph) map[instance]string {
	ids := map[instance]string{}
	for _, u := range g.units {
		data, err := os.ReadFile(filepath.Join(w.dir, "states", u.name))
		if os.IsNotExist(err) {
			continue
		}
		var state struct {
			Resources []struct {
				Type, Name string
				Instances  []struct {
					Key        json.RawMessage `json:"index_key"`
					Attributes struct{ ID string }
				}
			}
		}
		w.check(cmp.Or(err, json.Unmarshal(data, &state)))
		for _, r := range state.Resources {
			for _, i := range r.Instances {
				if r.Type == "terraform_data" {
					ids[instance{u.name, strings.TrimSuffix(r.Type+"."+r.Name+"["+string(i.Key)+"]", "[]")}] = i.Attributes.ID
				}
			}
		}
	}
	return ids
}

// taint marks the resource with an ID for replacement. Editing the state saves three runs of the tool.
func (w workspace) taint(unit, id string) (restore func()) {
	name := "states/" + unit
	state := w.read(name)
	w.write(name, regexp.MustCompile(`"attributes":\s*\{\s*"id":\s*"`+id).ReplaceAllString(state, `"status": "tainted", $0`))
	return func() { w.write(name, state) }
}
