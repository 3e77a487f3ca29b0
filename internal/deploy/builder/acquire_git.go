package builder

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// fixedRevision matches a revision that is not expected to move: a commit, or the tag of a release.
var fixedRevision = regexp.MustCompile(`^[0-9a-fA-F]{40,}$|\d+\.\d+\.\d+`)

// A gitTemplate is a template that is being read from a Git repository.
type gitTemplate struct {
	reader  *Reader
	view    *environment.View
	input   *desired.TemplateInput
	from    *document.Node // spec.source.fromGit
	current *observed.Root // nil for a new template

	identity      string         // identifies the repository; "." is the Project's own
	requested     *document.Node // the source, in the form of acquisition.requestedSource
	sameSource    bool           // the current template has the same requested source
	currentCommit string         // the commit of the current template, "" for a new one
	knownCommits  []string       // currentCommit if it is from the same repository, and otherwise empty
}

// read fetches the template into g.input. If the repository cannot be reached, a template that the request does not name keeps its
// current content.
func (g *gitTemplate) read(ctx context.Context, untrusted *driver.UntrustedSource) error {
	t := g.input
	if err := g.identify(); err != nil {
		return err
	}
	if untrusted != nil && g.identity != "." {
		if g.sameSource {
			reuseTemplate(t, g.current)
			return nil
		}
		return g.errorAt("repository", "untrusted code cannot read an external repository: "+untrusted.Reason,
			"plan from a branch of this repository")
	}
	commit, err := g.commit(ctx)
	var unreachable *transport.FetchError
	mayKeepCurrent := t.Implied && g.sameSource
	if errors.As(err, &unreachable) && mayKeepCurrent && ctx.Err() == nil {
		warning := report.Explain("the template `%s` stays at commit `%s`, because its repository cannot be read", t.Name, report.Abbreviate(g.currentCommit)).
			Quoting(unreachable.Error()).Problem(report.Warning)
		warning.Position = report.Position{File: t.File, Line: int(g.from.Line), Pointer: "/spec/source/fromGit"}
		if !fixedRevision.MatchString(g.from.Get("revision").Str()) {
			warning.OutdatedTemplate = t.Name
		}
		g.reader.Log.Emit(warning)
		t.Unread = &warning
		reuseTemplate(t, g.current)
		return nil
	}
	if err != nil {
		return g.unreadable(err)
	}
	return g.take(commit)
}

// UnreadTemplates returns the warnings about the templates whose repositories cannot be read.
func (docs *Documents) UnreadTemplates() (warnings []report.Problem) {
	for _, t := range docs.Templates {
		if t.Unread != nil {
			warnings = append(warnings, *t.Unread)
		}
	}
	return warnings
}

// errorAt returns an error at a field of the source.
func (g *gitTemplate) errorAt(field, message, fix string) error {
	at := g.from.Get(field)
	if at.IsNull() {
		at = g.from
	}
	return &document.Error{File: g.input.File, Line: at.Line, Column: at.Column, Pointer: "/spec/source/fromGit/" + field,
		Message: message, Fix: fix}
}

// identify resolves the repository's identity, and compares the requested source with that of the current template.
func (g *gitTemplate) identify() (err error) {
	if g.identity, err = g.reader.Store.Clone.RepositoryIdentity(g.from.Get("repository").Str()); err != nil {
		return g.errorAt("repository", err.Error(), "")
	}
	digest := g.from.Get("documentDigest")
	if digest == nil {
		digest = document.NewNull()
	}
	g.requested = document.NewMap(document.NewField("fromGit", document.NewMap(
		document.NewField("repository", document.NewString(g.identity)),
		document.NewField("revision", document.NewString(g.from.Get("revision").Str())),
		document.NewField("path", document.NewString(g.from.Get("path").Str())),
		document.NewField("documentDigest", digest))))
	if g.current == nil {
		return nil
	}
	g.sameSource = document.Equal(g.current.RequestedSource(), g.requested)
	g.currentCommit = g.current.SourceRevision()
	if g.current.SourceRepository() == g.identity {
		g.knownCommits = append(g.knownCommits, g.currentCommit)
	}
	return nil
}

