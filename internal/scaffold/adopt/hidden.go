package adopt

import (
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// This file finds the roots in hidden directories. Those stay out of the index unless --environments names them, so that their files
// do not affect other roots.

// isRequested reports whether the ROOT of an --environments answer covers a directory, or lies below it.
func (f *rootFinder) isRequested(dir string) bool {
	return slices.ContainsFunc(f.assignments, func(an answer) bool {
		return an.Root != "" && (an.CoversDir(dir) || below(path.Clean(an.Root), dir))
	})
}

// hiddenRoots returns the directories that look like roots, in or below the hidden ones that the index has left out.
func (f *rootFinder) hiddenRoots() (dirs []string) {
	for _, top := range f.hiddenDirs {
		// As in index, the wrapper keeps the walk from following symbolic links. The function returns no error.
		_ = fs.WalkDir(struct{ fs.FS }{f.tree}, top, func(file string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				f.notes.Add(askUnreadable, file)
			case entry.IsDir() && (!scaffold.IsSearched(entry.Name()) || f.isLink(file)):
				return fs.SkipDir
			case !entry.IsDir() && f.suggestsRoot(file):
				dirs = lists.AppendNew(dirs, path.Dir(file))
			}
			return nil
		})
	}
	return dirs
}

// suggestsRoot reports whether a file configures Terragrunt, or belongs to a module with a backend or a provider.
func (f *rootFinder) suggestsRoot(file string) bool {
	if name := path.Base(file); tgconfig.IsConfigFile(name) || name == tgconfig.StackFile {
		return true
	}
	if !config.IsModuleFile(file) {
		return false
	}
	module := f.reader.Module(f.tree, path.Dir(file), extensionOf(file) == ".tofu")
	return module.Backend != nil || module.Providers
}

// reportHiddenRoots notes the hidden roots that are not excluded and have no Unit.
func (a *adoption) reportHiddenRoots() {
	for _, dir := range filter(a.hiddenRoots(), a.included) {
		if !slices.ContainsFunc(a.Existing, func(u ExistingUnit) bool { return path.Clean(u.SourcePath) == dir }) {
			a.notes.Add(askHidden, dir)
		}
	}
}
