package checkout

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkConverted looks for files that Git converted in the user's working tree, for example by decrypting them with git-crypt. The
// checkout has them as they were committed, so the tool would get other content than the user sees.
//
// A file that a filter converted is an error if the tool is known to need it, and a warning if it may. A conversion that is built into
// Git, such as that of line endings, is a warning, and only for a file that the tool is known to read.
func (c *Checkout) checkConverted(w worktree) error {
	attributes := c.index.Attributes()
	certain := c.certainReads()
	smudges := map[string]bool{} // by filter: whether the user's clone runs it when it checks files out
	var optional, required []string
	for _, name := range pathsOf(c.inputs.Sorted(), certain.Sorted()).Sorted() {
		for committed := range c.index.Below(name) {
			conversion := attributes.Of(committed.Path)
			if _, asked := smudges[conversion.Filter]; !asked && conversion.Filter != "" {
				smudges[conversion.Filter] = c.sources.Store.Clone.Smudges(conversion.Filter)
			}
			filtered := smudges[conversion.Filter]
			read := certain.Covers(committed.Path)
			builtinMatters := read && conversion.Builtin != ""
			if !filtered && !builtinMatters {
				continue
			}
			file, differs := w.converted(committed)
			switch {
			case !differs:
			case !filtered:
				optional = append(optional, fmt.Sprintf("%s (%s)", file.Path, conversion.Builtin))
			case read || c.needs(file) == driver.Required:
				required = append(required, fmt.Sprintf("%s (filter=%s)", file.Path, conversion.Filter))
			case c.needs(file) == driver.Optional:
				optional = append(optional, fmt.Sprintf("%s (filter=%s)", file.Path, conversion.Filter))
			}
		}
	}
	fix := "commit them without the conversion"
	if resource.HasPrepare(c.call.Kind) {
		fix = "convert them with spec.prepare, or " + fix
	}
	if len(optional) > 0 {
		c.call.Warn(report.Explain("Git converts %s in the working tree, but this Unit gets the committed content", report.Names(optional)).
			Advising("if that matters, %s", fix))
	}
	if len(required) > 0 {
		return fmt.Errorf("the tool reads files that Git converts in the working tree, but the Unit's checkout has them as they were committed: %s; %s",
			wording.Some(required, 3), fix)
	}
	return nil
}

// certainReads returns the committed files that static analysis shows the tool to read.
func (c *Checkout) certainReads() *source.Paths {
	names := slices.Clone(c.inputs.external)
	for _, read := range c.usage.Reads {
		names = append(names, read.Matches(c.index.FileSystem())...)
	}
	if c.usage.Needs == nil {
		names = append(names, c.namedBySpec()...)
	}
	if c.analysis.Loads != nil {
		entries, _ := c.index.FileSystem().ReadDir(c.inputs.dir) // the driver reports a source that is not a directory
		for _, entry := range entries {
			if c.analysis.Loads(entry.Name()) {
				names = append(names, path.Join(c.inputs.dir, entry.Name()))
			}
		}
	}
	certain := &source.Paths{}
	for _, name := range names {
		if real, exists := c.index.Real(name); exists {
			if file, _ := c.index.Entry(real); file.Mode != source.ModeDir {
				certain.Add(real)
			}
		}
	}
	return certain
}

// converted returns the working tree's version of a committed file. differs reports that its content matches neither HEAD nor the Unit's
// pinned commit. differs is false if that cannot be determined, or if spec.prepare has replaced the file in the checkout.
func (w worktree) converted(committed source.File) (file driver.LocalFile, differs bool) {
	file, exists := w.file(committed.Path)
	if !exists || file.Dir || committed.Symlink() {
		return file, false
	}
	if w.head() == nil || !w.checkout.files.Unchanged(file.Path) {
		return file, false
	}
	file.Converted = true
	local, err := file.Read()
	if err != nil {
		return file, false // an unreadable file cannot be compared
	}
	for _, index := range []*source.Index{w.head(), w.checkout.index} {
		stored, err := index.FileSystem().ReadFile(file.Path)
		if err != nil || bytes.Equal(local, stored) {
			return file, false
		}
	}
	return file, true
}
