// Package moves finds the moved blocks with which a plan keeps the resources that a rollback has to take back, or has taken back. It runs
// no tool.
//
// The recorded routes say where a resource may belong, but only the tool knows which addresses the state and the code have, and which blocks
// it accepts. So a Search starts with the plan of the committed files. It adds a block for each deleted or forgotten resource that has a route,
// corrects or removes those that do not work, and ends with the first plan that it cannot improve. Each block is tried once.
package moves

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// FileName is the file of the root module that gets the blocks.
const FileName = "gitopsctr_recorded_moves.tf"

// A Search holds the blocks for the next plan.
type Search struct {
	routes moved.Routes
	// ownSources are the sources of the root module's own blocks, without instance keys.
	ownSources []string
	blocks     []block
	// tried has the stored address and the destination of each block so far.
	tried map[moved.Move]bool
	// implied has the moves that the tool has planned without our blocks. A block that names a resource turns off the moves that the tool
	// implies when that resource gains or loses count, so these may need a block too.
	implied map[string]string
	// refusals has the tool's errors by stored address.
	refusals map[string]string
	// failures counts the failed plans that had blocks, and whose errors named none.
	failures int
	// ownErrors are the sorted summaries of the errors of a plan without blocks.
	ownErrors []string
}

// A block is a moved block for the resource with a stored address.
type block struct {
	moved.Move
	stored string
}

// NewSearch returns a Search without blocks.
func NewSearch(routes moved.Routes, ownSources []string) *Search {
	return &Search{routes: routes, ownSources: ownSources,
		tried: map[moved.Move]bool{}, implied: map[string]string{}, refusals: map[string]string{}}
}

// linesPerBlock is the length of a block in File.
const linesPerBlock = 4

// File returns the content of FileName, or nil if there are no blocks.
func (s *Search) File() (content []byte) {
	for _, b := range s.blocks {
		content = fmt.Appendf(content, "moved {\n  from = %s\n  to   = %s\n}\n", b.From, b.To)
	}
	return content
}

// Planned takes the instances of a plan with the present blocks. It reports whether it has changed the blocks for another plan.
func (s *Search) Planned(instances []plans.Instance) (again bool) {
	code := codeOf(instances)
	again = s.removeIdle(instances)
	for _, i := range instances {
		at := s.blockOf(i.Stored)
		switch deleted := !i.Declared(); {
		case deleted && at >= 0:
			s.blocks = slices.Delete(s.blocks, at, at+1)
			again = true
		case deleted:
			again = s.tryOne(i.Stored, i.Address, s.destinations(i.Stored, code)) || again
		case i.Moved() && at < 0:
			s.implied[i.Stored] = i.Address
		}
	}
	return again
}

// removeIdle removes the blocks whose source the state lacks, and reports whether there are any. Such a block may occupy the destination of
// another, or turn off an implied move.
func (s *Search) removeIdle(instances []plans.Instance) bool {
	stored := map[string]bool{}
	for _, i := range instances {
		stored[i.Stored] = true
	}
	before := len(s.blocks)
	s.blocks = slices.DeleteFunc(s.blocks, func(b block) bool { return !stored[b.stored] })
	return len(s.blocks) < before
}

// destinations returns the addresses that may keep a deleted resource, best first. Those are the ones that the plan would create. In a
// later release, an address that the code lacks may do too, because the code's own block can lead on from it.
func (s *Search) destinations(stored string, c code) (to []string) {
	routes := s.routes.To[stored]
	for _, address := range append([]string{s.implied[stored]}, routes...) {
		if c.vacant[address] {
			to = append(to, address)
		}
	}
	if s.routes.Rollback || !c.vacantTypes[typeOf(stored)] {
		return to
	}
	return append(to, slices.DeleteFunc(slices.Clone(routes), func(address string) bool { return c.declared[address] })...)
}

// tryOne adds a block to the first usable destination, and reports whether there is one. from is the resource's address after the code's
// own blocks.
func (s *Search) tryOne(stored, from string, destinations []string) bool {
	i := slices.IndexFunc(destinations, func(to string) bool { return sameType(from, to) && s.isUntried(stored, to) })
	if i < 0 || s.failures >= maxFailures {
		return false
	}
	s.tried[moved.Move{From: stored, To: destinations[i]}] = true
	s.blocks = append(s.blocks, block{moved.Move{From: from, To: destinations[i]}, stored})
	return true
}

// isUntried reports whether a destination is new for a resource, and no block has it.
func (s *Search) isUntried(stored, to string) bool {
	return !s.tried[moved.Move{From: stored, To: to}] && !slices.ContainsFunc(s.blocks, func(b block) bool { return b.To == to })
}

// blockOf returns the index of a resource's block, or -1.
func (s *Search) blockOf(stored string) int {
	return slices.IndexFunc(s.blocks, func(b block) bool { return b.stored == stored })
}

// code holds the addresses that the code of a plan declares. The vacant ones have no resource yet.
type code struct{ declared, vacant, vacantTypes map[string]bool }

func codeOf(instances []plans.Instance) code {
	c := code{declared: map[string]bool{}, vacant: map[string]bool{}, vacantTypes: map[string]bool{}}
	for _, i := range instances {
		c.declared[i.Address] = i.Declared()
		if i.Stored == "" {
			c.vacant[i.Address] = true
			c.vacantTypes[typeOf(i.Address)] = true
		}
	}
	return c
}

// keyPattern matches the key of a resource or module instance.
const keyPattern = `\[(?:\d+|"(?:[^"\\\n]|\\.)*")\]`

var instanceKey = regexp.MustCompile(keyPattern)

// instanceAddress matches the whole address of a managed resource instance. Its group is the type.
var instanceAddress = regexp.MustCompile(strings.NewReplacer("NAME", `[\pL\pM\pN_-]+`, "KEY", "(?:"+keyPattern+")?").
	Replace(`^(?:module\.NAMEKEY\.)*(NAME)\.NAMEKEY$`))

// typeOf returns the resource type in an address, or "" for any other text.
func typeOf(address string) string {
	if m := instanceAddress.FindStringSubmatch(address); m != nil {
		return m[1]
	}
	return ""
}

// sameType reports whether two texts are addresses of one resource type. A provider converts a resource to a newer type, but not back.
func sameType(from, to string) bool { return typeOf(from) != "" && typeOf(from) == typeOf(to) }
