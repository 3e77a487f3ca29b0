package checkout

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// filters finds the Git filters that change the files of a tree in the user's clone.
type filters struct {
	attributes *source.Attributes
	store      *gitstate.Store
	// smudges caches, by filter, whether the clone runs it when it checks files out.
	smudges map[string]bool
}

// of returns the filter that the clone runs on a file, or "".
func (f filters) of(file string) string {
	filter := f.attributes.Of(file).Filter
	if _, asked := f.smudges[filter]; !asked && filter != "" {
		f.smudges[filter] = f.store.Clone.Smudges(filter)
	}
	if !f.smudges[filter] {
		return ""
	}
	return filter
}

// describe names a converted file with its filter, or else with the attribute that converts it.
func (f filters) describe(file string) string {
	if filter := f.of(file); filter != "" {
		return fmt.Sprintf("%s (filter=%s)", file, filter)
	}
	return fmt.Sprintf("%s (%s)", file, f.attributes.Of(file).Builtin)
}
