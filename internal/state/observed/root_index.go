package observed

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A RootKey identifies a Stack, a StackTemplate, or a Unit that belongs to no Stack. Units of all drivers have the kind "Unit".
type RootKey struct{ Kind, Name string }

// Key returns the key of a root.
func (r *Root) Key() RootKey { return RootKey{r.Kind, r.Name} }

// StackKey returns the key of a Stack.
func StackKey(name string) RootKey { return RootKey{"Stack", name} }

// TemplateKey returns the key of a StackTemplate.
func TemplateKey(name string) RootKey { return RootKey{"StackTemplate", name} }

// UnitKey returns the key of a Unit that belongs to no Stack.
func UnitKey(name string) RootKey { return RootKey{"Unit", name} }

// DeclaredBy returns the resource whose document declares a Unit, and whose deletion destroys it: its Stack, or else the Unit itself.
func DeclaredBy(unit string) RootKey {
	if stack := resource.StackOf(unit); stack != "" {
		return StackKey(stack)
	}
	return UnitKey(unit)
}

// String returns the kind and name, such as "Stack shop".
func (k RootKey) String() string { return k.Kind + " " + k.Name }

// A RootIndex holds the Stacks and StackTemplates of a desired commit.
type RootIndex map[RootKey]*Root

// Get returns the root of a kind and name, or nil.
func (x RootIndex) Get(kind, name string) *Root { return x[RootKey{kind, name}] }

// Stack returns a Stack, or nil.
func (x RootIndex) Stack(name string) *Root { return x[StackKey(name)] }

// Template returns a StackTemplate, or nil.
func (x RootIndex) Template(name string) *Root { return x[TemplateKey(name)] }

// Sorted returns the Stacks and then the templates, each by name.
func (x RootIndex) Sorted() []*Root {
	return slices.SortedFunc(maps.Values(x), func(a, b *Root) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
}
