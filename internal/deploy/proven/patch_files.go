package proven

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A patch is a hotfix or a setting; see patch.go. This file chooses the commit of a Unit's files in a patch. Throughout, has is the
// commit of the files that the Unit has in the target, and given is the commit from which the request takes them. Shared files are those
// that the Unit's counterpart in the source environment uses too. The Unit's other input files are its own.

// chooseHotfixFiles chooses the files of a Unit in a hotfix. It skips nothing, and marks the Unit as unproven instead.
func (c *chooser) chooseHotfixFiles(ctx context.Context, u *unit, pending string) error {
	if u.Unit.Source() != nil {
		if err := c.takeFixedFiles(ctx, u); err != nil {
			return err
		}
	}
	if d := c.decisions[u.Name()]; d == nil || d.edited || u.newFiles {
		u.choice.Unproven = cmp.Or(u.choice.Unproven, pending)
	}
	return nil
}

// takeFixedFiles chooses the files of a hotfix if it has changed them, and otherwise those that the Unit has. It refuses a change that
// did not start from the files that the Unit has.
func (c *chooser) takeFixedFiles(ctx context.Context, u *unit) error {
	given := c.requestedRevision(u)
	has := c.filesRevision(ctx, u)
	if u.FixedSource {
		return c.takeGivenFiles(ctx, u, given)
	}
	// A template that comes from a promotion pins its Units to the commit that the source runs. If the files of the hotfix differ from
	// those, the hotfix counts.
	if !c.files.Same(ctx, c.inputsOf(u), given, c.documents.Revision) {
		given = c.documents.Revision
	}
	if has == "" || c.fork == "" {
		return c.takeGivenFiles(ctx, u, given)
	}
	differing, err := c.files.Changed(ctx, c.inputsOf(u), has, given)
	if err != nil {
		return err
	}
	fixed, err := c.files.Changed(ctx, c.inputsOf(u), c.fork, given)
	if err != nil {
		return err
	}
	nothingNew := len(fixed) == 0 || len(differing) == 0
	if nothingNew && c.canKeep(ctx, u, has) {
		c.keepFiles(u, has)
		c.release.Keeps = c.release.Keeps || len(differing) > 0
		return c.checkMoved(ctx, u, has)
	}
	known, err := c.startedFrom(ctx, has, differing, func(at *gitstate.Snapshot) (bool, error) {
		changed, err := c.files.Changed(ctx, c.inputsOf(u), has, at.Revision())
		return len(changed) == 0, err
	})
	if err != nil {
		return err
	}
	if !known {
		return c.mergeError("files", has)
	}
	return c.takeGivenFiles(ctx, u, given)
}

// checkMoved refuses a hotfix that changes a Unit's files in a directory which the Unit no longer uses. The fix would be lost.
func (c *chooser) checkMoved(ctx context.Context, u *unit, has string) error {
	then, found := c.requestedInputs(u)
	if !found || keyOf(then.Kind, then.Source) == declaredKey(u.Declaration) {
		return nil
	}
	fixed, err := c.files.Changed(ctx, then, c.fork, c.documents.Revision)
	if err != nil || len(fixed) == 0 {
		return err
	}
	return c.mergeError("files", has)
}

// requestedInputs returns the inputs of a Unit as the documents of the request define them, under its present or its former name.
func (c *chooser) requestedInputs(u *unit) (_ inputs.Unit, found bool) {
	r := rootOf(u.Name())
	if r.settings(c.requested) == nil {
		r = r.former(c.adopted[r])
	}
	if d := c.requested.Unit(r.name); !r.stack && d != nil {
		return inputs.OfAuthored(c.Target.Environment, d.Unit), d.Unit.Source() != nil
	}
	s := c.requested.Stack(r.name)
	if !r.stack || s == nil {
		return inputs.Unit{}, false
	}
	t := c.requested.Template(s.Spec.Get("template").Str())
	if t == nil {
		return inputs.Unit{}, false
	}
	units, _ := expand(*t, c.requested.Environment, s.File, s.Name, s.Spec) // an external template has no text here
	for _, declared := range units {
		if declared.Name == u.LocalName() {
			then := inputs.OfSpec(c.Target.Environment, declared.Kind, declared.Spec)
			return then, then.Source != nil
		}
	}
	return inputs.Unit{}, false
}

// chooseSettingFiles chooses the files of a Unit in a setting. A Unit that the target does not have yet is promoted as usual if the
// user has named it, or if only the target has its document. Otherwise a new service is left out.
func (c *chooser) chooseSettingFiles(ctx context.Context, u *unit, pending string) error {
	exists := u.current != nil || c.Target.State.Blocks[u.Name()] != ""
	has := c.filesRevision(ctx, u)
	newService := !exists && u.counterpart != nil && !c.inTarget(rootOf(u.Name()))
	switch {
	case newService && !c.Selection.Limited():
		u.omitted = true
		return nil
	case exists && u.Unit.Source() == nil:
		u.choice.Unproven = c.origin(u.formerName()).Unproven
		return nil
	case has == "" && c.origin(u.formerName()).Unproven != "":
		return fmt.Errorf("commit %s, which has its hotfix, is lost; push it to a branch again, or release the Unit from %s",
			report.Abbreviate(c.origin(u.formerName()).Files), c.From.Environment)
	}
	needsSourceFiles := has == "" || u.FixedSource
	if needsSourceFiles || (pending != "" && c.moves(u)) {
		return c.chooseProvenFiles(ctx, u, pending)
	}
	c.keepFiles(u, has)
	if err := c.takeOwnFiles(ctx, u, has, pending != ""); err != nil {
		return err
	}
	if !u.newFiles && !c.canKeep(ctx, u, has) {
		u.skipped = fmt.Sprintf("its document names shared files that it does not run; release them from %s", c.From.Environment)
	}
	return nil
}

