package enginetest

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
)

// A cloud is the simulated infrastructure. Its keys name states, so a renamed Unit keeps its key.
type cloud struct {
	mu     sync.Mutex
	live   map[string]resources
	broken map[string]bool
	// runs are the keys whose driver deployed or destroyed during the last command, in order.
	runs []string
}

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

func newCloud() *cloud { return &cloud{live: map[string]resources{}, broken: map[string]bool{}} }

func (c *cloud) fork() *cloud {
	c.mu.Lock()
	defer c.mu.Unlock()
	return &cloud{live: maps.Clone(c.live), broken: maps.Clone(c.broken)}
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

func (c *cloud) isBroken(key string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.broken[key]
}

func (c *cloud) setBroken(key string, broken bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.broken[key] = broken
}

func (c *cloud) recordRun(key string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = append(c.runs, key)
}

func (c *cloud) forgetRuns() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runs = nil
}

// describeRuns returns the runs in the form of the step ran.
func (c *cloud) describeRuns() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(strings.Join(c.runs, " "), none)
}
