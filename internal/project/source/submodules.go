package source

import (
	"os"
	"path"
	"path/filepath"
	"slices"
)

// Submodules returns the sorted paths of the tree's submodules. The caller must not change the result.
func (x *Index) Submodules() []string { return x.submodules }

// SubmoduleOf returns the submodule that is at a path or contains it.
func (x *Index) SubmoduleOf(name string) (submodule string, found bool) {
	for ; name != path.Dir(name); name = path.Dir(name) {
		if real, exists := x.Real(name); exists {
			if !slices.Contains(x.submodules, real) {
				break
			}
			return real, true
		}
	}
	return "", false
}

// Fetched returns the submodules whose directories a tool has filled.
func (c *Checkout) Fetched() (submodules []string) {
	for _, name := range c.index.submodules {
		entries, _ := os.ReadDir(filepath.Join(c.dir, name)) // the checkout may omit it
		if len(entries) > 0 {
			submodules = append(submodules, name)
		}
	}
	return submodules
}
