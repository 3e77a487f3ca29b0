package promote

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Settings returns the spec that one version of an environment has for a Unit of a promotion's target, with the parameters of its Stack.
// It returns nil if the Unit has no counterpart of the same kind there.
type Settings func(*desired.Declaration) *document.Node

// LackingSettings returns a warning that names the keys which the source of a promotion has gained since it last released some Units, and
// which they lack. It returns none if there are no such keys. view is the target, and revision the commit of its documents. The warning
// blocks nothing, so a release that cannot be read is skipped.
func (op *Operation) LackingSettings(ctx context.Context, view *environment.View, from, revision string, units []*desired.Declaration,
	source, target Settings) []report.Note {
	tracer, finder := op.Sources.NewTracer(), op.Apply.Builder.Trial().NewCounterpartFinder(ctx, revision)
	keys := map[string][]string{} // by Unit, or by Stack for its parameters
	for _, d := range units {
		released, err := view.Origins().Of(d.Name())
		if err != nil || released.Promotion.Environment != from {
			continue
		}
		earlier, _ := tracer.SourceOf(ctx, released.Promotion)
		if earlier == nil {
			continue
		}
		for _, key := range difference.LackingKeys(deployedSettings(finder, earlier)(d), source(d), target(d)) {
			subject := d.Name()
			if strings.HasPrefix(key, difference.ParametersKey+".") {
				subject = resource.StackOf(subject)
			}
			keys[subject] = lists.Union(keys[subject], []string{key})
		}
	}
	if len(keys) == 0 {
		return nil
	}
	e := report.Explain("`%s` lacks settings that `%s` has gained since the last promotion", view.Environment, from)
	for _, subject := range slices.Sorted(maps.Keys(keys)) {
		e = e.Quoting(subject + ": " + strings.Join(keys[subject], ", "))
	}
	return []report.Note{e.Advising("if `%s` needs them, add them to its documents", view.Environment).Note("LACKS")}
}

// warnOfLackingSettings returns LackingSettings for the Units that get a new release.
func (in *incoming) warnOfLackingSettings(ctx context.Context) []report.Note {
	var units []*desired.Declaration
	for name, d := range in.units {
		if d.Unit != nil && !in.keepsPromotion(name) {
			units = append(units, d)
		}
	}
	if len(units) == 0 {
		return nil
	}
	source := deployedSettings(in.op.Apply.Builder.Trial().NewCounterpartFinder(ctx, in.envs.revision), in.theirs)
	return in.op.LackingSettings(ctx, in.view, in.envs.source.Environment, in.envs.revision, units, source,
		AuthoredSettings(ctx, in.op.Apply.Builder.Trial(), in.envs.target, in.documents))
}

// AuthoredSettings returns the Settings of an environment's expanded documents.
func AuthoredSettings(ctx context.Context, reader *builder.Reader, scope *environment.Scope, documents *builder.Documents) Settings {
	finder, units := reader.NewCounterpartFinder(ctx, documents.Revision), documents.Authored()
	var counterpartKeys []observed.CounterpartKey
	for _, name := range slices.Sorted(maps.Keys(units)) {
		if units[name].Unit != nil {
			counterpartKeys = append(counterpartKeys, counterpartKeyOf(units[name]))
		}
	}
	return func(d *desired.Declaration) *document.Node {
		closest := []string{d.Name()}
		if same := units[d.Name()]; same == nil || same.Unit == nil {
			closest = finder.Closest(counterpartKeyOf(d), counterpartKeys)
		}
		if len(closest) == 0 || units[closest[0]].Kind() != d.Kind() {
			return nil
		}
		var parameters map[string]*document.Node
		if i := slices.IndexFunc(documents.Stacks, func(s desired.StackInput) bool { return s.Name == resource.StackOf(closest[0]) }); i >= 0 {
			parameters = content.ParametersOf(scope.Configuration.Parameters(), documents.Stacks[i].Spec)
		}
		return withParameters(d, units[closest[0]].Unit.Spec, parameters)
	}
}

// deployedSettings returns the Settings of an environment's desired state.
func deployedSettings(finder observed.CounterpartFinder, s *sourceenv.EnvironmentState) Settings {
	return func(d *desired.Declaration) *document.Node {
		u := finder.Counterpart(s.State, counterpartKeyOf(d))
		if u == nil || u.Kind != d.Kind() {
			return nil
		}
		return withParameters(d, u.Spec, content.ParametersAt(s.Desired, resource.StackOf(u.Name)))
	}
}

func counterpartKeyOf(d *desired.Declaration) observed.CounterpartKey {
	return observed.CounterpartKeyOf(d.Name(), d.Kind(), d.Unit.Spec)
}

// withParameters adds parameters to the spec of a Unit's counterpart, unless the Unit has no Stack that could take them.
func withParameters(d *desired.Declaration, spec *document.Node, parameters map[string]*document.Node) *document.Node {
	if d.Owner == nil {
		return spec
	}
	table := document.NewMap()
	for name, value := range parameters {
		table.Add(document.NewField(name, value))
	}
	return spec.With(difference.ParametersKey, table)
}
