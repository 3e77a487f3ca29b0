package moves

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// maxFailures is the number of unexplained failures after which a Search gives up its blocks. It is not 1, because a passing failure, such
// as a timeout, must not lead to the plan that deletes the resources.
const maxFailures = 2

var (
	// blockPlace matches a place in our file, in the snippet or in the text of an error.
	blockPlace = regexp.MustCompile(regexp.QuoteMeta(FileName) + `(?: line |:)(\d+)`)
	// sharedDestination matches the error for two blocks with one destination. Its groups are their sources.
	sharedDestination = regexp.MustCompile(`declared that (.+?) moved to .+, but this statement instead declares that (.+?) moved there`)
)

// Failed takes the errors of a plan with the present blocks. It reports whether another plan may succeed.
func (s *Search) Failed(errors []plans.Diagnostic) (again bool) {
	if len(s.blocks) == 0 {
		s.ownErrors = summaries(errors)
		return s.tryAll(errors)
	}
	if s.correctRefused(errors) || s.redirect(errors) || s.tryAll(errors) {
		return true
	}
	if len(errors) > 0 && slices.Equal(s.ownErrors, summaries(errors)) { // the blocks are neither the cause nor the cure
		return false
	}
	if s.failures++; s.failures < maxFailures {
		return true
	}
	for _, b := range s.blocks {
		s.refusals[b.stored] = "the plan failed"
		if len(errors) > 0 {
			s.refusals[b.stored] = errors[0].Summary
		}
	}
	s.blocks = nil
	return true
}

// summaries returns the distinct summaries of some errors, sorted. Their details may differ in each plan, as by the ID of a request.
func summaries(errors []plans.Diagnostic) (all []string) {
	for _, e := range errors {
		all = append(all, e.Summary)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// correctRefused changes or removes the blocks that the errors point to, and reports whether there are any.
func (s *Search) correctRefused(errors []plans.Diagnostic) bool {
	refused := map[int]plans.Diagnostic{} // by the index of the block
	for _, e := range errors {
		for _, m := range blockPlace.FindAllStringSubmatch(e.Detail, -1) {
			if line, _ := strconv.Atoi(m[1]); line > 0 && line <= len(s.blocks)*linesPerBlock {
				refused[(line-1)/linesPerBlock] = e
			}
		}
	}
	var kept []block
	for i, b := range s.blocks {
		e, isRefused := refused[i]
		if !isRefused {
			kept = append(kept, b)
			continue
		}
		// If the code's own block has the destination, move the resource to the source of that block.
		b.To = otherSource(e, b.From)
		if !sameType(b.From, b.To) || !s.isUntried(b.stored, b.To) {
			s.refusals[b.stored] = e.Summary
			continue
		}
		s.tried[moved.Move{From: b.stored, To: b.To}] = true
		kept = append(kept, b)
	}
	s.blocks = kept
	return len(refused) > 0
}

// otherSource returns the source of the block that has the same destination as the one with the given source, or "" for another error.
func otherSource(e plans.Diagnostic, source string) string {
	m := sharedDestination.FindStringSubmatch(e.Detail)
	switch {
	case m == nil:
		return ""
	case m[1] == source:
		return m[2]
	}
	return m[1]
}

// redirect gives a block the next destination of its resource, if the errors name the present one. It reports whether there is such a block.
// After several rollbacks, the code of a release may lack the first destination, and prevent_destroy then fails the plan.
func (s *Search) redirect(errors []plans.Diagnostic) bool {
	for _, b := range s.blocks {
		routes := s.routes.To[b.stored]
		next := slices.IndexFunc(routes, func(to string) bool { return !s.tried[moved.Move{From: b.stored, To: to}] })
		if next < 0 || !isNamed(b.To, errors) {
			continue
		}
		s.blocks = slices.DeleteFunc(s.blocks, func(other block) bool { return other == b || other.To == routes[next] })
		s.tryOne(b.stored, b.From, routes)
		return true
	}
	return false
}

// isNamed reports whether the text of an error has an address.
func isNamed(address string, errors []plans.Diagnostic) bool {
	return slices.ContainsFunc(errors, func(e plans.Diagnostic) bool { return strings.Contains(e.Detail, " "+address+" ") })
}

// tryAll adds a block for each route that has none, and reports whether there are any. The tool refuses to plan some deletions, as for
// prevent_destroy. The cause may be a resource that its errors do not name, such as a key whose replacement would replace a database.
//
// A destination takes only one block, and a failed plan does not show which of its addresses a resource has. So the addresses in the errors
// come first, and then the newest.
func (s *Search) tryAll(errors []plans.Diagnostic) (added bool) {
	all := slices.SortedFunc(maps.Keys(s.routes.To), func(a, b string) int {
		return cmp.Or(s.routes.LastSeen[b]-s.routes.LastSeen[a], cmp.Compare(a, b))
	})
	named := slices.DeleteFunc(slices.Clone(all), func(stored string) bool { return !isNamed(stored, errors) })
	for _, stored := range slices.Concat(named, all) {
		if s.blockOf(stored) < 0 {
			added = s.tryOne(stored, stored, s.routes.To[stored]) || added
		}
	}
	return added
}
