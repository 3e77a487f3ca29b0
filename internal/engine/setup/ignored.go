package setup

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// ignoredNotes names the new files that Git ignores, such as all Environments under the rule env*. They would be neither validated nor
// committed.
func (op *Operation) ignoredNotes(ctx context.Context, files ...WrittenFile) (notes scaffold.Notes) {
	var paths []string
	for _, f := range files {
		if !f.Kept {
			paths = append(paths, f.Path)
		}
	}
	ignored, _ := op.Store.Clone.Ignored(ctx, paths) // Git refuses a path behind a symbolic link, which is no reason not to write it
	for _, file := range ignored {
		rule := "a rule in .gitignore"
		if file.Rule != "" {
			rule = `the rule "` + file.Rule + `"`
		}
		notes.Add("is ignored by Git because of "+rule+", so it is neither committed nor deployed. Narrow or remove that rule", file.Path)
	}
	return notes
}
