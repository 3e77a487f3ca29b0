package observed

import (
	"cmp"
	"maps"
	"slices"
)

// A RootKey identifies a Stack or StackTemplate.
type RootKey struct{ Kind, Name string }

// Key returns the key of a root.
func (r *Root) Key() RootKey { return RootKey{r.Kind, r.Name} }

// StackKey returns the key of a Stack.
func StackKey(name string) RootKey { return RootKey{"Stack", name} }

// TemplateKey returns the key of a StackTemplate.
func TemplateKey(name string) RootKey { return RootKey{"StackTemplate", name} }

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
