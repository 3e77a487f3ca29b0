package checkout

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkUntracked looks for untracked files that the tool would use, such as the output of an earlier job step.
func (c *Checkout) checkUntracked(w worktree) error {
	reported, err := c.checkExpressions(w)
	if err != nil {
		return err
	}
	candidates := slices.Clone(c.inputs.external)
	for _, dir := range c.inputDirs() {
		candidates = append(candidates, w.entries(dir)...)
	}
	if c.usage.Needs == nil {
		candidates = append(candidates, c.namedBySpec()...)
	}
	var optional []driver.LocalFile
	var required []string
	for _, file := range w.lacking(candidates) {
		switch need := c.needs(file); {
		case need == driver.Required:
			required = append(required, file.Path)
		case need == driver.Optional && !reported.Overlaps(file.Path):
			optional = append(optional, file)
		}
	}
	c.warnUntracked(optional)
	if len(required) == 0 {
		return nil
	}
	return fmt.Errorf("the tool loads untracked files, which the Unit's checkout does not have: %s; %s",
		wording.Some(required, 3), c.remedy("commit them, move their values to the Unit (secrets to spec.secretEnv)", "create them"))
}

// localState matches the names of caches, settings and leftovers that people and tools keep in a working tree.
var localState = regexp.MustCompile(`^(\..*|node_modules|__pycache__|venv|charts|Chart\.lock|` +
	`.*\.(log|pyc|swp|bak|orig|tfstate|backup)|.*~|gha-creds-.*\.json)$`)

// needs returns how much a file matters to the tool. The driver decides if it can. Otherwise any file may matter, except
// untracked caches and local settings.
func (c *Checkout) needs(file driver.LocalFile) driver.Need {
	switch name := path.Base(file.Path); {
	case c.usage.Needs != nil:
		return c.usage.Needs(file)
	case !file.Converted && localState.MatchString(name) && name != ".env":
		return driver.Unneeded
	}
	return driver.Optional
}

func (c *Checkout) warnUntracked(files []driver.LocalFile) {
	var names []string
	for _, file := range files {
		if file.Dir {
			file.Path += "/"
		}
		names = append(names, file.Path)
	}
	fix := "commit them"
	if resource.HasPrepare(c.call.Kind) {
		fix += ", or build them with spec.prepare"
	}
	if len(names) > 0 {
		c.call.Warn(report.Explain("this Unit runs without untracked files of the working tree: %s", report.Names(names)).Advising("if it needs them, %s", fix))
	}
}

// inputDirs returns the Unit's directory, the directories below it that have inputs, and those that are inputs as a whole.
func (c *Checkout) inputDirs() []string {
	within := pathsOf(c.inputs.Sorted(), []string{c.inputs.dir})
	dirs := []string{c.inputs.dir}
	seen := map[string]bool{c.inputs.dir: true}
	for _, name := range c.inputs.Sorted() {
		for file := range c.index.Below(name) {
			for dir := path.Dir(file.Path); !seen[dir] && within.Covers(dir); dir = path.Dir(dir) {
				dirs = append(dirs, dir)
				seen[dir] = true
			}
		}
	}
	return dirs
}

// checkExpressions checks the files that expressions in the source read, such as Terraform's file and fileset. It returns the untracked
// files that it has warned about.
//
// It refuses a Unit that lists a directory which has only untracked files. The tool would find nothing there and destroy the resources
// made from those files. If only some of the files are untracked, it warns: they may be drafts or an editor's leftovers. A single file is
// a warning too: either it is optional, or the tool fails without it.
func (c *Checkout) checkExpressions(w worktree) (reported *source.Paths, _ error) {
	reported = &source.Paths{}
	for _, read := range c.usage.Reads {
		var missing []string
		for _, file := range w.lacking(contentFiles(read, w.root)) {
			missing = append(missing, file.Path)
		}
		if len(missing) == 0 {
			continue
		}
		problem := report.Explain("`%s` reads untracked files, which the Unit's checkout does not have: %s", read.Location, report.Names(missing)).
			Advising("%s", c.remedy("commit them", "build them"))
		if read.Listing && len(contentFiles(read, c.Dir())) == 0 {
			return nil, problem.Err()
		}
		c.call.Warn(problem)
		reported.Add(missing...)
	}
	return reported, nil
}

// remedy lists the remedies for untracked files. It mentions spec.prepare only for kinds that have it.
func (c *Checkout) remedy(first, verb string) string {
	if resource.HasPrepare(c.call.Kind) {
		first += ", " + verb + " with spec.prepare"
	}
	return first + ", or remove them from the working tree"
}

// contentFiles returns the sorted files below dir that a read matches, without the placeholders that keep an empty
// directory in Git.
func contentFiles(read driver.FileRead, dir string) []string {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer func() { _ = root.Close() }()
	return slices.DeleteFunc(read.Matches(root.FS()), func(file string) bool {
		return slices.Contains([]string{".gitkeep", ".gitignore", ".keep"}, path.Base(file))
	})
}
