package builder

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// forPromotion is ForStacks for an environment with the policy changesBy: promotion.
//
// A desired Stack can be projected again, but a desired direct Unit has only the resolved values of its references. To give such a Unit
// new values from its producers, the Builder needs its authored document. It reads that from the commit that was promoted, the
// specification revision.
func (r *Reader) forPromotion(ctx context.Context, s *environment.Scope, view *environment.View, q Request) (*Builder, error) {
	request := Request{Target: q.Target, Deploys: q.Deploys, Dry: q.Dry, Untrusted: q.Untrusted, LeaveOut: q.LeaveOut,
		AllowUnpushed: true} // promote has checked the commit
	b := r.New(s, request, NoDocuments(), nil)
	recorded, err := view.Promotions().Last()
	if err != nil {
		return nil, err
	}
	var names []string
	if recorded != nil {
		if names, err = r.withoutLost(ctx, view, recorded.SpecificationRevision, directConsumers(view, q.Partition)); err != nil {
			return nil, err
		}
	}
	if len(names) > 0 {
		if b, err = r.readConsumers(ctx, s, view, request, recorded.SpecificationRevision, names); err != nil {
			return nil, err
		}
	}
	documents := *b.documents
	documents.FromDesiredState = true
	documents.byPromotion = true
	documents.stacksOf = q.Partition
	documents.partial = len(stalled(view)) == 0
	return b.With(&documents), nil
}

// readConsumers returns a Builder for the named Units. It reads each Unit's document from the commit that last promoted that Unit.
// last is the commit of the environment's last promotion; the two differ only if services are promoted one at a time.
func (r *Reader) readConsumers(ctx context.Context, s *environment.Scope, view *environment.View, q Request, last string,
	names []string) (*Builder, error) {
	byCommit := map[string][]string{last: nil}
	for _, name := range names {
		from, err := view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		commit := cmp.Or(from.Document, last)
		byCommit[commit] = append(byCommit[commit], name)
	}
	var newest *Builder
	var units []desired.Declaration
	for _, commit := range slices.Sorted(maps.Keys(byCommit)) {
		q.Authored = true
		q.SourceRevision = commit
		b, err := r.readPromoted(ctx, s, view, q, byCommit[commit])
		if err != nil {
			return nil, fmt.Errorf("read the promoted documents at commit %.12s: %w", commit, err)
		}
		for _, d := range b.documents.Units {
			d.Environment = b.Scope.Configuration.ReferenceValue()
			units = append(units, d)
		}
		if commit == last {
			newest = b
		}
	}
	return newest.With(newest.documents.withUnits(units)), nil
}

// directConsumers returns the Units outside Stacks that wait for values or may need new ones. It leaves out those that are being deleted,
// were rolled back, or belong to another partition.
func directConsumers(view *environment.View, partition string) []string {
	isConsumer := func(name string) bool {
		if resource.StackOf(name) != "" {
			return false
		}
		u := view.State.Unit(name)
		if u == nil {
			return true // it is new, and waits for its first values
		}
		needsValues := len(u.ResolvedInputs().Producers()) > 0 || view.State.Blocks[name] != ""
		inPartition := partition == "" || u.Metadata.Partition() == partition
		if !needsValues || !inPartition {
			return false
		}
		return u.Metadata.Deletion == nil && !view.Origins().Hold(name).RolledBack
	}
	return slices.DeleteFunc(slices.Concat(view.State.Names(), view.State.Blocks.Units()), func(name string) bool { return !isConsumer(name) })
}

// readPromoted reads the documents at the request's commit, and returns a Builder for those of the named Units that run their document of
// this commit. The other Units may have been left out of the promotion, or rolled back since. To tell them apart, it builds a trial
// candidate and compares that with the desired state.
func (r *Reader) readPromoted(ctx context.Context, s *environment.Scope, view *environment.View, q Request, names []string) (*Builder, error) {
	then, err := r.ReadVersion(ctx, s, q)
	if err != nil {
		return nil, err
	}
	// fromEnvironment reads the Environment as it was promoted. Only the change gate is the present one.
	then.scope.Configuration.ChangeGate = s.Configuration.ChangeGate
	q.Authored = false
	documents := then.Documents.published()
	documents.context = nil
	documents.Followed = view.Promotions().PromotedID()
	trial := r.New(then.scope, q, documents.Restrict(names), nil)
	built, err := trial.buildCandidate(ctx, view, Predictions{}, Result{})
	if err != nil {
		return nil, err
	}
	source, err := trial.promoted(ctx, view)
	if err != nil {
		return nil, err
	}
	// The trial has pinned each Unit to its promoted files. Only this commit's documents can hash those, so the pins are kept.
	pinned := built.Documents.withUnits(built.Documents.Declarations)
	return trial.With(pinned.Restrict(without(names, func(name string) bool { return !released(view, built.Candidate, source, name) }))), nil
}

// released reports whether the document that a candidate declares for a Unit was promoted. That is so if the Unit is waiting, or if
// its desired document differs from the candidate's only in values from producers.
func released(view *environment.View, c *desired.Candidate, source *desired.Promotion, name string) bool {
	current, next := view.State.Unit(name), c.Unit(name)
	d, _ := c.Decision(name)
	switch {
	case d.Declaration == nil || d.Declaration.Unit == nil:
		return false
	case view.State.Blocks[name] != "":
		return true
	case d.Declaration.Kind() != current.Kind || !d.Declaration.SamePromoted(current.Unit, cmp.Or(d.Declaration.Promotion, source)):
		return false
	}
	if !samePin(d.Source, current.Source()) {
		return false
	}
	return next == nil || d.Declaration.References().EqualExcept(current.Spec, next.Spec, (*expression.Reference).ReadsProducer)
}

// samePin reports whether two sources have the same input hash and revision, or are both nil.
func samePin(a, b *resource.Source) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.InputHash == b.InputHash && a.Revision == b.Revision
}

// published returns the documents with their direct Units marked as published.
func (docs *Documents) published() *Documents {
	units := slices.Clone(docs.Units)
	for i := range units {
		units[i].Published = true
	}
	return docs.withUnits(units)
}