// takeOwnFiles applies a setting to the files that only the target uses. For example, a setting brings a change of values-prod.yaml, but
// not a change of the chart that staging uses too.
//
// All files of a Unit come from one commit. So takeOwnFiles searches the history of the request for a commit that has the request's
// version of the Unit's own files, and the same shared files as has. It does nothing while the counterpart is pending and unknown,
// because every file may then be shared.
func (c *chooser) takeOwnFiles(ctx context.Context, u *unit, has string, pending bool) error {
	given := c.requestedRevision(u)
	differing, err := c.files.Changed(ctx, c.inputsOf(u), has, given)
	if err != nil || len(differing) == 0 {
		return err
	}
	if pending && u.counterpart == nil {
		return nil
	}
	shared, err := c.sharedChanges(ctx, u, has, given)
	if err != nil {
		return err
	}
	base, err := c.mergeBase(ctx, has)
	if err != nil {
		return err
	}
	own := without(differing, shared)
	edited, err := c.files.Changed(ctx, c.inputsOf(u), cmp.Or(base, has), given)
	if err != nil || len(common(own, edited)) == 0 {
		return err
	}
	if err := c.checkOwnHotfix(ctx, u, own, cmp.Or(base, has), has); err != nil {
		return err
	}
	hasOnlyOwnChanges := func(at *gitstate.Snapshot) (bool, error) {
		changed, err := c.files.Changed(ctx, c.inputsOf(u), has, at.Revision())
		if err != nil || len(without(changed, own)) > 0 {
			return false, err
		}
		missing, err := c.files.Changed(ctx, c.inputsOf(u), at.Revision(), given)
		return len(common(own, missing)) == 0, err
	}
	found, err := c.search(ctx, given, differing, hasOnlyOwnChanges)
	if err != nil {
		return err
	}
	if found == "" {
		return c.noCommitError(common(own, edited), shared, base, has)
	}
	u.choice.Revision = found
	u.newFiles = true
	return nil
}

// checkOwnHotfix refuses a setting that would undo a hotfix of the files that only the target uses.
func (c *chooser) checkOwnHotfix(ctx context.Context, u *unit, own []string, base, has string) error {
	fixed, err := c.files.Changed(ctx, c.inputsOf(u), base, has)
	if fixed = common(own, fixed); err != nil || len(fixed) == 0 {
		return err
	}
	known, err := c.startedFrom(ctx, has, fixed, func(at *gitstate.Snapshot) (bool, error) {
		changed, err := c.files.Changed(ctx, c.inputsOf(u), has, at.Revision())
		return len(common(fixed, changed)) == 0, err
	})
	if err != nil || known {
		return err
	}
	return c.mergeError("files", has)
}

// noCommitError returns the error for a setting for which takeOwnFiles finds no commit.
func (c *chooser) noCommitError(own, shared []string, base, has string) error {
	remedy := fmt.Sprintf("make that change on a branch from commit %s, and promote the branch with --specification-revision", report.Abbreviate(has))
	if base != has {
		remedy = fmt.Sprintf("merge commit %s into the branch of %s, or %s", report.Abbreviate(has), report.Abbreviate(c.documents.Revision), remedy)
	}
	return fmt.Errorf("its files come from one commit, and none has both the new %s and the version of %s that %s runs; %s",
		wording.Some(own, 3), wording.Some(shared, 3), c.Target.Environment, remedy)
}

// filesRevision returns the commit of the files that a Unit has in the target, or for which it waits. It returns "" if there is no such
// commit, or it cannot be read.
func (c *chooser) filesRevision(ctx context.Context, u *unit) string {
	has := c.origin(u.formerName()).Files
	if has == "" || u.Unit.Source() == nil {
		return ""
	}
	if _, err := c.reader.Analyzer.Index(ctx, has); err != nil {
		return ""
	}
	return has
}

// canKeep reports whether a Unit's documents still name the files that it has at a commit.
func (c *chooser) canKeep(ctx context.Context, u *unit, has string) bool {
	return has != "" && !c.moves(u) && c.files.Exist(ctx, u.Unit.Source(), has)
}

// moves reports whether the documents give a Unit another kind or directory. It reports false for a waiting Unit, which may have been
// promoted with that change already.
func (c *chooser) moves(u *unit) bool {
	waits := c.Target.State.Blocks[u.formerName()] != ""
	return !waits && u.current != nil && deployedKey(u.current) != declaredKey(u.Declaration)
}

// keepFiles lets a Unit keep the files of its current commit, and its record of unproven content.
func (c *chooser) keepFiles(u *unit, has string) {
	u.choice.Revision = has
	u.choice.Unproven = c.origin(u.formerName()).Unproven
}

// common returns the files of a that are also in b, which must be sorted.
func common(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(file string) bool { return !contains(b, file) })
}

// without returns the files of a that are not in b, which must be sorted.
func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(file string) bool { return contains(b, file) })
}
