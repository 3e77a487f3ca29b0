package versions

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A counterpart is the Unit that deploys the same thing as a promotedUnit, in one state of the source environment.
type counterpart struct {
	name  string
	files unitinputs.Unit
	// observed is the state's commit of the observed branch.
	observed *gitstate.Snapshot
	// sameDir is set if both Units apply the same directory.
	sameDir bool
}

// counterpartAt returns the counterpart in the state that a promotion names, or nil.
func (u *promotedUnit) counterpartAt(ctx context.Context, from resource.Promotion) (*counterpart, error) {
	if from.ObservedRevision == "" {
		return nil, nil
	}
	store, ours := u.Environments.Store, u.Unit
	documents, err := store.SourceSnapshot(ctx, from.DesiredRevision)
	if err != nil {
		return nil, err
	}
	receipts, err := store.SourceSnapshot(ctx, from.ObservedRevision)
	if err != nil {
		return nil, err
	}
	state, err := observed.Load(observed.PlaneOf(from.DesiredRef, documents), observed.PlaneOf(from.ObservedRef, receipts), u.View.Cache)
	if err != nil {
		return nil, err
	}
	theirs := u.NewCounterpartFinder(ctx, from.SpecificationRevision).Counterpart(state, ours.CounterpartKey())
	if theirs == nil || theirs.Kind != ours.Kind || theirs.Source() == nil {
		return nil, nil
	}
	return &counterpart{name: theirs.Name, files: unitinputs.OfDesired(from.Environment, theirs.Unit), observed: receipts,
		sameDir: path.Clean(resource.AppliedPath(theirs.Spec)) == path.Clean(resource.AppliedPath(ours.Spec))}, nil
}

// presentCounterpart returns the counterpart at the heads of the source environment's branches, or nil.
func (u *promotedUnit) presentCounterpart(ctx context.Context) (*counterpart, error) {
	now := u.last.Promotion
	heads, err := u.Environments.Heads(ctx, now.DesiredRef, now.ObservedRef)
	if heads[now.DesiredRef] == nil || heads[now.ObservedRef] == nil {
		return nil, err
	}
	now.DesiredRevision, now.ObservedRevision = heads[now.DesiredRef].Revision(), heads[now.ObservedRef].Revision()
	return u.counterpartAt(ctx, now)
}

// sharesFilesOf reports whether the files that both Units read are the same at a commit as in this run. A lost commit has other files.
func (u *promotedUnit) sharesFilesOf(ctx context.Context, theirs *counterpart, revision string) (bool, error) {
	differing, err := u.comparer.NotRun(ctx, u.files, u.files.Source.Revision, theirs.files.At(revision))
	return err == nil && len(differing) == 0, gitstate.UnlessLost(ctx, err)
}

// maxSearchedCommits limits the commits of the source environment that are searched for a run.
const maxSearchedCommits = 5000

// runOfFiles returns the counterpart's newest run of the files that it shares with this run, or nil. With whole, its other files must also
// be those of this run's commit.
func (u *promotedUnit) runOfFiles(ctx context.Context, theirs *counterpart, whole bool) (found *recordedRun, _ error) {
	commits, rejected := 0, ""
	err := u.Environments.Store.History.Walk(ctx, theirs.observed.Revision(), func(at *gitstate.Snapshot) (more bool, _ error) {
		commits++
		receipt := receiptBlobAt(at, theirs.name)
		if receipt != "" && receipt == rejected {
			return commits < maxSearchedCommits, nil
		}
		run, err := runAt(at, theirs.name)
		if run == nil {
			return false, err
		}
		same, err := u.sharesFilesOf(ctx, theirs, run.sourceRevision())
		if same && (!whole || u.comparer.Same(ctx, theirs.files, run.sourceRevision(), u.files.Source.Revision)) {
			found = run
		}
		rejected = receipt
		return found == nil, err
	})
	return found, err
}

// neverRunBy returns those of some modules that the counterpart has had neither in a run nor before it. After an error, it returns those
// that it has not found so far.
func (u *promotedUnit) neverRunBy(ctx context.Context, theirs *counterpart, last recordedRun,
	modules map[string]records.ModuleVersion) (map[string]records.ModuleVersion, error) {
	if len(modules) == 0 {
		return nil, nil
	}
	open, tested := maps.Clone(modules), driver.Pins{Versions: last.versions(true)}
	hasPin := func(path string) bool { // the search for any other module would be in vain
		_, found := tested.Module(path, cmp.Or(open[path].Call, tested.Modules[path].Call))
		return found
	}
	commits, seen := 0, ""
	err := u.Environments.Store.History.Walk(ctx, last.Commit.Revision(), func(at *gitstate.Snapshot) (more bool, _ error) {
		commits++
		if blobs := receiptBlobAt(at, theirs.name) + at.BlobID(records.DeploymentPath(theirs.name)); blobs != seen {
			run, err := runAt(at, theirs.name)
			if run == nil {
				return false, err
			}
			maps.DeleteFunc(open, run.hadModule)
			seen = blobs
		}
		return slices.ContainsFunc(slices.Collect(maps.Keys(open)), hasPin) && commits < maxSearchedCommits, nil
	})
	return open, err
}

// receiptBlobAt identifies a Unit's Receipt at an observed commit. It returns "" if there is none.
func receiptBlobAt(commit *gitstate.Snapshot, name string) (blobs string) {
	for _, file := range resource.Representations(resource.UnitsPath + "/" + name) {
		blobs += commit.BlobID(file)
	}
	return blobs
}
