package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// aliases are the second names of the Unit and the Stack that sequences rename.
var aliases = map[string]string{"cron": "timer", "shop": "store"}

// identity returns the first name of a Unit, under which the cloud knows it.
func identity(unit string) string {
	for name, alias := range aliases {
		if rest, renamed := strings.CutPrefix(unit, alias); renamed {
			return name + rest
		}
	}
	return unit
}

// namesOf returns the authored name of cron or shop, and its other one.
func (w *world) namesOf(name string) (now, other string) {
	if w.renamed[name] {
		return aliases[name], name
	}
	return name, aliases[name]
}

// withAlias returns the file of a Unit or Stack under its present name, with a movedFrom for the other one unless it is reverted.
func (w *world) withAlias(path, text, name string) (string, string) {
	now, other := w.namesOf(name)
	text = strings.Replace(text, "{name: "+name+"}", "{name: "+now+"}", 1)
	if w.reverted != name {
		text = strings.Replace(text, "spec: {", "spec: {movedFrom: "+other+", ", 1)
	}
	return strings.Replace(path, name+".yaml", now+".yaml", 1), text
}

// rename gives cron or shop its other name, sometimes together with a new version. Half of the renames are then reverted.
func (s *sequence) rename() {
	name, changes := pick(s, "cron", "shop"), versions{}
	if s.versions[name] == "" {
		name = map[string]string{"cron": "shop", "shop": "cron"}[name]
	}
	if s.versions[name] != "" && s.oneIn(2) {
		changes[name] = s.newVersion()
	}
	s.renamed[name] = !s.renamed[name]
	s.t.Log("rename", name)
	s.author(changes)
	if s.oneIn(2) {
		s.revertRename(name)
	}
}

// revertRename takes back a published rename as Git does, without a movedFrom. That must destroy nothing. It then adds the movedFrom.
func (s *sequence) revertRename(name string) {
	now, former := s.namesOf(name)
	member := map[string]string{"shop": "/db"}[name]
	if u := s.state("dev").Unit(now + member); u == nil || u.Metadata.Deletion != nil || !slices.Contains(u.Metadata.FormerNames(), former+member) {
		return
	}
	s.t.Log("revert the rename of", name)
	s.renamed[name], s.reverted = !s.renamed[name], name
	s.author(nil)
	if s.state("dev").Unit(former+member) != nil {
		s.t.Fatalf("a reverted rename loses nothing: %s is desired as a new Unit, although %s has its objects", former+member, now+member)
	}
	s.reverted = ""
	s.author(nil)
}

// duplicates reports whether a rollback would bring back one name of a Unit that was created anew under its other name. Only a
// driver with claims can tell that both manage the same objects.
func (s *sequence) duplicates(env, revision string) bool {
	now, then := s.state(env), s.load(s.at(revision), s.at(""))
	return slices.ContainsFunc(then.Names(), func(old string) bool {
		return slices.ContainsFunc(now.Names(), func(name string) bool {
			return name != old && identity(name) == identity(old) && !slices.Contains(now.Unit(name).Metadata.FormerNames(), old)
		})
	})
}

// literal gives app a version that equals an output of its producer.
func (s *sequence) literal() {
	generated, _ := s.cloud.credentials("dev/net")
	s.author(versions{"app": pick(s, s.versions["net"]+"()", generated.id)})
}

// overlap releases app and smoke together while the run of an earlier release is under way. smoke must not get there first.
func (s *sequence) overlap() {
	s.liftHold("dev")
	s.next = pick(s, fault{pause, "plan app", 0}, fault{pause, "second app", 0}, fault{pause, "push", s.random.IntN(6)})
	s.author(versions{"app": s.newVersion()})
	version := s.newVersion()
	check := func() {
		live := s.cloud.values()
		if strings.HasPrefix(live["dev/smoke"][0], version+"(") && !strings.HasPrefix(live["dev/app"][1], version+"(") {
			s.t.Fatalf("no overtaking: smoke has %s while app has %q", version, live["dev/app"])
		}
	}
	s.author(versions{"app": version, "smoke": version})
	check()
	for _, j := range s.pausedJobs() {
		j.finish()
		check()
	}
}

// checkTested checks that status does not call smoke clean unless it ran against the live app.
func (m *monitor) checkTested() {
	if m.env != "dev" || m.state("dev").Unit("smoke") == nil {
		return
	}
	if tested, live := m.cloud.lastTest(), m.cloud.describe("dev/app"); tested != live && m.status("dev")["smoke"].State == report.Clean {
		m.t.Fatalf("clean means tested: smoke is clean after testing %s, but app is %s", tested, live)
	}
}

// checkDestroyed checks that only deletions destroy objects. A rename must not.
func (s *sequence) checkDestroyed() {
	for _, unit := range s.cloud.destroyedUnits() {
		if name, _, _ := strings.Cut(unit, "/"); !s.deleted[name] {
			s.t.Fatalf("only a deletion destroys: %s was destroyed", unit)
		}
	}
}

// describe returns everything about a Unit's objects that a deployment can change.
func (c *cloud) describe(key string) string {
	generated, used := c.credentials(key)
	return fmt.Sprint(c.values()[key], generated, used)
}

// test records a run of smoke.
func (c *cloud) test() {
	live := c.describe("dev/app")
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tested = live
}

func (c *cloud) lastTest() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.tested
}

func (c *cloud) noteDestroyed(unit string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.destroyed = append(c.destroyed, unit)
}

func (c *cloud) destroyedUnits() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.destroyed)
}