// commit opens the commit that the source names, or the one that a replayed candidate used.
func (g *gitTemplate) commit(ctx context.Context) (*gitstate.Snapshot, error) {
	repository, err := g.reader.Store.Externals.Open(ctx, g.from.Get("repository").Str())
	if err != nil {
		return nil, g.errorAt("repository", err.Error(), "")
	}
	g.reader.Masker.Add(repository.Secrets()...)
	revision, err := repository.Resolve(ctx, g.from.Get("revision").Str())
	if err != nil {
		return nil, err
	}
	commit, err := repository.Commit(ctx, revision, g.knownCommits...)
	if err != nil {
		return commit, err
	}
	if proposed := g.proposedRevision(ctx, revision); proposed != "" {
		return repository.Commit(ctx, proposed, g.knownCommits...)
	}
	return commit, nil
}

// unreadable converts a fetch error into an error at the field that the user must correct.
func (g *gitTemplate) unreadable(err error) error {
	var placed *document.Error
	var missing *gitstate.MissingRevisionError
	var unreachable *transport.FetchError
	switch {
	case errors.As(err, &placed):
		return err
	case errors.As(err, &missing):
		return g.errorAt("revision", missing.Error(), "")
	case errors.As(err, &unreachable) && slices.Contains([]transport.Kind{transport.Auth, transport.Denied, transport.NotFound}, unreachable.Kind):
		return g.errorAt("repository", "cannot be read: "+unreachable.Error(),
			"check its URL; for a private repository, GITOPSCTR_TEMPLATE_TOKEN (the input template-token) must be able to read it")
	}
	return g.errorAt("repository", "cannot be read: "+err.Error(), "")
}

// take reads the template from a commit.
func (g *gitTemplate) take(commit *gitstate.Snapshot) error {
	t := g.input
	path := g.from.Get("path").Str()
	revision := commit.Revision()
	shown := fmt.Sprintf("%s@%s:%s", g.identity, report.Abbreviate(revision), path)
	data, err := readDocument(commit, path)
	if err != nil {
		return g.errorAt("path", fmt.Sprintf("%s: %v", shown, err), "name a StackTemplate document of that commit")
	}
	found := resource.ContentHash(data)
	if digest := g.from.Get("documentDigest"); !digest.IsNull() && digest.Str() != found {
		return g.errorAt("documentDigest",
			fmt.Sprintf("%s has the digest %s, not this one: the document has changed", shown, found),
			"review the change, then update the digest")
	}
	template, err := inlineTemplate(shown, data, t.Name)
	if err != nil {
		return err
	}
	t.Spec = template.Spec
	t.DocumentDigest = found
	context := document.NewMap(document.NewField("repository", document.NewString(g.identity)),
		document.NewField("revision", document.NewString(revision)))
	t.Acquired = &desired.Acquisition{File: shown, Requested: g.requested, Context: context,
		Resolved: document.NewMap(document.NewField("fromGit", context.With("path", document.NewString(path))))}
	was := ""
	if g.sameSource && g.currentCommit != revision {
		was = ", which was at " + report.Abbreviate(g.currentCommit)
	}
	g.reader.Log.Emit(report.Notef("TEMPLATE", "%s is %s (%s%s)", t.Name, shown, g.from.Get("revision").Str(), was))
	return nil
}

// proposedRevision returns the template commit that a replayed candidate used. A change gate verifies a candidate by building it again,
// and the template's branch may have moved on to the commit now since it was proposed. The result is "" if no candidate is being
// replayed, or if its commit is not an ancestor of now.
func (g *gitTemplate) proposedRevision(ctx context.Context, now string) string {
	if g.view.Replayed == nil {
		return ""
	}
	proposed, err := g.reader.Environments.LoadDesired(g.view.Scope, g.view.Replayed)
	if err != nil {
		return ""
	}
	roots, _ := proposed.Roots.All() // an unreadable candidate is not reproduced
	root := roots.Template(g.input.Name)
	if root == nil || !document.Equal(root.RequestedSource(), g.requested) {
		return ""
	}
	then := root.ResolvedRevision()
	if within, err := g.reader.Store.History.IsAncestor(ctx, then, now); err != nil || !within {
		return ""
	}
	return then
}
