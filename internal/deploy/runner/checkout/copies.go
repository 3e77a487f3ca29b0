package checkout

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// withoutIdleCopies removes from missed the files that a tool read only to copy them. read are all files that the tool read, and missed
// are those among them that are not inputs of the Unit.
//
// Terragrunt, for example, copies a whole directory of modules to run one of them, and so reads them all. The other modules should not be
// reported as missing inputs. Copies are recognized by their paths among the files that the call has left. A file stays in missed if it
// has no copy, or if one of its copies was read after it was written.
func (c *Checkout) withoutIdleCopies(missed, read []string) []string {
	if len(missed) == 0 {
		return nil
	}
	byName := map[string][]string{}
	for _, file := range missed {
		byName[path.Base(file)] = append(byName[path.Base(file)], file)
	}
	surrounds := map[treeCopy]bool{} // caches surroundsInput
	copied := map[string]bool{}
	used := map[string]bool{}
	c.eachNewFile(func(name string, entry fs.DirEntry) {
		for _, original := range byName[entry.Name()] {
			tree := copyOf(original, name)
			if _, known := surrounds[tree]; !known {
				surrounds[tree] = c.surroundsInput(tree, read)
			}
			if !surrounds[tree] {
				continue
			}
			if info, err := entry.Info(); err == nil {
				copied[original] = true
				used[original] = used[original] || platform.AccessTime(info).After(platform.ChangeTime(info))
			}
		}
	})
	return slices.DeleteFunc(missed, func(file string) bool { return copied[file] && !used[file] })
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

// surroundsInput reports whether tree really is a copy of a directory that contains an input of the Unit. It is if the whole directory
// was read, and the input exists in the copy.
func (c *Checkout) surroundsInput(tree treeCopy, read []string) bool {
	return c.index.AllRead(tree.from, read) && slices.ContainsFunc(read, func(file string) bool {
		below, err := filepath.Rel(tree.from, file)
		if err != nil || !filepath.IsLocal(below) || !c.inputs.Covers(file) {
			return false
		}
		_, err = os.Lstat(filepath.Join(tree.to, below))
		return err == nil
	})
}
