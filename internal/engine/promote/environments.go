package promote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// environments are the target and the source of a promotion, both as configured at the specification revision.
type environments struct {
	// revision is the commit of the specification, and tree has its files.
	revision string
	tree     *authored.Tree
	target   *environment.Scope
	source   *environment.Scope
	// rules are those of the target. Their change gate and allowed sources may be newer than the specification.
	rules environment.Rules
	// pinned is the source at the commits that the order's basis has fixed. It is nil if the basis is live.
	pinned *sourceenv.Source
	// previewed is the view of the source that Preview was given, or nil.
	previewed *environment.View
}

// documentsOf returns the files that declare a Unit, sorted: its own or those of its Stack and template, and the Environment's.
func (e environments) documentsOf(in *builder.Documents, unit string) []string {
	return apply.DeclaringFiles(in, e.target.Configuration, unit)
}

// newComparer returns a Comparer for the promotion's checks and warnings, which must agree with the choice of its content.
func (op *Operation) newComparer(envs environments) *inputs.Comparer {
	return op.Apply.Builder.NewComparer().WithSettingsOf(envs.tree)
}

// An opener opens the environments of an order.
type opener struct {
	op    *Operation
	order order
}

// A specification is the commit that a promotion reads its documents from, with the configuration of the target in it.
type specification struct {
	revision string
	tree     *authored.Tree
	target   *environment.Scope
}

// A sourceEnvironment is the environment that is promoted from.
type sourceEnvironment struct {
	scope *environment.Scope
	// branches are reserved: the target's candidate may not use them.
	branches []resource.RefRole
}

// open announces the run, and returns the environments and the view of the target.
func (o opener) open(ctx context.Context) (environments, *environment.View, error) {
	spec, err := o.readSpecification(ctx)
	if err != nil {
		return environments{}, nil, o.op.explainOldHotfix(ctx, o.order.Request, err)
	}
	// The default source depends on the target's view, and so does the remedy if the source of a setting is gone.
	sourceNeedsView := o.order.basis == live && (o.order.From == "" || o.order.SourceDesiredRevision == LastPromoted)
	var source sourceEnvironment
	if !sourceNeedsView {
		if source, err = o.openSource(ctx, spec, o.order.From); err != nil {
			return environments{}, nil, err
		}
	}
	if err := o.checkRefs(ctx, spec.target); err != nil {
		return environments{}, nil, err
	}
	var pinned *sourceenv.Source
	if o.order.basis == reviewed {
		if pinned, err = o.pinPlanned(ctx, spec.target, source.scope); err != nil {
			return environments{}, nil, err
		}
	}
	o.op.Report.Emit(report.RunStarted{Operation: report.OpPromote, Environment: o.order.To})
	view, err := o.op.readTarget(ctx, spec.target, o.order.plan)
	if err != nil {
		return environments{}, nil, err
	}
	if sourceNeedsView {
		if source, err = o.findSource(ctx, spec, view); err != nil {
			return environments{}, nil, err
		}
	}
	view = view.WithReserved(source.branches)
	envs := environments{revision: spec.revision, tree: spec.tree, target: view.Scope, source: source.scope, rules: view.Rules, pinned: pinned}
	return envs, view, o.checkWritable(ctx, envs)
}

// openConfigured is open for a caller that has its own view of the target. The order must name the source, which is not pinned yet.
func (o opener) openConfigured(ctx context.Context) (environments, error) {
	spec, err := o.readSpecification(ctx)
	if err != nil {
		return environments{}, err
	}
	source, err := o.openSource(ctx, spec, o.order.From)
	if err != nil {
		return environments{}, err
	}
	if err := o.checkRefs(ctx, spec.target); err != nil {
		return environments{}, err
	}
	target := spec.target.WithReserved(source.branches)
	return environments{revision: spec.revision, tree: spec.tree, target: target, source: source.scope,
		rules: o.op.Environments.ReadRules(ctx, target)}, nil
}

// readSpecification reads the configuration of the target from the specification revision, not from the checkout.
func (o opener) readSpecification(ctx context.Context) (specification, error) {
	repository, name := o.op.Environments, o.order.To
	if slices.Contains(o.order.Files, "-") {
		return specification{}, errors.New("a promotion reads its documents from the specification revision, not from standard input; " +
			"commit the document and name its file")
	}
	revision, err := repository.Store.Resolve(ctx, cmp.Or(o.order.SpecificationRevision, "HEAD"))
	if err != nil {
		return specification{}, fmt.Errorf("specification revision: %w", err)
	}
	snapshot, err := repository.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return specification{}, err
	}
	tree := authored.Follow(snapshot).Of(repository.Work.Home())
	project, err := environment.LoadProject(tree)
	if err != nil {
		return specification{}, err
	}
	target, err := environment.OpenAt(tree, project, name)
	if err != nil {
		return specification{}, err
	}
	target.CandidateRef = o.order.CandidateRef
	if target.Leases, err = repository.OpenLeases(project, name, target.Refs); err != nil {
		return specification{}, err
	}
	return specification{revision: revision, tree: tree, target: target}, nil
}

