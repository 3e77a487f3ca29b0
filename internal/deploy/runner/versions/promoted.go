package versions

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// A promotedUnit is the Unit of a run in an environment that another one is promoted to. It finds the versions that the source
// environment has tested.
type promotedUnit struct {
	Chooser
	// last is the Unit's last promotion. Only a proven one has a Revision.
	last promotionrecord.Unit
	// isProven is set if the environment records the promotion of each Unit, and isPatch if that says that it was a hotfix or a setting.
	isProven, isPatch bool
	files             unitinputs.Unit
	comparer          *unitinputs.Comparer
}

// asPromoted returns nil if the environment has had no promotion from a source that it still allows.
func (c Chooser) asPromoted() (*promotedUnit, error) {
	newest, err := c.View.Origins().LastPromotion()
	if newest == nil {
		return nil, err
	}
	record, err := c.View.Origins().ProvenPromotions()
	if err != nil {
		return nil, err
	}
	u := &promotedUnit{Chooser: c, last: record.Unit(c.Unit.Name), files: unitinputs.OfDesired(c.View.Environment, c.Unit.Unit),
		comparer: c.NewComparer()}
	if u.isProven = u.last.Promotion.Environment != ""; u.isProven {
		newestIsPatch := record.Selection.Hotfix || record.Selection.Setting
		u.isPatch = u.last.Unproven != "" || (newestIsPatch && u.last.Promotion == *newest)
	} else {
		u.last.Promotion = *newest
	}
	if !slices.Contains(c.View.Rules.AllowedSources(), u.last.Promotion.Environment) {
		return nil, nil
	}
	return u, nil
}

// A releaseKind says what a run brings to a promoted Unit.
type releaseKind int

const (
	// noRelease brings at most a setting, or the values of producers.
	noRelease releaseKind = iota
	// newCode brings files that are no settings, by a promotion, a hotfix or a converge.
	newCode
	// promotedValues brings the same code with the document of a promotion that is neither a hotfix nor a setting.
	promotedValues
)

// release compares the run with the Unit's last deployment.
func (u *promotedUnit) release(ctx context.Context) (releaseKind, error) {
	if u.Receipt == nil {
		return newCode, nil
	}
	if u.Action == report.Verify || u.Receipt.UnitBlob == u.Unit.Blob {
		return noRelease, nil
	}
	deployed := u.DeployedUnit(ctx)
	if deployed == nil || deployed.Source() == nil {
		return newCode, nil
	}
	if changed, err := u.getsCode(ctx, deployed.SourceRevision()); changed || err != nil {
		return newCode, err
	}
	if u.isPatch || !u.recordsVersions() || u.followsOnlyProducers(deployed) {
		return noRelease, nil
	}
	if repeats, err := u.repeatsSourceState(ctx); repeats || err != nil {
		return noRelease, err
	}
	policy, err := u.View.Rules.Policy()
	if continuesPromotion := policy.ByPromotion() && u.DocumentsRevision == ""; continuesPromotion || err != nil {
		return promotedValues, err
	}
	if promoted, err := u.hasPromotedDocument(ctx); !promoted {
		return noRelease, err
	}
	return promotedValues, nil
}

// followsOnlyProducers reports whether the run's document differs from an earlier one only in what it has read from producers.
func (c Chooser) followsOnlyProducers(earlier *resource.Unit) bool {
	promotedAgain := len(earlier.ResolvedInputs().Promotions().ChangedIn(c.Unit.ResolvedInputs().Promotions())) > 0
	return !promotedAgain && c.View.Origins().Recorded(c.Unit).EqualExcept(earlier.Spec, c.Unit.Spec, (*expression.Reference).ReadsProducer)
}

// getsCode reports whether the Unit's files have changed since a commit. In a directory that the counterpart deploys too, the files that
// it does not read are settings. In any other, so is a hotfix of such files.
func (u *promotedUnit) getsCode(ctx context.Context, since string) (bool, error) {
	if u.comparer.Same(ctx, u.files, since, u.files.Source.Revision) {
		return false, nil
	}
	theirs, err := u.counterpartAt(ctx, u.last.Promotion)
	if theirs == nil {
		return !u.isPatch, gitstate.UnlessLost(ctx, err)
	}
	same, err := u.sharesFilesOf(ctx, theirs, since)
	return !same || (!theirs.sameDir && !u.isPatch), err
}

// repeatsSourceState reports whether the last promotion has read the same state of its source as the one before the Unit's last deployment.
// That is the only trace of a hotfix or a setting in an environment whose promotions are not proven.
func (u *promotedUnit) repeatsSourceState(ctx context.Context) (bool, error) {
	if u.isProven {
		return false, nil
	}
	deployed, err := u.Environments.Store.SourceSnapshot(ctx, u.Receipt.DesiredRevision)
	if err != nil {
		return false, err
	}
	earlier, err := origin.RecordsAt(deployed).Last()
	return earlier != nil && earlier.ObservedRevision == u.last.Promotion.ObservedRevision, err
}

// hasPromotedDocument reports whether the run's document comes from the last promotion. An environment may also deploy the documents of
// other commits between its promotions.
func (u *promotedUnit) hasPromotedDocument(ctx context.Context) (bool, error) {
	history := u.Environments.Store.History
	if u.DocumentsRevision == u.last.Promotion.SpecificationRevision {
		return true, nil
	}
	commit, err := publish.CommitOf(ctx, history, u.View.Desired.Revision(), u.Unit.Path, u.Unit.Blob)
	if commit == nil || len(commit.Parents()) == 0 {
		return commit != nil, err
	}
	parent, err := history.Reader(ctx, u.View.Desired.Revision())(commit.Parents()[0])
	if err != nil {
		return false, err
	}
	return origin.RecordsAt(commit).Promotes(parent, u.Unit.Name), nil
}

