//go:build !light

package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// killHooks are the steps of the tool at which it may kill the program.
var killHooks = []string{"before-init", "before-apply", "during-apply", "after-apply", "after-output", "after-destroy"}

// launch runs the program, and with mishap lets something happen to it: 1 is a signal, 2 any mishap.
func (c *chaos) launch(t *testing.T, chance *rand.Rand, mishap int, args ...string) run {
	t.Helper()
	if i := slices.Index(args, "HEAD"); i >= 0 {
		args[i] = c.shop.head(t, "main") // the clone's may not be pushed yet
	}
	signal := os.Signal(nil)
	switch n := chance.IntN(10); {
	case mishap == 0 || n < 4:
	case n < 6:
		signal = os.Kill
	case n < 8:
		signal = syscall.SIGTERM
	case mishap == 2 && n == 8:
		c.shop.tool.mark(t, "kill-"+killHooks[chance.IntN(len(killHooks))]+"-"+pick(chance, allChaosUnits()), true)
	case mishap == 2:
		trouble := troubles[chance.IntN(len(troubles))]
		q := requests[chance.IntN(len(requests))]
		if trouble.onPush {
			q.on, q.ref = push, observedRef
		}
		c.shop.remote.disturb(fault{on: q.on, ref: q.ref, nth: 1 + chance.IntN(4), do: trouble.do})
	}
	after := time.Duration(30+chance.IntN(1200)) * time.Millisecond
	r := c.shop.launch(t, func(p *os.Process) {
		if signal != nil {
			time.AfterFunc(after, func() { _ = p.Signal(signal) }) // it may have ended by itself
		}
	}, args...)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.inspector.hear(t, r)
	c.note("  %v, %s: %d\n%s", signal, strings.Join(args, " "), r.code, r.stderr)
	end := fmt.Sprintf("%s %d", args[0], r.code)
	c.ends[end]++
	if r.code > 0 && signal == nil {
		c.reasons[reason(r)]++
	}
	return r
}

var identifier = regexp.MustCompile(`[0-9a-f]{12,}|lease-\S+|[0-9]+`)

// reason is the last line of a run that failed, without what differs from run to run.
func reason(r run) string {
	lines := strings.Split(strings.TrimSpace(r.stderr), "\n")
	last := identifier.ReplaceAllString(strings.TrimSpace(lines[len(lines)-1]), "#")
	return last[:min(len(last), 200)]
}

func (c *chaos) convergeSomehow(t *testing.T, chance *rand.Rand) {
	args := []string{"converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes", "--max-parallel", fmt.Sprint(1 + chance.IntN(4)), "--output", "json"}
	if chance.IntN(3) == 0 { // what a rollback brought back stays until somebody says so
		args = append(args, "--lift-hold")
	}
	c.launch(t, chance, 2, args...)
}

// author writes a Unit's document with a new input, or one that reads its producer; some become images.
func (c *chaos) author(t *testing.T, name string) {
	t.Helper()
	c.authored[name] = true
	if producer := soakUnits[name]; producer != "" {
		c.inputs[name] = "@" + producer
	} else {
		c.version++
		c.inputs[name] = fmt.Sprintf("v%d", c.version)
	}
	if c.images[name] {
		c.shop.setImages(t, name)
	} else {
		c.shop.setUnit(t, name, c.inputs[name])
	}
}

func (c *chaos) changeSome(t *testing.T, chance *rand.Rand) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(allChaosUnits())) {
		if c.authored[name] && soakUnits[name] == "" && !c.images[name] && chance.IntN(2) == 0 {
			c.author(t, name)
		}
	}
	c.shop.publish(t, "change")
}

// removeOne takes a Unit that nothing reads out of the source, and mostly marks it: some are left for the next rest.
func (c *chaos) removeOne(t *testing.T, chance *rand.Rand) {
	c.mu.Lock()
	free := map[string]bool{}
	for name := range c.authored {
		read := false
		for other, producer := range soakUnits {
			read = read || producer == name && c.authored[other]
		}
		if !read {
			free[name] = true
		}
	}
	if len(free) < 3 {
		c.mu.Unlock()
		return
	}
	name := pick(chance, free)
	delete(c.authored, name)
	c.shop.removeUnit(t, name)
	c.mu.Unlock()
	if chance.IntN(4) > 0 {
		c.markSomehow(t, chance, name)
	}
}

// markSomehow marks a Unit for deletion, if it is there; it may be gone, or another one, by then.
func (c *chaos) markSomehow(t *testing.T, chance *rand.Rand, name string) {
	if text := show(c.shop.bare, desiredRef+":units/"+name+".yaml"); text != "" {
		if uid := uidLine.FindStringSubmatch(text); uid != nil {
			c.launch(t, chance, 1, "delete", "unit", "--environment", "dev", "--name", name, "--uid", uid[1])
		}
	}
}

// addOne brings back a Unit that was removed, if what it reads is there.
func (c *chaos) addOne(t *testing.T, chance *rand.Rand) {
	c.mu.Lock()
	defer c.mu.Unlock()
	gone := map[string]bool{}
	for name, producer := range allChaosUnits() {
		if !c.authored[name] && (producer == "" || c.authored[producer]) {
			gone[name] = true
		}
	}
	if len(gone) > 0 {
		name := pick(chance, gone)
		c.author(t, name)
		c.shop.publish(t, "add "+name)
	}
}

// changeKind makes images of what terraform made, or the other way round.
func (c *chaos) changeKind(t *testing.T, chance *rand.Rand) {
	c.mu.Lock()
	defer c.mu.Unlock()
	name := pick(chance, chaosUnits)
	if c.authored[name] {
		c.images[name] = !c.images[name]
		c.author(t, name)
		c.shop.publish(t, "change the kind of "+name)
	}
}

// rollback goes back to some earlier desired state, if that may be; a run that lifts the hold goes forward again.
func (c *chaos) rollback(t *testing.T, chance *rand.Rand) {
	history := strings.Fields(show(c.shop.bare, ""))
	if len(history) < 2 {
		return
	}
	r := c.launch(t, chance, 1, "rollback", "--environment", "dev", "--to-desired-revision", history[chance.IntN(min(len(history), 10))], "--reason", "chaos", "--yes")
	if r.code != 1 { // it may have published before it was ended
		c.mu.Lock()
		defer c.mu.Unlock()
		for name := range allChaosUnits() {
			c.inspector.repeats[name] += 2 // once back, and once forward to the same document
		}
	}
}
