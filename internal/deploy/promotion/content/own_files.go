package content

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/picks"
)

// A Unit's own files are the input files that its counterpart does not use. The commit of the proven code may lack their later edits, which
// package picks then adds. This file does so for a release, and setting_files.go for a setting.

// keepOwnFiles adds picks to the commit that was chosen for a Unit's code. They have the edits that the Unit runs already, and the files that
// it needs. Other edits may be meant for newer code, so they wait for a setting or a later release.
func (d *draft) keepOwnFiles(ctx context.Context, u *unit) error {
	base, has := u.choice.Revision, d.filesRevision(ctx, u)
	own, shared, err := d.changesBetween(ctx, u, base, d.requestedRevision(u))
	if err != nil {
		return err
	}
	deployed, err := d.readDeployed(ctx, u, base, has)
	if err != nil {
		return err
	}
	needed, err := d.withoutNewShared(ctx, u, base, without(d.neededFiles(ctx, u, base, own), deployed.files))
	if err != nil {
		return err
	}
	if len(needed)+len(deployed.files) == 0 {
		return nil
	}
	branch, err := d.branchFrom(ctx, u, base, shared)
	if err != nil {
		return err
	}
	edits, err := branch.Edits(ctx, lists.Union(needed, deployed.files))
	if err != nil {
		return err
	}
	picked, err := branch.Release(ctx, edits, deployed.Deployed, needed)
	if err != nil {
		return err
	}
	d.takePicks(u, picked)
	if lost := lists.Find(picked.Conflicts, func(e picks.Edit) bool { return !contains(needed, e.File) }); lost != nil {
		u.skipped = fmt.Sprintf("it runs the edit of %s in %s, which does not apply to that release; revert the edit, or release newer code",
			lost.File, lost.Commit())
	}
	return nil
}

// takePicks gives a Unit the picks that were made on its chosen commit.
func (d *draft) takePicks(u *unit, picked picks.Result) {
	if picked.Commit != u.choice.Revision {
		d.result.PickedOnto[u.Name()], u.choice.Revision = u.choice.Revision, picked.Commit
	}
}

// deployedEdits describes the own files of a Unit that a release could take back.
type deployedEdits struct {
	picks.Deployed
	// files are those that picks or hotfixes have changed, sorted.
	files []string
}

// readDeployed compares has, the commit that a Unit runs or "", with the commit base of a release.
func (d *draft) readDeployed(ctx context.Context, u *unit, base, has string) (found deployedEdits, _ error) {
	if has == "" {
		return found, nil
	}
	own, _, err := d.changesBetween(ctx, u, has, base)
	if err != nil || len(own) == 0 {
		return found, err
	}
	fork, err := d.forkOf(ctx, u, has)
	if err != nil || fork == "" {
		return found, err
	}
	patched, err := d.files.Changed(ctx, d.inputsOf(u), fork, has)
	if err != nil {
		return found, err
	}
	if found.Deployed, err = picks.ReadDeployed(ctx, d.reader.Store, has, fork); err != nil {
		return found, err
	}
	found.files = slices.DeleteFunc(own, func(file string) bool { return !contains(patched, file) && !found.HasPicked(file) })
	return found, nil
}

// neededFiles returns those of some own files that a Unit cannot run without, and that a commit lacks. These are its setting files, and the
// inputs that its source names. The files of a directory count only if the Unit is new, because those of a moved one may need newer code.
func (d *draft) neededFiles(ctx context.Context, u *unit, revision string, own []string) []string {
	commit, stored := d.reader.Store.Stored(revision)
	if len(own) == 0 || !stored { // comparing the files has fetched it
		return nil
	}
	source := u.Unit.Source()
	settings := d.files.OwnSettings(ctx, d.inputsOf(u).At(d.requestedRevision(u)))
	lacksInputs := !d.files.Exist(ctx, source, revision)
	isNew := d.origin(u.formerName()).Files == "" && !d.files.Exist(ctx, &resource.Source{Path: source.Path}, revision)
	return slices.DeleteFunc(slices.Clone(own), func(file string) bool {
		inDirectory := strings.HasPrefix(file, path.Clean(source.Path)+"/")
		isMissingInput := lacksInputs && !inDirectory
		isNeeded := settings[file] || isNew || isMissingInput
		return !isNeeded || commit.BlobID(file) != ""
	})
}

// withoutNewShared returns some own files without those that a commit lacks, and that the counterpart's next document names too. They only
// seem to be the Unit's own because the source has not run them.
func (c *comparer) withoutNewShared(ctx context.Context, u *unit, revision string, own []string) ([]string, error) {
	commit, err := c.reader.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	added := slices.DeleteFunc(slices.Clone(own), func(file string) bool { return commit.BlobID(file) != "" })
	if len(added) == 0 || u.counterpart == nil {
		return own, nil
	}
	next := c.authoredUnits(ctx)[u.counterpart.Name]
	if next == nil || next.Unit.Source() == nil {
		return own, nil
	}
	theirs, err := c.files.Changed(ctx, inputs.OfAuthored(c.From.Environment, next.Unit), revision, c.requestedRevision(u))
	return without(own, common(added, theirs)), err
}

// changesBetween returns the own and the shared files of a Unit that differ between two commits.
func (c *comparer) changesBetween(ctx context.Context, u *unit, from, to string) (own, shared []string, err error) {
	changed, err := c.files.Changed(ctx, c.inputsOf(u), from, to)
	if err != nil || len(changed) == 0 {
		return nil, nil, err
	}
	shared, err = c.sharedChanges(ctx, u, from, to)
	return without(changed, shared), shared, err
}

// branchFrom returns the request's history since the commit of a Unit's code. shared are the shared files that differ between the two.
func (c *comparer) branchFrom(ctx context.Context, u *unit, code string, shared []string) (picks.Branch, error) {
	fork, err := c.forkOf(ctx, u, code)
	return picks.Branch{Store: c.reader.Store, Drivers: c.reader.Drivers, Code: code, Fork: fork, Head: c.requestedRevision(u), Unreleased: shared}, err
}

// forkOf returns the newest commit in the histories of both another commit and the request's files of a Unit, or "".
func (c *comparer) forkOf(ctx context.Context, u *unit, commit string) (string, error) {
	history := c.reader.Store.History
	code, err := history.BeforePicks(ctx, commit) // the search would otherwise read the whole history
	if err != nil {
		return "", err
	}
	return history.MergeBase(ctx, c.requestedRevision(u), code)
}
