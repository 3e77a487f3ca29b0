package incidents

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backendtest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A fault strikes one job when it first changes a resource.
type fault string

const (
	noFault fault = ""
	// An outage fails each creation, so a release may have destroyed something already.
	outage fault = "outage"
	// An expiredLogin lets the change pass, but leaves its state unsaved and locked.
	expiredLogin fault = "expired login"
	cancelled    fault = "cancelled"
	// A killed job loses its machine, and leaves its lease and the state's lock.
	killed fault = "killed"
)

// api takes "create" or "destroy", and a resource. For a job that is to be stopped, it records the tool's process, and hangs until
// the job has ended. The fault belongs to the job, so the last call of a killed one cannot disturb the next.
const api = `cd "$CLOUD"
case $FAULT:$1:$2 in
*-invalid) echo "InvalidParameter: $2" >&2; exit 1 ;;
outage:create:*) echo "503 Service Unavailable" >&2; exit 1 ;;
expired*) touch expired ;;
cancelled:* | killed:*) echo $PPID >> "$MACHINE/callers"; while [ -e "$MACHINE/running" ]; do sleep 0.1; done; exit 1 ;;
esac
echo "$1 $2" >> journal
`

// A cloud has the live resources, and the bucket with their states.
type cloud struct {
	t       *testing.T
	dir     string
	backend *backendtest.Server
}

// A call is a line of the journal.
type call struct {
	creates  bool
	resource string
}

func newCloud(t *testing.T) cloud {
	c := cloud{t, t.TempDir(), backendtest.Start(t)}
	gittest.Write(t, c.file("api"), api)
	c.backend.ExpireAfter(c.file("expired"))
	return c
}

// fork returns an independent copy for another test.
func (c cloud) fork(t *testing.T) cloud {
	forked := newCloud(t)
	gittest.Write(t, forked.file("journal"), read(t, c.file("journal")))
	for _, name := range c.backend.Names() {
		forked.backend.Put(name, c.backend.Object(name))
	}
	return forked
}

func (c cloud) file(name string) string { return filepath.Join(c.dir, name) }

func (c cloud) renewLogin() { check(c.t, os.RemoveAll(c.file("expired"))) }

func (c cloud) journal() (calls []call) {
	for line := range strings.Lines(read(c.t, c.file("journal"))) {
		verb, resource, _ := strings.Cut(strings.TrimSpace(line), " ")
		calls = append(calls, call{verb == "create", resource})
	}
	return calls
}

// live returns the resources of a Unit, sorted.
func (c cloud) live(unit string) []string { return resourcesAfter(c.journal(), unit) }

func resourcesAfter(calls []call, unit string) []string {
	exists := map[string]bool{}
	for _, c := range calls {
		exists[c.resource] = c.creates
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(exists)), func(name string) bool { return !exists[name] || unitOf(name) != unit })
}

// recorded returns the resources in the state of a Unit, sorted.
func (c cloud) recorded(unit string) (names []string) {
	var state struct {
		Resources []struct {
			Mode      string
			Instances []struct {
				Key string `json:"index_key"`
			}
		}
	}
	check(c.t, json.Unmarshal([]byte(c.backend.Object(unit)), &state))
	for _, r := range state.Resources {
		for _, i := range r.Instances {
			if r.Mode == "managed" {
				names = append(names, i.Key)
			}
		}
	}
	slices.Sort(names)
	return names
}

// deleteServer removes a Unit's server by hand. No provider would notice that, so the state gets the result of a refresh: it no longer
// has a resource of that name.
func (c cloud) deleteServer(unit string) {
	var state map[string]any
	check(c.t, json.Unmarshal([]byte(c.backend.Object(unit)), &state))
	resources, _ := state["resources"].([]any)
	for _, r := range resources {
		resource, _ := r.(map[string]any)
		instances, _ := resource["instances"].([]any)
		resource["instances"] = slices.DeleteFunc(instances, func(i any) bool {
			instance, _ := i.(map[string]any)
			return instance["index_key"] == unit+"-server"
		})
	}
	text, err := json.Marshal(state)
	check(c.t, err)
	c.backend.Put(unit, string(text))
	gittest.Write(c.t, c.file("journal"), read(c.t, c.file("journal"))+"destroy "+unit+"-server\n")
}

func (c cloud) isLocked(unit string) bool { return c.backend.Object(unit+".tflock") != "" }

// abandonLock leaves the lock of a Terraform that has crashed on a laptop.
func (c cloud) abandonLock(unit string) {
	c.backend.Put(unit+".tflock", `{"ID": "6f1d2c3b-0a4e-4d5f-8b7a-9c0d1e2f3a4b", "Operation": "OperationTypeApply", "Who": "bo@laptop"}`)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// read returns a file, or "" if it does not exist.
func read(t *testing.T, file string) string {
	data, err := os.ReadFile(file)
	if !os.IsNotExist(err) {
		check(t, err)
	}
	return string(data)
}
