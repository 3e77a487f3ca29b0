package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	unitinputs "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// resolvedField is the field of a Receipt's status.controller that holds a driver.Resolved.
const resolvedField = "resolved"

// resolvedIn returns the versions that a Receipt records.
func resolvedIn(r *resource.Receipt) driver.Resolved {
	return document.As[driver.Resolved](r.Controller.Get(resolvedField))
}

// An earlierRun is the deployment that a rollback or a promotion is meant to repeat. The zero value has no versions to compare.
type earlierRun struct {
	// name is the subject of "ran" in a warning.
	name     report.Text
	resolved driver.Resolved
	// accepted are versions that may differ from resolved without a warning.
	accepted driver.Resolved
	// binding is set if the task deploys a promotion of the same files, so that it must get the same modules.
	binding bool
}

// checkingVersions returns the driver.Unit.OnResolved of a task. It stores the versions in accepted, unless it refuses them because a
// promotion would deploy a module that its source environment has not run.
func (w *Session) checkingVersions(ctx context.Context, t Task, accepted *driver.Resolved) func(driver.Resolved) error {
	return func(now driver.Resolved) error {
		if err := w.checkModules(ctx, t, now); err != nil {
			return err
		}
		*accepted = now
		return nil
	}
}

func (w *Session) checkModules(ctx context.Context, t Task, now driver.Resolved) error {
	if len(now.Modules) == 0 || now.ComputedSources {
		return nil
	}
	earlier, _ := w.earlierRun(ctx, t) // like a Receipt without the record, a lost commit leaves nothing to compare
	modules := otherVersions("module", now.Modules, earlier.resolved.Modules, nil)
	if !earlier.binding || len(modules) == 0 {
		return nil
	}
	refusal := report.Explain("this Unit would get other versions than %s ran", earlier.name).Quoting(modules...)
	for _, name := range slices.Sorted(maps.Keys(now.Modules)) {
		if was, known := earlier.resolved.Modules[name]; known && was != now.Modules[name] {
			refusal = refusal.Advising("pin `%s` with `%s`", name, pinOf(earlier.resolved, name))
		}
	}
	return refusal.Advising("deploy that pin or a newer one to %s, and then promote again; any other edit of the root lets it test the new version", earlier.name).Err()
}

// pinOf returns the setting with which a module keeps its recorded version.
func pinOf(r driver.Resolved, module string) string {
	if version := r.Modules[module]; !strings.HasPrefix(version, digestPrefix) {
		return fmt.Sprintf("version = %q", version)
	}
	return "ref=" + cmp.Or(r.Commits[module], "COMMIT")
}

// warnOfOtherVersions adds a warning to result if a rollback or a promotion has resolved other versions than its release ran.
func (w *Session) warnOfOtherVersions(ctx context.Context, t Task, now driver.Resolved, result *report.UnitResult) {
	if !now.HasDependencies() {
		return
	}
	earlier, err := w.earlierRun(ctx, t)
	if err != nil {
		return // like a Receipt without the record, a lost commit leaves nothing to compare
	}
	modules := otherVersions("module", now.Modules, earlier.resolved.Modules, earlier.accepted.Modules)
	providers := otherVersions("provider", now.Providers, earlier.resolved.Providers, earlier.accepted.Providers)
	if len(modules)+len(providers) == 0 {
		return
	}
	warning := report.Explain("this Unit gets other versions than %s ran", earlier.name).Quoting(slices.Concat(modules, providers)...)
	if len(modules) > 0 {
		warning = warning.Advising("pin each module to the intended `version`, or to a commit with `ref`")
	}
	if len(providers) > 0 {
		warning = warning.Advising("pin each provider to the intended version in a committed `.terraform.lock.hcl`")
	}
	result.AddWarning(warning)
}

// otherVersions describes each dependency that two runs have in different versions, unless its new version is accepted.
func otherVersions(noun string, now, earlier, accepted map[string]string) (differences []string) {
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if was, known := earlier[name]; known && now[name] != was && now[name] != accepted[name] {
			differences = append(differences, fmt.Sprintf("%s %s is %s instead of %s", noun, name, shortVersion(now[name]), shortVersion(was)))
		}
	}
	return differences
}

// digestPrefix begins the version of a module that is not from a registry.
const digestPrefix = "sha256:"

// shortVersion abbreviates a digest, and leaves a version number as it is.
func shortVersion(version string) string {
	if hex, isDigest := strings.CutPrefix(version, digestPrefix); isDigest {
		return digestPrefix + report.Abbreviate(hex)
	}
	return version
}

// earlierRun returns the run that the task repeats, if any.
func (w *Session) earlierRun(ctx context.Context, t Task) (earlierRun, error) {
	target, err := w.rollbackTarget(ctx, t)
	if err != nil {
		return earlierRun{}, err
	}
	if target != "" {
		return w.restoredRun(ctx, t, target)
	}
	return w.promotedRun(ctx, t)
}

