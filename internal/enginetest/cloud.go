package enginetest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A cloud is the simulated infrastructure. Its keys name states, so a renamed Unit keeps its key.
type cloud struct {
	mu     sync.Mutex
	live   map[string]resources
	faults map[string]fault
	// cancelJob cancels the job that is running.
	cancelJob func()
	// runs are the keys whose driver deployed or destroyed during the last command, in order.
	runs []string
	// starts are the deployments and teardowns of Terraform Units that the last command started, also those that a review blocked.
	starts []Start
}

// A Start is one call of the driver that deploys or destroys a Terraform Unit.
type Start struct {
	// Unit is ENV/UNIT. Release is "" for a teardown.
	Unit, Release string
	// Resources has the wanted value of each resource.
	Resources map[string]string
	Succeeded bool
}

// Starts returns the Starts of the last command or job, in order.
func (w *World) Starts() []Start {
	w.cloud.mu.Lock()
	defer w.cloud.mu.Unlock()
	return slices.Clone(w.cloud.starts)
}

// A fault is the way in which the runs of a Unit end before they change anything.
type fault int

const (
	noFault fault = iota
	failure
	cancellation
	// undoneFailure is a failure that the driver has undone.
	undoneFailure
	// crash is a failure whose workload stays broken, so that the next run has a preexistingFault.
	crash
	preexistingFault
)

// resources are the values of one Unit's resources by address. They are replaced as a whole, never edited.
type resources map[string]string

const (
	// release names a file of each source, and the resource and the output that have its text.
	release = "release"
	// none describes a Unit without resources, and a command without runs.
	none = "none"
)

// String returns the release and then the other resources: "v2 input=v1 size=3".
func (r resources) String() string {
	words := []string{r[release]}
	for _, address := range slices.Sorted(maps.Keys(r)) {
		if address != release {
			words = append(words, address+"="+r[address])
		}
	}
	return strings.Join(words, " ")
}

func parseResources(text string) resources {
	if text == none {
		return nil
	}
	version, others := firstWord(text)
	r := resources{release: version}
	for word := range strings.FieldsSeq(others) {
		address, value, _ := strings.Cut(word, "=")
		r[address] = value
	}
	return r
}

func newCloud() *cloud { return &cloud{live: map[string]resources{}, faults: map[string]fault{}} }

func (c *cloud) fork() *cloud {
	c.mu.Lock()
	defer c.mu.Unlock()
	return &cloud{live: maps.Clone(c.live), faults: maps.Clone(c.faults)}
}

// describe returns the resources of each state that has any.
func (c *cloud) describe() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := map[string]string{}
	for key, r := range c.live {
		if len(r) > 0 {
			out[key] = r.String()
		}
	}
	return out
}

func (c *cloud) get(key string) resources {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.live[key]
}

func (c *cloud) set(key string, r resources) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.live[key] = r
}

// inject returns the error of a step of a Unit with a fault, or nil.
func (c *cloud) inject(key, step string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch c.faults[key] {
	case failure:
		return &driver.Error{Op: step, Detail: "the Unit is broken"}
	case undoneFailure:
		return &driver.Error{Op: step, Detail: "the Unit is broken", Err: driver.ErrUndone}
	case crash:
		c.faults[key] = preexistingFault
		return &driver.Error{Op: step, Detail: "the Unit is broken"}
	case preexistingFault:
		return &driver.Error{Op: step, Detail: "the Unit was broken before", Err: driver.ErrPreexisting}
	case cancellation:
		c.cancelJob()
		return &driver.Error{Op: step, Err: context.Canceled}
	default:
		return nil
	}
}

func (c *cloud) setFault(key string, f fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faults[key] = f
}

func (c *cloud) recordRun(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = append(c.runs, key)
}

func (c *cloud) recordStart(s Start) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.starts = append(c.starts, s)
}

func (c *cloud) forgetRuns() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs, c.starts = nil, nil
}

// describeRuns returns the runs in the form of the step ran.
func (c *cloud) describeRuns() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(strings.Join(c.runs, " "), none)
}
