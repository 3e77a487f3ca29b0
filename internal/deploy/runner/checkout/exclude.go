package checkout

import (
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// omissions returns the paths that the Project excludes and that the Unit is not known to need.
func (c *Checkout) omissions() []string {
	s := c.sources
	if len(s.Exclude) == 0 {
		return nil
	}
	cached, _ := s.excluded.Load(c.index)
	excluded, ok := cached.(*source.Paths)
	if !ok {
		excluded = c.index.Matching(s.Exclude)
		s.excluded.Store(c.index, excluded)
	}
	needed := c.needed()
	if excluded.Covers(c.inputs.dir) { // a tool needs more of its directory than source.inputs may list
		needed.Add(c.inputs.dir)
	}
	return c.index.Omissions(excluded, needed)
}

// needed returns the Unit's inputs, and the other paths that static analysis expects the tool to read.
func (c *Checkout) needed() *source.Paths {
	needed := pathsOf(c.inputs.Sorted(), c.usage.Incidental)
	if dir := path.Clean(c.call.Source.Path); dir != c.inputs.dir {
		needed.Add(dir)
	}
	for _, read := range c.usage.Reads {
		for _, file := range read.Matches(c.index.FileSystem()) {
			real, _ := c.index.Real(file)
			needed.Add(file, real)
		}
	}
	return needed
}

// worthExcluding is the size from which an unused path is suggested for checkout.exclude.
const worthExcluding = 32 << 20

// suggestExclusions names large paths that a call did not use, once per run that has several checkouts.
func (c *Checkout) suggestExclusions(seen observation) {
	pool := c.sources.Pool
	copies := pool.checkouts.Copies()
	if copies < 2 || pool.sized.Load() {
		return
	}
	used := c.needed()
	used.Add(slices.Collect(maps.Keys(seen.Read))...)
	if seen.scanned != "" {
		used.Add(seen.scanned)
	}
	if used.Covers(".") || pool.sized.Swap(true) {
		return
	}
	if unused, size := c.files.Unused(used, worthExcluding); len(unused) > 0 {
		pool.emit(report.Notef("NOTE", "each of %d checkouts has %d MB in %s; to write that only for Units that have it as an input, "+
			"set in the Project's spec: checkout: {exclude: %s}", copies, size>>20, wording.Some(unused, 3), flowList(c.sources.Exclude, unused)))
	}
}