// openSource reads the configuration of the source environment. A hotfix may be older than that environment.
func (o opener) openSource(ctx context.Context, spec specification, name string) (sourceEnvironment, error) {
	target := spec.target
	if name == target.Environment {
		return sourceEnvironment{}, fmt.Errorf("environment %s cannot be promoted to itself; name two environments", name)
	}
	from, err := o.op.Environments.OpenAtOrDeclared(ctx, spec.tree, target.Project, name)
	if err != nil {
		return sourceEnvironment{}, o.explainMissingSource(ctx, target, name, err)
	}
	lease, err := from.Project.LeaseRef(name)
	if err != nil {
		return sourceEnvironment{}, err
	}
	desiredRef := resource.RefRole{Role: "source's desired", Ref: from.Refs.Desired}
	observedRef := resource.RefRole{Role: "source's observed", Ref: from.Refs.Observed}
	source := sourceEnvironment{
		scope: &environment.Scope{Target: environment.Target{Environment: name}, Project: target.Project,
			Configuration: from.Configuration, Refs: from.Refs},
		branches: []resource.RefRole{desiredRef, observedRef, {Role: "source's lease", Ref: lease}},
	}
	return source, resource.CheckDistinct(resource.RefRole{Role: "desired", Ref: target.Refs.Desired},
		resource.RefRole{Role: "observed", Ref: target.Refs.Observed}, desiredRef, observedRef)
}

// explainMissingSource replaces the error about a source without a document, if its name is that of a tag or a commit.
func (o opener) explainMissingSource(ctx context.Context, target *environment.Scope, name string, err error) error {
	sources := target.Configuration.AllowedSources
	if !environment.IsMissing(err) || len(sources) == 0 || slices.Contains(sources, name) {
		return err
	}
	if _, unknown := o.op.Environments.Store.Resolve(ctx, name); unknown != nil {
		return err
	}
	return report.Explain("`%s` is a tag or a commit, and not an environment", name).
		Advising("to promote that release, put the source before it: `%s@%s`", sources[0], name).
		Hinting("on the command line, pass it with %s", report.Option("release")).Err()
}

// findSource is openSource for the source that the order names, or else for the default one.
func (o opener) findSource(ctx context.Context, spec specification, view *environment.View) (_ sourceEnvironment, err error) {
	name := o.order.From
	if name == "" {
		if name, err = defaultSource(o.order, spec.tree, view); err != nil {
			return sourceEnvironment{}, err
		}
	}
	source, err := o.openSource(ctx, spec, name)
	if environment.IsMissing(err) && o.order.wantsLastState() {
		return source, o.explainGoneSource(ctx, name, view, err)
	}
	return source, err
}

// explainGoneSource replaces the error of a setting whose source was renamed or removed since the last promotion.
func (o opener) explainGoneSource(ctx context.Context, name string, view *environment.View, cause error) error {
	last, err := o.op.lastPromoted(ctx, o.order, name, view)
	if err != nil || last.DesiredRevision == "" {
		return cmp.Or(err, cause)
	}
	return fmt.Errorf("the selected Units of %s were last promoted from %s, which has no document any more; "+
		"to change a setting, release them from the present source first, or %s",
		o.order.To, name, content.HotfixRemedy(last.SpecificationRevision))
}

// checkRefs refuses branches of the target that have another use.
func (o opener) checkRefs(ctx context.Context, target *environment.Scope) error {
	return target.Placed(o.op.Environments.CheckScope(ctx, target))
}

// pinPlanned returns the source at the commits of the reviewed plan.
func (o opener) pinPlanned(ctx context.Context, target, from *environment.Scope) (*sourceenv.Source, error) {
	planned := o.order.plan.Promotion
	source, err := o.op.pinRecorded(ctx, from, &resource.Promotion{Environment: planned.Source,
		DesiredRef: from.Refs.Desired, DesiredRevision: planned.DesiredRevision,
		ObservedRef: from.Refs.Observed, ObservedRevision: planned.ObservedRevision})
	if err != nil {
		return nil, err
	}
	return source, o.checkGivenRelease(ctx, target, from, source)
}

// checkWritable refuses a publication whose documents name other branches for either environment than the default branch does.
func (o opener) checkWritable(ctx context.Context, envs environments) error {
	if !o.order.publishes() {
		return nil
	}
	if err := envs.rules.CheckWritable(); err != nil {
		return err
	}
	return o.op.Environments.ReadRules(ctx, envs.source).CheckWritable()
}

// readTarget returns the view of the target. With a reviewed plan the view has the services that were declared then, so that the same
// Units are released.
func (op *Operation) readTarget(ctx context.Context, target *environment.Scope, plan *changeset.Record) (*environment.View, error) {
	view, err := op.Environments.Read(ctx, target)
	if err != nil {
		return nil, err
	}
	if plan != nil {
		return view.WithServiceUnits(plan.Promotion.ServiceUnits), nil
	}
	return view, nil
}
