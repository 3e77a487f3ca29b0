package builder

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// A MisplacedError refuses a field that is on the wrong level of its document, where it has no effect.
type MisplacedError struct{ Field *document.Error }

func (e *MisplacedError) Error() string { return e.Field.Error() }

// Unwrap returns the error with the field's position.
func (e *MisplacedError) Unwrap() error { return e.Field }

// checkPlacement refuses fields that are on the wrong level of the Environment or of a direct Unit, such as a field of spec that is
// written beside spec. These formats accept unknown fields there, so the field would silently have no effect.
//
// If the environment may already be deployed with such a field, it remains a warning, so that the environment keeps converging.
func (e Expansion) checkPlacement(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if e.Documents.FromDesiredState { // its documents were published before
		return nil
	}
	var errs []error
	for _, doc := range e.openDocuments(view, c) {
		for _, field := range resource.Misplaced(doc.file, doc.node) {
			tolerated, err := e.builder.tolerates(ctx, view, doc, field)
			if err != nil {
				return err
			}
			if !tolerated {
				errs = append(errs, &MisplacedError{field})
			}
		}
	}
	return errors.Join(errs...)
}

// An openDocument is a document whose format accepts unknown fields beside spec: an Environment or a direct Unit.
type openDocument struct {
	file string
	node *document.Node
	// published is set if the desired state has a version of the document.
	published bool
	// changes is set if the candidate replaces that version.
	changes bool
	// traced is set if the published version can be found from the desired state, through a source commit or a projection context.
	traced bool
}

// openDocuments returns the Environment and the authored direct Units of the request.
func (e Expansion) openDocuments(view *environment.View, c *desired.Candidate) []openDocument {
	var docs []openDocument
	// An Environment that only the worktree has is not among the documents of a commit.
	if env, file, _ := environment.Load(e.Documents.origin, e.builder.Scope.Project, e.builder.Scope.Environment); env != nil {
		stacks, _ := view.State.Roots.Stacks() // an error would have failed the build
		docs = append(docs, openDocument{file: file, node: env.Document, published: view.Desired.Revision() != "",
			changes: len(c.Edits()) > 0, traced: len(stacks) > 0})
	}
	for _, d := range e.Documents.Units {
		if d.Unit == nil {
			continue
		}
		name := d.Name()
		decision, _ := c.Decision(name)
		current := view.State.Unit(name)
		docs = append(docs, openDocument{file: d.File, node: d.Node, published: current != nil || view.State.Blocks[name] != "",
			changes: decision.Changed || len(decision.Waits) > 0, traced: current != nil && current.Source() != nil})
	}
	return docs
}

// tolerates reports whether a misplaced field is only a warning, because the environment may already be deployed with it. The desired
// state does not keep such fields, so tolerates looks at earlier versions of the document.
func (b *Builder) tolerates(ctx context.Context, view *environment.View, doc openDocument, field *document.Error) (bool, error) {
	if !doc.published {
		return false, nil
	}
	hasField := func(data []byte) bool {
		n, err := document.DecodeAuthored(doc.file, data)
		if err != nil {
			return false
		}
		return slices.ContainsFunc(resource.Misplaced(doc.file, n), func(e *document.Error) bool { return e.Pointer == field.Pointer })
	}
	newest, err := trailers.NewestApplied(ctx, b.reader.Store.History, view.Desired.Revision())
	if err != nil {
		return false, err
	}
	applied, err := appliedCommits(view, newest)
	if err != nil {
		return false, err
	}
	versions := b.versionsOf(ctx, doc.file, applied)
	if doc.node.Get("kind").Str() == "Environment" {
		versions = append(versions, projectedEnvironments(view)...)
	}
	// Without any earlier version, as for a document that the job generates, the field may well be deployed.
	if len(versions) == 0 || slices.ContainsFunc(versions, hasField) {
		return true, nil
	}
	// No known version has the field. That proves it new only if the deployed version is among them. Behind a change gate it may not be,
	// because the commit of a candidate does not name its source commit.
	commitsAreRecorded := b.Promoting != nil || (newest != "" && !view.Gated())
	if doc.changes && (doc.traced || commitsAreRecorded) {
		return false, nil
	}
	// An earlier run may have accepted the field and left no record, for example because it changed nothing. So tolerate a field that is
	// on the branch from which the policy is read. A field that only a pull request has is new.
	policy, err := view.Rules.Policy()
	if err != nil {
		return false, err
	}
	heads, err := b.reader.Store.Remote.Branches(ctx, "")
	if err != nil {
		return false, err
	}
	merged := b.versionsOf(ctx, doc.file, []string{heads[policy.Branch]})
	return len(merged) == 0 || hasField(merged[0]), nil
}

// appliedCommits returns the source commits that the desired state names, and newest, the commit from its trailers. Some may be "".
func appliedCommits(view *environment.View, newest string) ([]string, error) {
	commits := map[string]bool{newest: true}
	if last, _ := view.Promotions().Last(); last != nil { // a promotion replaces an invalid record
		commits[last.SpecificationRevision] = true
	}
	for _, name := range view.State.Names() {
		origin, err := view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		commits[origin.Document] = true
		isOwnSource := view.State.Roots.SourceRepository(view.State.Unit(name)) == "."
		if origin.Document == "" && isOwnSource { // promoted files may be newer than the promoted documents
			commits[origin.Files] = true
		}
	}
	return slices.Sorted(maps.Keys(commits)), nil
}

// versionsOf returns the content of a file in each commit that has it. Lost commits are skipped.
func (b *Builder) versionsOf(ctx context.Context, file string, commits []string) (versions [][]byte) {
	commits = slices.DeleteFunc(slices.Clone(commits), func(commit string) bool { return commit == "" })
	b.reader.Store.Remote.Prefetch(ctx, commits)
	for _, commit := range commits {
		snapshot, err := b.reader.Store.SourceSnapshot(ctx, commit)
		if err != nil {
			continue
		}
		data, err := authored.Follow(snapshot).ReadFile(file)
		if err != nil {
			continue
		}
		versions = append(versions, data)
	}
	return versions
}

// projectedEnvironments returns the Environment documents that the desired Stacks were expanded with, from their stored projection
// contexts.
func projectedEnvironments(view *environment.View) (versions [][]byte) {
	stacks, _ := view.State.Roots.Stacks() // an error would have failed the build
	files := map[string]bool{}
	for _, s := range stacks {
		files[stack.ContextPath(s.ContextDigest())] = true
	}
	for file := range files {
		data, _ := view.Desired.ReadFile(file) // a missing record does not decode
		stored, err := stack.DecodeContext(file, view.Environment, data)
		if err != nil {
			continue
		}
		versions = append(versions, stored.EnvironmentBytes)
	}
	return versions
}
