package proven

import (
	"context"
	"errors"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A patch is a hotfix or a setting; see patch.go. This file decides, for one Unit, between the documents and the template text that it
// runs and those of the request. The Unit keeps its own unless the patch has changed them since the fork point. A change must have
// started from the version that the Unit runs, or it would undo that version.

// decide decides which documents and which template text a Unit of the target gets from a patch.
func (c *chooser) decide(ctx context.Context, name string) (*decision, error) {
	d := &decision{}
	if err := c.decideDocuments(ctx, name, d); err != nil {
		return nil, err
	}
	if err := c.decideText(ctx, name, d); err != nil {
		return nil, err
	}
	if !c.Selection.Hotfix {
		return d, nil
	}
	var err error
	d.fixed, err = c.changesFiles(ctx, name, c.fork)
	return d, err
}

// decideDocuments decides whether a Unit keeps its documents, and records that in d. The Unit gets the documents of the request if its
// own are not known, as before its first promotion.
func (c *chooser) decideDocuments(ctx context.Context, name string, d *decision) error {
	r := rootOf(name)
	commit := c.origin(name).Document
	own, err := c.version(ctx, commit)
	if err != nil {
		return err
	}
	has := r.settings(own)
	if has == nil || sameSettings(has, r.settings(c.requested)) {
		d.edited = has == nil
		return nil
	}
	fork := c.fork
	if c.Selection.Setting {
		if fork, err = c.mergeBase(ctx, commit); err != nil {
			return err
		}
		if fork == c.documents.Revision { // the request is older than the Unit's document; Guards.NotOlder decides whether that is allowed
			d.edited = true
			return nil
		}
	}
	changed, err := c.changesDocuments(ctx, r, r.former(own), fork)
	if err != nil || !changed {
		d.kept = own
		return err
	}
	d.edited = true
	return c.checkDocuments(ctx, r, own)
}

// checkDocuments refuses a patch whose history lacks the target's version of a root's document or of the Environment. It searches for
// each separately, because a squash may have brought them in different commits.
func (c *chooser) checkDocuments(ctx context.Context, r root, own *builder.Version) error {
	commit := own.Documents.Revision
	for _, part := range []struct {
		file    string
		content func(*builder.Version) *document.Node
	}{{r.file(own), r.spec}, {own.Environment.File, environmentValues}} {
		known, err := c.startedFrom(ctx, commit, []string{part.file}, func(at *gitstate.Snapshot) (bool, error) {
			then, err := c.version(ctx, at.Revision())
			return sameSettings(part.content(own), part.content(then)), err
		})
		if err != nil {
			return err
		}
		if !known {
			return c.mergeError("documents", commit)
		}
	}
	return nil
}

func environmentValues(v *builder.Version) *document.Node {
	if v == nil {
		return nil
	}
	return v.Environment.ReferenceValue()
}

// changesDocuments reports whether the request has changed a root since a fork point, under its present or its former name.
func (c *chooser) changesDocuments(ctx context.Context, r, former root, fork string) (bool, error) {
	before, err := c.version(ctx, fork)
	if err != nil {
		return false, err
	}
	if r.settings(before) == nil && r.settings(c.requested) == nil {
		r = former
	}
	return !sameSettings(r.settings(before), r.settings(c.requested)), nil
}

// decideText decides whether a Stack's Unit keeps its template text, and records that in d.
func (c *chooser) decideText(ctx context.Context, name string, d *decision) error {
	from := c.requested
	if d.kept != nil {
		from = d.kept
	}
	s := c.stackFor(from, resource.StackOf(name))
	if s == nil {
		return nil
	}
	d.template = s.Spec.Get("template").Str()
	current, err := c.textOf(ctx, c.Target.State, name)
	if err != nil || current == nil || current.Name != d.template {
		d.edited = true
		return err
	}
	t := c.requested.Template(d.template)
	if t == nil || hasText(current, *t) {
		d.text = current
		return nil
	}
	keeps, err := c.keepsText(ctx, t)
	if err != nil || keeps {
		d.text = current
		return err
	}
	d.edited = d.edited || !t.Spec.Has("source")
	if c.Selection.Setting || t.Spec.Has("source") {
		return nil
	}
	return c.checkText(ctx, name, t, current)
}

// stackFor returns the document in v for a Stack of the target: the one with its name, or the one that renames it. It may be nil.
func (c *chooser) stackFor(v *builder.Version, name string) *desired.StackInput {
	if s := v.Stack(name); s != nil || name == "" {
		return s
	}
	for i, s := range v.Documents.Stacks {
		if s.Spec.Get("movedFrom").Str() == name {
			return &v.Documents.Stacks[i]
		}
	}
	return nil
}

// keepsText reports whether a patch leaves the text of a template as the target has it. A hotfix brings the templates that it has
// changed, and a setting only those that the target does not share with the source. A template that comes from a promotion is kept if the
// promoted values are.
func (c *chooser) keepsText(ctx context.Context, t *desired.TemplateInput) (bool, error) {
	origin := t.Spec.Get("source")
	switch {
	case origin.Has("fromPromotion"):
		return c.KeepValues, nil
	case c.Selection.Hotfix:
		changed, err := c.changesText(ctx, t.Name, c.fork)
		return !changed, err
	case origin != nil:
		return !c.ownsTemplate(t), nil
	}
	shared, err := c.storedInSource(t)
	return shared != nil, err
}

// ownsTemplate reports whether a template is in the target's directory.
func (c *chooser) ownsTemplate(t *desired.TemplateInput) bool {
	return strings.HasPrefix(t.File, path.Join(c.Target.Project.EnvironmentsPath, c.Target.Environment)+"/")
}

// changesText reports whether the request has changed the document of a template since a fork point.
func (c *chooser) changesText(ctx context.Context, template, fork string) (bool, error) {
	before, err := c.version(ctx, fork)
	was := before.Template(template)
	is := c.requested.Template(template)
	return is != nil && (was == nil || !document.Equal(was.Spec, is.Spec)), err
}

// checkText refuses a hotfix that edits a template without having started from the text that a Unit currently has.
func (c *chooser) checkText(ctx context.Context, name string, t *desired.TemplateInput, current *observed.Root) error {
	commit := c.origin(name).Document
	if commit == "" {
		return nil
	}
	known, err := c.startedFrom(ctx, commit, []string{t.File}, func(at *gitstate.Snapshot) (bool, error) {
		then, err := c.version(ctx, at.Revision())
		return digestOf(then.Template(t.Name), current) == textDigest(current), err
	})
	if err != nil || known {
		return err
	}
	return c.mergeError("template "+t.Name, commit)
}

// version returns the documents of the request as they are at a commit. It returns nil if the commit is "" or no longer exists, or if
// its documents are invalid.
func (c *chooser) version(ctx context.Context, commit string) (*builder.Version, error) {
	if v, known := c.versions[commit]; known || commit == "" {
		return v, nil
	}
	request := c.Trial.Request
	request.SourceRevision = commit
	v, err := c.reader.ReadVersion(ctx, c.Target.Scope, request)
	if unreachable(ctx, err) {
		return nil, err
	}
	c.versions[commit] = v
	return v, nil
}

// unreachable reports whether an error is a failed fetch or a cancellation, and so does not prove that a commit is missing.
func unreachable(ctx context.Context, err error) bool {
	return err != nil && (errors.As(err, new(*transport.FetchError)) || ctx.Err() != nil)
}
