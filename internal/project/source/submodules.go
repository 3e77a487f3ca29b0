package source

import (
	"os"
	"path/filepath"
)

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