// restoredRun returns the last run of the document that the Unit had at a rollback's target.
func (w *Session) restoredRun(ctx context.Context, t Task, target string) (earlierRun, error) {
	store := w.executor.store
	commit, err := store.SourceSnapshot(ctx, target)
	if err != nil {
		return earlierRun{}, err
	}
	name, u := t.unitIn(commit)
	if u == nil {
		return earlierRun{}, nil
	}
	documents := observed.Plane{Ref: w.scope.Refs.Desired, Revision: target, Tree: commit}
	proof, err := history.New(store, t.view.State, t.view.Cache).Prove(ctx, documents, []string{name}, history.Receipts)
	if err != nil || proof.Commit == nil {
		return earlierRun{}, err
	}
	receipt, err := environment.ReceiptIn(proof.Commit, name)
	if receipt == nil {
		return earlierRun{}, err
	}
	return earlierRun{name: report.Textf("the restored release"), resolved: resolvedIn(receipt)}, nil
}

// promotedRun returns the run of the Unit's counterpart in the state that its promotion has read.
func (w *Session) promotedRun(ctx context.Context, t Task) (earlierRun, error) {
	from, err := w.deployedPromotion(ctx, t)
	if err != nil || from.ObservedRevision == "" {
		return earlierRun{}, err
	}
	source, err := w.promotedState(ctx, from, t.view.Cache)
	if err != nil {
		return earlierRun{}, err
	}
	theirs := w.executor.NewCounterpartFinder(ctx, from.SpecificationRevision).Counterpart(source, t.Unit.CounterpartKey())
	if theirs == nil {
		return earlierRun{}, nil
	}
	receipt, err := source.Receipt(theirs.Name)
	if receipt == nil {
		return earlierRun{}, err
	}
	run := earlierRun{name: report.Textf("`%s`", from.Environment), resolved: resolvedIn(receipt.Receipt)}
	// A Unit with a directory of its own may pin other versions than its counterpart. Keeping one of those is no news.
	if path.Clean(resource.AppliedPath(theirs.Spec)) != path.Clean(resource.AppliedPath(t.Unit.Spec)) {
		if t.receipt != nil {
			run.accepted = resolvedIn(t.receipt.Receipt)
		}
		return run, nil
	}
	files := unitinputs.OfDesired(from.Environment, theirs.Unit)
	if !w.executor.NewComparer().Same(ctx, files, theirs.SourceRevision(), t.Unit.SourceRevision()) {
		return earlierRun{}, nil // other files, as in a hotfix, may pin other versions
	}
	// Terragrunt may take the source of the root module from a variable.
	mayPinByVariable := run.resolved.Modules[driver.RootModule] != "" && !document.Equal(theirs.Spec.Get("env"), t.Unit.Spec.Get("env"))
	isNew := t.receipt == nil || t.receipt.UnitBlob != t.Unit.Blob
	run.binding = isNew && !mayPinByVariable
	return run, nil
}

// deployedPromotion returns the promotion that the task's document comes from, or the zero value. Unproven content has none, and so have
// the documents that another commit has written, which an environment may deploy between its promotions.
func (w *Session) deployedPromotion(ctx context.Context, t Task) (resource.Promotion, error) {
	proven, err := t.view.Origins().ProvenPromotion(t.Unit.Name)
	if err != nil || proven.Unproven != "" {
		return resource.Promotion{}, err
	}
	if proven.Promotion.Environment != "" {
		return proven.Promotion, nil
	}
	last, err := t.view.Origins().LastPromotion()
	if last == nil {
		return resource.Promotion{}, err
	}
	if t.DocumentsRevision == "" || t.DocumentsRevision == last.SpecificationRevision {
		return *last, nil
	}
	messages, err := publish.MessagesOf(ctx, w.executor.store.History, t.revision(), t.Unit.Path, t.Unit.Blob)
	if len(messages) == 0 || t.view.Gated() { // behind a gate, no commit records its source
		return resource.Promotion{}, err
	}
	if applied := publish.Parse(messages[0]).Source; applied != "" && applied != last.SpecificationRevision { // a promotion records none
		return resource.Promotion{}, nil
	}
	return *last, nil
}

// promotedState returns the state of the source environment that a promotion has recorded.
func (w *Session) promotedState(ctx context.Context, p resource.Promotion, cache *observed.Cache) (*observed.State, error) {
	documents, err := w.executor.store.SourceSnapshot(ctx, p.DesiredRevision)
	if err != nil {
		return nil, err
	}
	receipts, err := w.executor.store.SourceSnapshot(ctx, p.ObservedRevision)
	if err != nil {
		return nil, err
	}
	return observed.Load(observed.Plane{Ref: p.DesiredRef, Revision: p.DesiredRevision, Tree: documents},
		observed.Plane{Ref: p.ObservedRef, Revision: p.ObservedRevision, Tree: receipts}, cache)
}
