package inputs

import (
	"context"
	"slices"
)

// An image with COPY . . has every file of its context as input, so any commit gives it a new version. After a rollback, such a commit
// must not count as the fix.

// A Withdrawal is the change that a rollback has made to the files of a Unit, from one commit to another.
type Withdrawal struct {
	Unit                Unit
	Withdrawn, Restored string
}

// OnlyIncidental reports whether the inputs of a rolled-back Unit differ between two commits, but in no file that can be its fix. A file
// that the build copies without naming it can be the fix only if the rollback took it back, and no input of another kind. The result is
// false if a commit cannot be read.
func (c *Comparer) OnlyIncidental(ctx context.Context, w Withdrawal, from, to string) bool {
	changed, err := c.Changed(ctx, w.Unit, from, to)
	if err != nil || len(changed) == 0 || !c.areCopied(ctx, w.Unit, changed, from, to) {
		return false
	}
	takenBack, err := c.Changed(ctx, w.Unit, w.Withdrawn, w.Restored)
	if err != nil {
		return false
	}
	editsTakenBack := slices.ContainsFunc(changed, func(file string) bool { return slices.Contains(takenBack, file) })
	return !editsTakenBack || !c.areCopied(ctx, w.Unit, takenBack, w.Withdrawn, w.Restored)
}

// areCopied reports whether each of some files is among the driver.Analysis.CopiedFiles of a Unit at one of some commits.
func (c *Comparer) areCopied(ctx context.Context, u Unit, files []string, revisions ...string) bool {
	copied := selection{}
	for _, revision := range revisions {
		tree, err := c.analyzer.Index(ctx, revision)
		if err != nil {
			return false
		}
		analysis := u.analyze(c.drivers, tree.FileSystem())
		if analysis.CopiedFiles == nil {
			return false
		}
		for _, file := range analysis.CopiedFiles() {
			copied[file] = true
		}
	}
	return !slices.ContainsFunc(files, func(file string) bool { return !copied[file] })
}