// isPromotion reports whether the run's release comes from the last promotion.
func (u *promotedUnit) isPromotion(ctx context.Context, kind releaseKind) (bool, error) {
	revision := u.files.Source.Revision
	if kind == promotedValues || revision == u.last.Revision || revision == u.last.Promotion.SpecificationRevision {
		return true, nil
	}
	return u.hasPromotedDocument(ctx)
}

// testedPins returns the versions of the counterpart's newest run of the Unit's files. A promotion looks first in the state that it has
// read, so that it deploys what its plan has shown.
func (u *promotedUnit) testedPins(ctx context.Context, kind releaseKind) (pinChoice, error) {
	isPromotion, err := u.isPromotion(ctx, kind)
	if err != nil {
		return pinChoice{}, err
	}
	var theirs *counterpart
	var run *recordedRun
	if isPromotion {
		if theirs, err = u.counterpartAt(ctx, u.last.Promotion); theirs != nil {
			run, err = u.runOfFiles(ctx, theirs, false)
		}
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return pinChoice{}, err
		}
	}
	if patches := isPromotion && u.isPatch; run == nil && !patches {
		// The source will first deploy the commit of a pull request, and then take the newest versions.
		checksCommit := u.Action == report.Plan && !u.Asks && !isPromotion
		if theirs, err = u.presentCounterpart(ctx); theirs != nil {
			run, err = u.runOfFiles(ctx, theirs, checksCommit)
		}
	}
	switch {
	case err != nil, theirs == nil, run == nil && !isPromotion:
		return pinChoice{}, err
	case run == nil:
		return u.untestedPins(ctx)
	}
	choice := u.choiceOf(run.versions(theirs.sameDir && run.hasSameCalls(theirs.files.Spec, u.Unit.Spec)))
	if isPromotion {
		if choice.Floor, err = u.neverRunBy(ctx, theirs, *run, choice.Floor); gitstate.UnlessLost(ctx, err) != nil {
			return pinChoice{}, err
		}
	}
	if !u.isPatch {
		choice.retest = &remedy.Remedy{Operation: remedy.Reapply, Environment: u.last.Promotion.Environment, Name: theirs.name}
	}
	return choice, nil
}

// untestedPins returns the versions for a promotion of files that the counterpart has not run. That is a hotfix, which keeps the Unit's
// own, unless the policy lets a promotion take the head of the source branch.
func (u *promotedUnit) untestedPins(ctx context.Context) (pinChoice, error) {
	rules := u.View.Rules
	policy, err := rules.Policy()
	if err != nil || policy.Promote != resource.PromoteHead || rules.MainlineHead() == "" {
		return u.ownPins(), err
	}
	if merged, err := u.Environments.Store.History.IsAncestor(ctx, u.files.Source.Revision, rules.MainlineHead()); merged || err != nil {
		return pinChoice{}, err
	}
	return u.ownPins(), nil
}

// keptPins returns the Unit's own versions for a run that releases nothing. If its record has none, those of its Receipt count, unless a
// rerun or a failed change may have installed others since.
func (u *promotedUnit) keptPins(ctx context.Context) (pinChoice, error) {
	own := u.ownPins()
	if !own.Empty() || u.Receipt.LastSuccess() != u.Receipt.Run() || u.unfinishedChange().UnitBlob != "" {
		return own, nil
	}
	run, deployed := recordedRun{Receipt: u.Receipt.Receipt}, u.DeployedUnit(ctx)
	if deployed == nil || deployed.Source() == nil || !ResolvedIn(run.Receipt).hasDependencies() {
		return own, nil
	}
	sameCode := u.comparer.Same(ctx, u.files, deployed.SourceRevision(), u.files.Source.Revision)
	if !sameCode { // only a setting leaves the calls as they are
		theirs, err := u.counterpartAt(ctx, u.last.Promotion)
		if theirs != nil && theirs.sameDir {
			sameCode, err = u.sharesFilesOf(ctx, theirs, deployed.SourceRevision())
		}
		if err != nil {
			return own, err
		}
	}
	own.Versions = run.versions(sameCode && run.hasSameCalls(deployed.Spec, u.Unit.Spec))
	return own, nil
}

// upstreamPins returns the versions that the counterpart runs now. If it deploys the same directory, a call that it has since changed or
// removed keeps the Unit's own version. Otherwise such a call is the Unit's own choice, and takes the newest.
func (u *promotedUnit) upstreamPins(ctx context.Context, own pinChoice) (pinChoice, error) {
	theirs, err := u.presentCounterpart(ctx)
	if theirs == nil {
		return pinChoice{}, err
	}
	run, err := runAt(theirs.observed, theirs.name)
	if err != nil {
		return pinChoice{}, err
	}
	var choice pinChoice
	if run != nil { // its Receipt would not do, because a reapply of an older release may have kept that
		choice = u.choiceOf(run.Recorded)
	}
	switch {
	case !theirs.sameDir:
	case choice.Empty():
		choice = own
	default:
		choice.Fallback = own.Modules
	}
	return choice, nil
}

// choiceOf returns the choice of versions that the counterpart has run.
func (u *promotedUnit) choiceOf(v records.Versions) pinChoice {
	return pinChoice{Pins: driver.Pins{Versions: v, Floor: u.lastModules()}, origin: report.Textf("`%s`", u.last.Promotion.Environment)}
}
