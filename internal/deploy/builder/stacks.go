package builder

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promoted"
)

// templateInput decodes an authored or desired StackTemplate. acquire fetches external content later.
func templateInput(file string, n *document.Node, data []byte) (*desired.TemplateInput, error) {
	in := &desired.TemplateInput{File: file, DocumentDigest: resource.ContentHash(data)}
	if n.Get("metadata").Has("uid") {
		t, err := resource.DecodeRoot("StackTemplate", file, data)
		if err != nil {
			return nil, err
		}
		in.Name = t.Metadata.Name
		in.Spec = t.Spec
		in.Canonical = true
		return in, checkDesiredRoot(file, t.Metadata)
	}
	t, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
	if err != nil {
		return nil, err
	}
	in.Name = t.Name
	in.Spec = t.Spec
	return in, nil
}

// stackInput decodes an authored or desired Stack.
func stackInput(file string, n *document.Node, data []byte) (*desired.StackInput, error) {
	if n.Get("metadata").Has("uid") {
		s, err := resource.DecodeRoot("Stack", file, data)
		if err != nil {
			return nil, err
		}
		return &desired.StackInput{File: file, Name: s.Metadata.Name, Canonical: true,
			Spec: s.Spec.With("template", s.Spec.Path("templateRef", "name"))}, checkDesiredRoot(file, s.Metadata)
	}
	s, err := resource.AuthoredRootFromNode("Stack", file, n)
	if err != nil {
		return nil, err
	}
	return &desired.StackInput{File: file, Name: s.Name, Spec: s.Spec}, nil
}

// checkDesiredRoot refuses a document in desired form that has an owner or is being deleted.
func checkDesiredRoot(file string, m resource.Metadata) error {
	if m.Deletion == nil && m.Owner == nil {
		return nil
	}
	return &document.Error{File: file, Pointer: "/metadata",
		Message: "a desired document given as input must be a root that is not being deleted",
		Fix:     "remove metadata.deletion and metadata.ownerReferences"}
}

// projectionContext records the configuration of a source, with which Stacks are projected (docs/spec/stacks.md, section 7.1).
func projectionContext(tree *authored.Tree, s *environment.Scope) (*stack.Context, error) {
	project, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	_, file, err := environment.Load(tree, project, s.Environment)
	if err != nil {
		return nil, err
	}
	c := &stack.Context{Environment: s.Environment, ProjectFile: path.Base(project.File), EnvironmentFile: path.Base(file)}
	if c.ProjectBytes, err = tree.ReadFile(project.File); err != nil {
		return nil, err
	}
	if c.EnvironmentBytes, err = tree.ReadFile(file); err != nil {
		return nil, err
	}
	return c, nil
}

// project expands the Stacks into declarations. The result is cached until the desired roots change.
func (b *Builder) project(ctx context.Context, view *environment.View) (*desired.Projection, error) {
	docs := b.Documents
	if !b.Documents.FromDesiredState && len(docs.Templates)+len(docs.Stacks) == 0 {
		return nil, nil
	}
	key, err := projectionKey(view)
	if err != nil {
		return b.cache.projection, err
	}
	if b.cache.projection != nil && b.cache.projectedFor == key {
		return b.cache.projection, nil
	}
	if err := b.acquire(ctx, view); err != nil {
		return nil, err
	}
	record, err := b.contextRecord(view)
	if err != nil {
		return nil, err
	}
	input := desired.ProjectionInput{
		Project: b.Scope.Project.Project, Environment: b.Scope.Environment, State: view.State, Templates: docs.Templates, Stacks: docs.Stacks,
		SourceRevision: docs.Revision, Partition: b.Request.Partition, Context: record, StacksOnly: docs.FromDesiredState, OnlyPartition: docs.stacksOf,
		Promotion:     func(document *document.Node) (*desired.Promotion, error) { return b.openRecorded(ctx, document) },
		SourceChanged: func(d *desired.Declaration, from, to string) (bool, error) { return b.sourceMoved(ctx, d, from, to) },
		Within:        func(revision, of string) (bool, error) { return b.reader.Store.History.IsAncestor(ctx, revision, of) },
		MoveUnits:     b.Request.MoveUnits, PromotedSources: b.cache.promotedUnits != nil,
	}
	if !b.Documents.FromDesiredState { // such a build freezes the held Units instead
		input.Selected = b.Documents.selected
		input.Frozen = view.Origins().Frozen()
	}
	projection, err := desired.Project(input)
	if err != nil {
		return nil, err
	}
	b.cache.projection = projection
	b.cache.projectedFor = key
	docs.Set(append(slices.Clone(docs.Units), projection.Declarations...))
	b.cache.analyses = nil
	b.cache.analysisErr = nil
	return projection, nil
}

