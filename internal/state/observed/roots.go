package observed

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Roots are the desired Stacks and StackTemplates by kind and name ("Stack app"). They are read when they are first asked
// for, and an error is the first document of theirs that cannot be read. The caller must not change the map.
func (s *State) Roots() (map[string]*Root, error) {
	set := s.readRoots()
	return set.roots, set.err
}

// Stacks are the desired Stacks, in the order of their files. An error is the first one that cannot be read.
func (s *State) Stacks() ([]*Root, error) {
	set := s.readRoots()
	return set.stacks, set.stacksErr
}

func (s *State) readRoots() *rootSet {
	set := s.sharedRoots()
	set.once.Do(func() {
		v := &Scan{State: s, Stacks: map[string]*Root{}, Templates: map[string]*Root{}, known: set.known}
		set.known = nil
		v.checkRoots(StackFamily, resource.StacksPath, v.Stacks)
		if len(v.faults) > 0 {
			set.stacksErr = v.faults[0].Err
		} else {
			set.stacks = slices.SortedFunc(maps.Values(v.Stacks), func(a, b *Root) int { return strings.Compare(a.Path, b.Path) })
		}
		v.checkRoots(StackTemplateFamily, resource.StackTemplatesPath, v.Templates)
		if len(v.faults) > 0 {
			set.err = v.faults[0].Err
			return
		}
		set.roots = map[string]*Root{}
		for name, root := range v.Stacks {
			set.roots["Stack "+name] = root
		}
		for name, root := range v.Templates {
			set.roots["StackTemplate "+name] = root
		}
	})
	return set
}

// A rootSet is what Roots and Stacks return. States whose roots are the same share it.
type rootSet struct {
	once      sync.Once
	roots     map[string]*Root
	err       error
	stacks    []*Root
	stacksErr error
	// known are the roots of the state before, by path and blob id, which need not be read again.
	known map[string]*Root
}

func (s *State) sharedRoots() *rootSet {
	s.derivedMu.Lock()
	defer s.derivedMu.Unlock()
	if s.rootSet == nil {
		s.rootSet = &rootSet{}
	}
	return s.rootSet
}

// inheritRoots takes over what was read of the roots before, as far as it is the same now.
func (s *State) inheritRoots(before *State, differences []gitstate.Difference) {
	before.derivedMu.Lock()
	set := before.rootSet
	before.derivedMu.Unlock()
	if set == nil {
		return
	}
	if !slices.ContainsFunc(differences, func(d gitstate.Difference) bool {
		return strings.HasPrefix(d.Path, resource.StacksPath+"/") || strings.HasPrefix(d.Path, resource.StackTemplatesPath+"/")
	}) {
		s.rootSet = set
		return
	}
	s.rootSet = &rootSet{known: map[string]*Root{}}
	roots, err := before.Roots()
	if err != nil {
		return
	}
	for _, root := range roots {
		s.rootSet.known[root.Path+" "+root.Blob] = root
	}
}

// SourceRepository is the repository that a Unit's source revision is a commit of, by its identity (chapter E, 4.5): "." for the one
// of the Project, another one for Units of a Stack whose template is taken from there.
func (s *State) SourceRepository(u *Unit) string {
	roots, err := s.Roots()
	if owner := u.Metadata.Owner; owner != nil && err == nil {
		if stack := roots[owner.Kind+" "+owner.Name]; stack != nil {
			if template := roots["StackTemplate "+stack.Spec.Path("templateRef", "name").Str()]; template != nil {
				return cmp.Or(template.Spec.Path("sourceContext", "repository").Str(), ".")
			}
		}
	}
	return "."
}

// PartitionOf is the partition of a Unit: that of the Stack that owns it, else its own; "" for none.
func (s *State) PartitionOf(u *Unit) string {
	owner := u.Metadata.Owner
	if owner == nil {
		return u.Metadata.Partition()
	}
	roots, err := s.Roots()
	if root := roots[owner.Kind+" "+owner.Name]; err == nil && root != nil {
		return root.Metadata.Partition()
	}
	return "" // CheckGraph and the finalization of the Stack say what is wrong with it
}
