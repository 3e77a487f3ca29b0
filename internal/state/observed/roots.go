package observed

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Roots holds the Stacks and StackTemplates of a desired commit, which together are called roots. It decodes them on first use.
// Successive States share one Roots while none of these files changes.
type Roots struct {
	read func() *rootSet
	// known lets the next Roots reuse decoded documents. It holds the roots of this commit once they are read, and until then those
	// of an earlier one.
	known atomic.Pointer[rootSet]
}

// A rootSet is the result of reading the roots of one commit. err is the first error of any root, and stacksErr that of a Stack.
type rootSet struct {
	byName         RootIndex
	byFile         map[string]*Root
	stacks         []*Root
	err, stacksErr error
}

func newRoots(desired Plane, known *rootSet) *Roots {
	r := &Roots{}
	r.known.Store(known)
	r.read = sync.OnceValue(func() *rootSet {
		set := readRoots(desired, known)
		r.known.Store(set)
		return set
	})
	return r
}

// readRoots decodes the Stacks and StackTemplates of a commit. It reuses those in known whose files are unchanged.
func readRoots(desired Plane, known *rootSet) *rootSet {
	scan := &Scan{State: &State{Desired: desired, derived: &derived{}}, Stacks: map[string]*Root{}, Templates: map[string]*Root{}, known: known.byFile}
	scan.checkRoots(StackFamily, resource.StacksPath, scan.Stacks)
	if len(scan.errs) > 0 {
		return &rootSet{err: scan.errs[0].Err, stacksErr: scan.errs[0].Err}
	}
	stacks := slices.SortedFunc(maps.Values(scan.Stacks), func(a, b *Root) int { return strings.Compare(a.Path, b.Path) })
	scan.checkRoots(StackTemplateFamily, resource.StackTemplatesPath, scan.Templates)
	if len(scan.errs) > 0 {
		return &rootSet{stacks: stacks, err: scan.errs[0].Err}
	}
	set := &rootSet{stacks: stacks, byName: RootIndex{}, byFile: map[string]*Root{}}
	for _, root := range append(slices.Collect(maps.Values(scan.Templates)), stacks...) {
		set.byName[root.Key()] = root
		set.byFile[root.Path+" "+root.Blob] = root
	}
	return set
}

// next returns the roots of a later commit.
func (r *Roots) next(desired Plane, differences []gitstate.Difference) *Roots {
	if slices.ContainsFunc(differences, func(d gitstate.Difference) bool {
		return strings.HasPrefix(d.Path, resource.StacksPath+"/") || strings.HasPrefix(d.Path, resource.StackTemplatesPath+"/")
	}) {
		return newRoots(desired, r.known.Load())
	}
	return r
}

// All returns the roots, or the first error. The caller must not modify the map.
func (r *Roots) All() (RootIndex, error) { return r.read().byName, r.read().err }

// Stacks returns the Stacks in file order. An unreadable StackTemplate is no error here.
func (r *Roots) Stacks() ([]*Root, error) { return r.read().stacks, r.read().stacksErr }

// Owner returns the Stack of a Unit. It is empty for a direct Unit, and for a missing Stack, which CheckGraph reports.
func (r *Roots) Owner(u *Unit) Root {
	if owner := u.Metadata.Owner; owner != nil {
		if root := r.read().byName.Get(owner.Kind, owner.Name); root != nil {
			return *root
		}
	}
	return Root{}
}

// StackSpec returns the spec of a Unit's Stack, or nil.
func (r *Roots) StackSpec(u *Unit) *document.Node { return r.Owner(u).Spec }

// SourceRepository returns the repository of a Unit's source: "." unless its template comes from an external repository.
func (r *Roots) SourceRepository(u *Unit) string {
	if template := r.read().byName.Template(r.Owner(u).TemplateName()); template != nil {
		return cmp.Or(template.SourceRepository(), ".")
	}
	return "."
}

// PartitionOf returns the partition of a Unit's Stack, or of a direct Unit itself.
func (r *Roots) PartitionOf(u *Unit) string {
	if u.Metadata.Owner == nil {
		return u.Metadata.Partition()
	}
	return r.Owner(u).Metadata.Partition()
}

// TemplateDependencies returns the qualified names of the Units that a Unit's template lists in dependsOn.
func (r *Roots) TemplateDependencies(u *Unit) []string {
	owner := r.Owner(u)
	names := owner.Binding(u.Metadata.Name).Get("dependsOn").Strs()
	for i, name := range names {
		names[i] = owner.Name + "/" + name
	}
	return names
}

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