// contextRecord returns the projection context, with the promotion in progress or else the recorded one
// (docs/spec/promotion-git-action.md, section 3.4 and 3.6). It is nil without documents.
func (b *Builder) contextRecord(view *environment.View) (*document.Node, error) {
	if b.Documents.context == nil {
		return nil, nil
	}
	c := *b.Documents.context
	if b.Promoting != nil {
		c.Promotion = b.Promoting.Document
	} else if recorded, err := promoted.Last(view.Desired); err != nil {
		return nil, err
	} else if recorded != nil {
		c.Promotion = recorded.Node()
	}
	stacks, err := view.State.Roots.Stacks()
	if err != nil {
		return nil, err
	}
	// Reuse the stored record if only the policy has changed. A new record would rebind all Stacks, and behind a change gate that needs a
	// pull request.
	bound := map[string]bool{}
	for _, s := range stacks {
		if slices.ContainsFunc(b.Documents.Stacks, func(given desired.StackInput) bool { return given.Name == s.Name }) {
			bound[stack.ContextPath(s.Spec.Path("structuralProjection", "identity", "projectionContextDigest").Str())] = true
		}
	}
	for _, file := range slices.Sorted(maps.Keys(bound)) {
		data, _ := view.Desired.ReadFile(file) // a missing or damaged record is replaced
		if stored, err := stack.DecodeContext(file, c.Environment, data); err == nil && c.SameExceptPolicy(*stored) {
			return stored.Record()
		}
	}
	return c.Record()
}

// openRecorded opens a recorded promotion, once per run.
func (b *Builder) openRecorded(ctx context.Context, recorded *document.Node) (*desired.Promotion, error) {
	digest := document.Digest(recorded)
	if b.Promoting != nil && digest == document.Digest(b.Promoting.Document) {
		return b.Promoting.From, nil
	}
	if known := b.cache.promotions[digest]; known != nil {
		return known, nil
	}
	data, err := document.Encode(document.JSON, recorded)
	if err != nil {
		return nil, err
	}
	p, err := resource.DecodePromotion("the promotion of a projection context", data)
	if err != nil {
		return nil, err
	}
	promotion, err := b.reader.promotions().Open(ctx, p)
	if err != nil {
		return nil, fmt.Errorf("the promotion from environment %s: %w", p.Environment, err)
	}
	b.cache.promotions[digest] = promotion
	return promotion, nil
}

// projectionKey returns the cache key of a projection: a digest of the roots without their Unit bindings.
func projectionKey(view *environment.View) (string, error) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return "", err
	}
	_, promotion, err := promoted.LastFile(view.Desired)
	if err != nil {
		return "", err
	}
	all := document.NewMap(document.NewField("promotion", document.NewString(promotion)))
	all.Add( // a rollback may have changed only bindings
		document.NewField("holds", document.NewStrings(view.Holds.IDs())),
		document.NewField("frozen", document.NewStrings(view.Origins().Frozen())))
	for name, root := range roots {
		spec := document.NewMap(document.NewField("identity", root.Spec.Path("structuralProjection", "identity")),
			document.NewField("contentDigest", root.Spec.Get("contentDigest")),
			document.NewField("sourceContext", root.Spec.Get("sourceContext")), document.NewField("metadata", root.Metadata.Node()))
		for i, f := range spec.Fields() {
			if f.Value == nil {
				spec.Fields()[i].Value = document.NewNull()
			}
		}
		all.Add(document.NewField(name, spec))
	}
	return document.Digest(all), nil
}

// ForStacks returns a Builder that re-expands the desired Stacks without documents (docs/spec/stacks.md, section 7.6). It is nil
// if there is no live Stack, rollback or promotion to advance.
func (r *Reader) ForStacks(ctx context.Context, s *environment.Scope, view *environment.View, request Request) (*Builder, error) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return nil, err
	}
	alive := false
	for _, root := range roots {
		inPartition := request.Partition == "" || root.Metadata.Partition() == request.Partition
		if root.Kind == "Stack" && root.Metadata.Deletion == nil && inPartition {
			alive = true
		}
	}
	policy, err := r.Environments.Policy(ctx, s)
	if err != nil {
		return nil, err
	}
	if policy.ByPromotion() {
		return r.forPromotion(ctx, s, view, request)
	}
	idle := !alive && len(stalled(view)) == 0
	if idle && !restoresConsumers(view) {
		return nil, nil
	}
	only := request.Partition
	request.Partition = ""
	b := r.New(s, request, NoDocuments(), nil)
	b.Documents.FromDesiredState = true
	b.Documents.stacksOf = only
	b.Documents.partial = idle
	return b, nil
}
