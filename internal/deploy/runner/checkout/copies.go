package checkout

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// A fileCopy is a copy of a committed file that is not an input.
//
// Terragrunt, for example, copies a whole directory of modules to run one of them, and so reads them all. The other modules are no
// inputs of the Unit. A file of such a tree counts only if its copy is read, or if it is read itself in another period.
type fileCopy struct {
	original string
	// written is the change time of the copy.
	written time.Time
	// counted is set once a period has the read of the copy.
	counted bool
}

// wasRead reports whether the copy at a path has been read since it was written. One that is gone may have been.
func (f fileCopy) wasRead(name string) bool {
	info, err := os.Lstat(name)
	return err != nil || platform.AccessTime(info).After(f.written)
}

// findCopies returns the copies that the current period has made, by their absolute paths, and the directories that it has copied. read
// has the files that it has opened. Copies are recognized by their paths among the files that the call has left.
func (c *Checkout) findCopies(read map[string]bool) (made map[string]fileCopy, trees *source.Paths) {
	made, trees = map[string]fileCopy{}, &source.Paths{}
	copiable := c.copiableDirectories(read)
	if len(copiable) == 0 {
		return made, trees
	}
	var inputs []string
	byName := map[string][]string{}
	for file := range read {
		if c.inputs.Covers(file) {
			inputs = append(inputs, file)
		} else {
			byName[path.Base(file)] = append(byName[path.Base(file)], file)
		}
	}
	isCopy := map[treeCopy]bool{} // caches hasAny
	c.eachNewFile(func(name string, entry fs.DirEntry) {
		for _, original := range byName[entry.Name()] {
			tree := copyOf(original, name)
			if !copiable[tree.from] {
				continue
			}
			if _, known := isCopy[tree]; !known {
				isCopy[tree] = tree.hasAny(inputs)
			}
			if !isCopy[tree] {
				continue
			}
			if info, err := entry.Info(); err == nil && !platform.ChangeTime(info).Equal(c.copies[name].written) {
				made[name] = fileCopy{original: original, written: platform.ChangeTime(info)}
				trees.Add(tree.from)
			}
		}
	})
	return made, trees
}

// copiableDirectories returns the directories that were read in full, and that have both inputs and other files.
func (c *Checkout) copiableDirectories(read map[string]bool) map[string]bool {
	copiable, tried := map[string]bool{}, map[string]bool{}
	for file := range read {
		if c.inputs.Covers(file) {
			continue
		}
		for dir := path.Dir(file); !tried[dir]; dir = path.Dir(dir) {
			tried[dir] = true
			if c.inputs.Overlaps(dir) && c.allRead(dir, read) {
				copiable[dir] = true
			}
		}
	}
	return copiable
}

// eachNewFile visits the regular files that the call has left in its directories.
func (c *Checkout) eachNewFile(visit func(name string, entry fs.DirEntry)) {
	for _, root := range []string{c.Dir(), c.call.TempDir} {
		// The files of an unreadable directory count as absent.
		_ = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Type().IsRegular() {
				if _, committed := c.index.Entry(name); !committed || root != c.Dir() {
					visit(path.Join(filepath.ToSlash(root), name), entry)
				}
			}
			return nil
		})
	}
}

// A treeCopy pairs a directory of the repository with the absolute path of its supposed copy.
type treeCopy struct{ from, to string }

// copyOf returns the largest directory that could have been copied to turn original into duplicate. It removes the path elements that
// both end with: modules/db/main.tf and /cache/x/db/main.tf give the directory modules and its copy /cache/x.
func copyOf(original, duplicate string) treeCopy {
	for original != "." && path.Base(original) == path.Base(duplicate) {
		original, duplicate = path.Dir(original), path.Dir(duplicate)
	}
	return treeCopy{original, duplicate}
}

// hasAny reports whether the supposed copy has one of some files of the repository.
func (t treeCopy) hasAny(files []string) bool {
	return slices.ContainsFunc(files, func(file string) bool {
		below, err := filepath.Rel(t.from, file)
		if err != nil || !filepath.IsLocal(below) {
			return false
		}
		_, err = os.Lstat(filepath.Join(t.to, below))
		return err == nil
	})
}
