package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// When a Unit joins a Stack, an existing Unit often starts to depend on it. The existing Unit then keeps its document and its
// binding until both can be bound.

// keepsOrder reports whether all dependencies of a Unit's binding still precede it in the new projection. Keeping that binding then
// cannot create a cycle.
func keepsOrder(binding *document.Node, u stack.Unit, declared []stack.Unit) bool {
	if binding == nil || binding.Get("kind").Str() != u.Kind {
		return false
	}
	earlier := dependenciesOf(u, declared)
	return !slices.ContainsFunc(binding.Get("dependsOn").Strs(), func(name string) bool { return !slices.Contains(earlier, name) })
}

// dependenciesOf returns the local names of a Unit's direct and indirect dependencies.
func dependenciesOf(u stack.Unit, declared []stack.Unit) []string {
	names := slices.Clone(u.DependsOn)
	for i := 0; i < len(names); i++ {
		at := slices.IndexFunc(declared, func(other stack.Unit) bool { return other.Name == names[i] })
		if at < 0 {
			continue
		}
		names = lists.AppendNew(names, declared[at].DependsOn...)
	}
	return names
}

// awaitNewDependencies makes a bound Unit wait if it depends on a Unit that waits for its first binding. previous holds the Stack's
// current bindings.
func (b *binder) awaitNewDependencies(s *projectedStack, u stack.Unit, previous *document.Node) {
	prefix := s.resource.Metadata.Name + "/"
	if b.units[prefix+u.Name].block != "" || !keepsOrder(previous.Get(u.Name), u, s.declared) {
		return
	}
	for _, name := range dependenciesOf(u, s.declared) {
		if previous.Has(name) || b.units[prefix+name].block == "" {
			continue
		}
		b.retain(prefix + u.Name)
		o := b.units[prefix+u.Name]
		o.block = reason.MissingDependency.About(prefix + name).String()
		o.Reason = o.block
		return
	}
}
