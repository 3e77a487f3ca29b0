// Package moves_test deploys releases that move real Terraform resources, rolls them back and forward, and compares the IDs in the state.
//
//	GITOPSCTR_TESTS=long go test ./test/moves -run TestRandomMoves -seed 17 -seeds 1
package moves_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// An estate is a repository in memory whose Terraform Units run the real tool.
type estate struct {
	*enginetest.World
	states string
	// releases counts the calls of write.
	releases int
}

// newEstate returns an estate whose environments have the policy "destroy: data". For an even number it runs OpenTofu. For an odd one it
// has leases, and runs Terraform if that is installed.
func newEstate(t *testing.T, number uint64) *estate {
	t.Helper()
	hosttest.Long(t)
	t.Parallel()
	tool := hosttest.Tool(t, "tofu")
	if path, err := exec.LookPath("terraform"); err == nil && number%2 == 1 {
		tool = path
	}
	e := &estate{World: enginetest.New(t), states: t.TempDir()}
	env := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "CHECKPOINT_DISABLE=1", hosttest.LazyGC, hosttest.OneProcessor()}
	e.Configure = func(c *engine.Config) {
		c.Drivers["Terraform"] = terraform.New(terraform.Options{Env: env, Tool: tool, Mask: c.Masker})
	}
	e.Do("set dev spec.policy.destroy data; set prod spec.policy.destroy data")
	if number%2 == 1 {
		e.Do(`set project spec.effectLease {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`)
	}
	return e
}

// addUnit adds the Unit app to an environment.
func (e *estate) addUnit(environment string) {
	e.Do(fmt.Sprintf("unit %s/app; replace %[1]s/app /state/ %s/", environment, e.states))
}

// A layout has the address of each resource by its role. A resource is replaced if it is given another role.
type layout map[string]string

// protectedRole is the role of the resource with prevent_destroy.
const protectedRole = "vault"

// isImported reports whether the resource of a role has an import block.
func isImported(role string) bool { return strings.HasPrefix(role, "imported") }

// address matches the addresses of a layout, in which all types are left out. Its groups are the module, the resource and their keys.
var address = regexp.MustCompile(`^(?:module\.(\w+)(\[.+?\])?\.)?(\w+)(\[.+\])?$`)

// full returns an address with its type.
func full(short string) string {
	return address.ReplaceAllStringFunc(short, func(string) string {
		m := address.FindStringSubmatch(short)
		return strings.TrimSuffix(short, m[3]+m[4]) + "terraform_data." + m[3] + m[4]
	})
}

// repetition returns the argument that gives a block the key.
func repetition(key string) string {
	switch key {
	case "":
		return ""
	case "[0]":
		return "count = 1"
	}
	return "for_each = toset(" + key + ")"
}

// write replaces the module modules/app with a new release. Each role has a block of its own, and a module of its own if it is in one.
func (e *estate) write(l layout, blocks []moved.Move, more ...string) {
	e.releases++
	e.Do("remove modules/app")
	root := fmt.Sprintf("terraform {\n  backend \"local\" {}\n}\noutput \"release\" { value = \"v%d\" }\n", e.releases)
	for _, role := range slices.Sorted(maps.Keys(l)) {
		m := address.FindStringSubmatch(l[role])
		resource := fmt.Sprintf("resource \"terraform_data\" %q {\n  triggers_replace = %q\n  %s\n  lifecycle { prevent_destroy = %t }\n}\n",
			m[3], role, repetition(m[4]), role == protectedRole)
		if isImported(role) {
			root += fmt.Sprintf("import {\n  to = %s\n  id = %q\n}\n", full(l[role]), role)
		}
		if m[1] == "" {
			root += resource
			continue
		}
		root += fmt.Sprintf("module %q {\n  source = \"./%[1]s\"\n  %s\n}\n", m[1], repetition(m[2]))
		e.Write("modules/app/"+m[1]+"/main.tf", resource)
	}
	for _, b := range blocks {
		root += fmt.Sprintf("moved {\n  from = %s\n  to = %s\n}\n", full(b.From), full(b.To))
	}
	e.Write("modules/app/main.tf", root+strings.Join(more, "\n"))
}

// blocks reads moves such as "a>b".
func blocks(moves ...string) (all []moved.Move) {
	for _, text := range moves {
		from, to, _ := strings.Cut(text, ">")
		all = append(all, moved.Move{From: from, To: to})
	}
	return all
}

// An object is a resource instance in a state.
type object struct{ address, id string }

// objects returns the objects in the state of a Unit such as dev/app, by role.
func (e *estate) objects(unit string) map[string]object {
	var state struct {
		Resources []struct {
			Module, Name string
			Instances    []struct {
				Key        json.RawMessage `json:"index_key"`
				Attributes struct {
					ID   string
					Role struct{ Value string } `json:"triggers_replace"`
				}
			}
		}
	}
	data, err := os.ReadFile(filepath.Join(e.states, unit))
	e.Check(err)
	e.Check(json.Unmarshal(data, &state))
	found := map[string]object{}
	for _, r := range state.Resources {
		for _, i := range r.Instances {
			at := strings.TrimPrefix(r.Module+"."+r.Name, ".")
			if i.Key != nil {
				at += "[" + string(i.Key) + "]"
			}
			found[i.Attributes.Role.Value] = object{at, i.Attributes.ID}
		}
	}
	return found
}

// expect asserts that the roles of a layout are at their addresses, and that those among the earlier objects have kept their IDs.
func (e *estate) expect(unit string, want layout, earlier map[string]object) {
	e.T.Helper()
	got, now := layout{}, e.objects(unit)
	for role := range want {
		got[role] = now[role].address
		if was, existed := earlier[role]; existed && was.id != now[role].id {
			e.T.Fatalf("%s was replaced on its way from %s to %s:\n%s", role, was.address, now[role].address, e.Output())
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		e.T.Fatalf("the addresses differ (-want +got):\n%s\n%s", diff, e.Output())
	}
}
