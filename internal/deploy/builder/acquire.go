package builder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// acquire returns documents with the content of the StackTemplates that name an external source: a Git repository, or the promotion in
// progress. It does not fetch a template that has its content. Beside an error, it returns docs.
func (b *Builder) acquire(ctx context.Context, view *environment.View, docs *Documents) (*Documents, error) {
	roots, err := view.State.Roots.All()
	if err != nil {
		return docs, err
	}
	var errs []error
	var kept []desired.TemplateInput
	for _, t := range docs.Templates {
		from := t.Spec.Get("source")
		current := roots.Template(t.Name)
		var err error
		switch {
		case from == nil:
			// An inline template has its content already.
		case from.Has("fromGit"):
			g := &gitTemplate{reader: b.reader, view: view, input: &t, from: from.Get("fromGit"), current: current}
			err = g.read(ctx, b.Request.Untrusted)
		case b.Promoting != nil:
			err = fromPromotion(b.Promoting.From, &t, from.Get("fromPromotion"))
		case t.Implied && current != nil:
			// Only a Stack names this template, and there is no promotion to take it from. Drop it, so that the stored one is used.
			continue
		case b.Request.AfterPromotion && current != nil:
			reuseTemplate(&t, current)
		default:
			err = &document.Error{File: t.File, Line: from.Line, Column: from.Column, Pointer: "/spec/source/fromPromotion",
				Message: "a template is taken from a promotion only by promote",
				Fix:     "run the operation promote, or apply the Stack alone once the template was promoted"}
		}
		errs = append(errs, err)
		kept = append(kept, t)
	}
	if err := errors.Join(errs...); err != nil {
		return docs, err
	}
	return docs.WithTemplates(kept), nil
}

// reuseTemplate gives t the content and the origin of the template that the environment already has.
func reuseTemplate(t *desired.TemplateInput, current *observed.Root) {
	from := current.Acquisition()
	t.Spec = current.Spec
	t.DocumentDigest = from.Get("documentDigest").Str()
	t.Acquired = &desired.Acquisition{File: current.Path, Requested: from.Get("requestedSource"),
		Resolved: from.Get("resolvedSource"), Context: current.SourceContext()}
}

// readDocument reads a regular file of a commit; links are not followed.
func readDocument(commit *gitstate.Snapshot, path string) ([]byte, error) {
	info, err := commit.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errors.New("the file does not exist")
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("is not a regular file")
	}
	if err := document.CheckSize(path, info.Size()); err != nil {
		return nil, err
	}
	return commit.ReadFile(path)
}

// inlineTemplate decodes an external template. It must have inline content and the requested name.
func inlineTemplate(file string, data []byte, name string) (*resource.AuthoredRoot, error) {
	template, err := resource.DecodeAuthoredRoot("StackTemplate", file, data)
	switch {
	case err != nil:
		return nil, err
	case template.Name != name:
		return nil, &document.Error{File: file, Pointer: "/metadata/name",
			Message: fmt.Sprintf("is %q, but the template that takes it is %q", template.Name, name), Fix: "give both the same name"}
	case template.Spec.Has("source"):
		return nil, &document.Error{File: file, Pointer: "/spec/source",
			Message: "an external template cannot have a source of its own", Fix: "refer to that source directly"}
	}
	return template, nil
}

// fromPromotion copies a Stack's template from the promoted state.
func fromPromotion(source *desired.Promotion, t *desired.TemplateInput, from *document.Node) error {
	name := from.Get("stack").Str()
	taken, err := source.Template(name, t.Name)
	if err != nil {
		at := from.Get("stack")
		return &document.Error{File: t.File, Line: at.Line, Column: at.Column, Pointer: "/spec/source/fromPromotion/stack",
			Message: err.Error(), Fix: "name a Stack of the promoted environment whose template has the same name"}
	}
	t.Spec = taken.Spec
	t.DocumentDigest = taken.DocumentDigest
	t.Acquired = taken.Acquired
	return nil
}

// FetchTemplates returns the documents with the content of their StackTemplates from Git, without expanding any Stack. It drops the
// templates that only a promotion can supply.
func (b *Builder) FetchTemplates(ctx context.Context, view *environment.View) (*Documents, error) {
	promoted := func(t desired.TemplateInput) bool { return t.Spec.Get("source").Has("fromPromotion") }
	return b.acquire(ctx, view, b.documents.WithTemplates(without(b.documents.Templates, promoted)))
}
