package releaselookup

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/neighbors"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A DocumentFinder finds the documents that the desired branch lacks. Its Reader must log nothing, and needs no Runner.
type DocumentFinder struct{ Reader *builder.Reader }

// Unpublished compares an environment's documents at a source commit with the desired state of a view, whatever holds and selections
// leave out. It implements runner.Config.Unpublished.
func (f DocumentFinder) Unpublished(ctx context.Context, view *environment.View, commit string) neighbors.UnpublishedDocuments {
	reader := f.Reader
	result := neighbors.UnpublishedDocuments{Commit: commit, Unreadable: map[string]error{}, Defines: builder.NoDocuments().Defines}
	// As after a promotion, a template that only a promotion can bring has its stored text.
	request := builder.Request{Target: view.Target, Authored: true, SourceRevision: commit, AfterPromotion: true}
	version, err := reader.ReadVersion(ctx, view.Scope, request)
	if environment.IsMissing(err) {
		return result
	}
	if err != nil {
		result.Unreadable[""] = err
		request.SkipInvalid = true
		if version, err = reader.ReadVersion(ctx, view.Scope, request); err != nil {
			return result
		}
	}
	result.Values = version.Environment.ReferenceValue()
	result.Defines = version.Documents.Defines
	units, unexpanded := expand(ctx, reader, view.WithHolds(nil), request, version.Documents)
	maps.Copy(result.Unreadable, unexpanded)

	files := reader.NewComparer()
	isPublished := func(d *desired.Declaration) bool {
		u := view.State.Unit(d.Name())
		if u == nil || !builtFrom(u.Unit, view.Origins().Recorded(u), d.Unit, result.Values) {
			return false
		}
		return u.Source() == nil || files.Same(ctx, inputs.OfDesired(view.Environment, u.Unit), u.SourceRevision(), cmp.Or(d.SourceRevision(), commit))
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		d := units[name]
		if _, adopts := reader.Drivers[d.Kind()].(driver.Adopter); adopts && !isPublished(d) {
			result.Units = append(result.Units, d)
		}
	}
	return result
}

// expand returns the Units that documents define, and the errors of the Stacks that cannot be expanded, by name. It leaves out the
// Stacks that are marked for deletion.
func expand(ctx context.Context, reader *builder.Reader, view *environment.View, request builder.Request,
	documents *builder.Documents) (units map[string]*desired.Declaration, failures map[string]error) {
	stored, _ := view.State.Roots.Stacks() // the expansion reports an unreadable root
	for _, s := range stored {
		if s.Metadata.Deletion != nil {
			documents = documents.WithoutStack(s.Name)
		}
	}
	units, err := reader.New(view.Scope, request, documents, nil).Authored(ctx, view)
	if err == nil {
		return units, nil
	}
	units, failures = map[string]*desired.Declaration{}, map[string]error{}
	for _, part := range byStack(documents) {
		own, err := reader.New(view.Scope, request, part, nil).Authored(ctx, view)
		maps.Copy(units, own)
		if err != nil && len(part.Stacks) > 0 {
			failures[part.Stacks[0].Name] = err
		}
	}
	return units, failures
}
