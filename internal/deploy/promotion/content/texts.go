package content

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The "text" of a StackTemplate is its content. An environment stores one text per template, but not all Units run that text. A Unit that
// was rolled back or left out of a promotion keeps a document that was expanded from an earlier one.
//
// A desired Stack has the digest of its present expansion, or projection, and for each Unit the digest of the projection that the Unit
// was made from. If the two differ, the Unit's text is in the earlier desired commit at which the Stack had that projection.

// textOf returns the desired template that a Stack's Unit was made from, or for which it waits. It is nil if the state does not have
// the Stack, or its history does not have the projection.
func (c *comparer) textOf(ctx context.Context, state *observed.State, unit string) (*observed.Root, error) {
	roots, err := state.Roots.All()
	owner := roots.Stack(resource.StackOf(unit))
	if err != nil || owner == nil {
		return nil, err
	}
	if followsStack(state, unit) {
		return roots.Template(owner.TemplateName()), nil
	}
	projection := owner.Binding(path.Base(unit)).Get("sourceProjectionDigest").Str()
	if text, known := c.texts[projection]; known {
		return text, nil
	}
	c.texts[projection], err = c.findText(ctx, state.Desired.Revision, owner.Name, projection)
	return c.texts[projection], err
}

// followsStack reports whether a Unit has the present projection of its Stack, or gets it once its producers have run.
func followsStack(state *observed.State, unit string) bool {
	roots, _ := state.Roots.All() // the build reports an unreadable root
	owner := roots.Stack(resource.StackOf(unit))
	local := path.Base(unit)
	if owner == nil || state.Blocks[unit] != "" {
		return true
	}
	return owner.Binding(local) == nil || stack.IsBound(owner.Spec, local)
}

// findText searches the history of a desired branch for a projection of a Stack, and returns the template of that commit, or nil.
func (c *comparer) findText(ctx context.Context, head, name, projection string) (text *observed.Root, err error) {
	tried := map[string]bool{}
	err = c.reader.Store.History.Walk(ctx, head, func(at *gitstate.Snapshot) (bool, error) {
		file := fileIn(at, resource.StacksPath, name)
		if file == "" || tried[at.BlobID(file)] {
			return true, nil
		}
		tried[at.BlobID(file)] = true
		then := rootIn(at, "Stack", file)
		if then == nil || then.ProjectionIdentity().Get("projectionDigest").Str() != projection {
			return true, nil
		}
		text = rootIn(at, "StackTemplate", fileIn(at, resource.StackTemplatesPath, then.TemplateName()))
		return false, nil
	})
	return text, err
}

// sameWith reports whether a Stack's Unit expands to the same result with the template texts own and other. Comparing the texts is not
// enough: a Unit that an edit does not affect counts as running the new text, while the other Units of its Stack may keep the earlier
// one.
func sameWith(state *observed.State, environment *resource.Environment, unit string, own, other *observed.Root) bool {
	if own == nil || other == nil {
		return false
	}
	if textDigest(own) == textDigest(other) {
		return true
	}
	roots, _ := state.Roots.All() // textOf has read them
	owner := roots.Stack(resource.StackOf(unit))
	if owner == nil {
		return false
	}
	environment = environmentOf(state, owner, environment)
	var declared []stack.Unit
	for _, text := range []*observed.Root{own, other} {
		t := desired.TemplateInput{File: text.Path, Name: text.Name}.WithText(text)
		units, _ := expand(t, environment, owner.Path, owner.Name, owner.Spec) // a text that does not fit declares nothing
		declared = append(declared, slices.DeleteFunc(units, func(u stack.Unit) bool { return u.Name != path.Base(unit) })...)
	}
	return len(declared) == 2 && declared[0].Equal(declared[1])
}

// environmentOf returns the Environment that a desired Stack is projected with, or else the present one.
func environmentOf(state *observed.State, s *observed.Root, present *resource.Environment) *resource.Environment {
	file := stack.ContextPath(s.ContextDigest())
	data, _ := state.Desired.Tree.ReadFile(file) // a missing record does not decode, and the build reports it
	recorded, err := stack.DecodeContext(file, present.Name, data)
	if err != nil {
		return present
	}
	environment, err := resource.DecodeEnvironment(recorded.EnvironmentFile, recorded.EnvironmentBytes, present.Name)
	if err != nil {
		return present
	}
	return environment
}

// fileIn returns the path of a Stack or StackTemplate in a desired commit, or "".
func fileIn(at *gitstate.Snapshot, collection, name string) string {
	file, _ := resource.Representation(collection+"/"+name, func(file string) bool { return at.BlobID(file) != "" }) // several count as none
	return file
}

// rootIn returns a Stack or StackTemplate of a desired commit, or nil if it cannot be read.
func rootIn(at *gitstate.Snapshot, kind, file string) *observed.Root {
	data, err := at.ReadFile(file)
	if err != nil {
		return nil
	}
	r, err := resource.DecodeRoot(kind, file, data)
	if err != nil {
		return nil
	}
	return &observed.Root{Root: *r, Name: r.Metadata.Name, Path: file, Blob: at.BlobID(file)}
}

// textDigest returns the content digest of a desired template, or "" for nil.
func textDigest(stored *observed.Root) string {
	if stored == nil {
		return ""
	}
	return stored.ContentDigest()
}

// digestOf returns the content digest that a template document would get in place of stored, which may be nil. It is "" if the
// document is nil, invalid or has no text of its own.
func digestOf(t *desired.TemplateInput, stored *observed.Root) string {
	content := contentOf(t, stored)
	if content == nil {
		return ""
	}
	return resource.TemplateContentDigest(content)
}

// hasText reports whether a desired template, which may be nil, has the text of a valid document.
func hasText(stored *observed.Root, t desired.TemplateInput) bool {
	return stored != nil && textDigest(stored) == digestOf(&t, stored)
}

// expand returns the Units that a template declares for the Stack with the given file, name and spec.
func expand(t desired.TemplateInput, environment *resource.Environment, file, name string, spec *document.Node) ([]stack.Unit, error) {
	content, err := stack.NewTemplate(t.File, t.Name, t.Spec)
	if err != nil {
		return nil, err
	}
	return content.For(environment, file, name, spec).Expand()
}

// storedInSource returns the source's copy of a template that both environments take from the same file, or nil.
func (c *comparer) storedInSource(t *desired.TemplateInput) (*observed.Root, error) {
	p := c.Target.Project
	if t.Spec.Has("source") || c.ownsTemplate(t) {
		return nil, nil
	}
	file, err := authored.FindTemplate(c.documents.Source, authored.TemplatesOf(p.EnvironmentsPath, c.From.Environment, p.StackTemplatesPath), t.Name)
	if err != nil {
		return nil, err
	}
	roots, err := c.source.Roots.All()
	stored := roots.Template(t.Name)
	if err != nil || stored == nil {
		return nil, err
	}
	origin := stored.RequestedSource()
	usesOtherFile := file != "" && file != t.File && !origin.Has("fromPromotion")
	if origin.Has("fromGit") || usesOtherFile {
		return nil, nil
	}
	return stored, nil
}

// storedInTarget returns a desired template of the target, or nil.
func (c *comparer) storedInTarget(name string) *observed.Root {
	roots, _ := c.Target.State.Roots.All() // the build reports an unreadable root
	return roots.Template(name)
}

// ownsTemplate reports whether a template is in the target's directory.
func (c *comparer) ownsTemplate(t *desired.TemplateInput) bool {
	return strings.HasPrefix(t.File, path.Join(c.Target.Project.EnvironmentsPath, c.Target.Environment)+"/")
}

// templateOf returns the template of a Unit among the documents, or nil.
func (c *comparer) templateOf(u *unit) *desired.TemplateInput {
	documents := &builder.Version{Documents: c.documents}
	if s := documents.Stack(resource.StackOf(u.Name())); s != nil {
		return documents.Template(s.TemplateName())
	}
	return nil
}

// stacksOf returns the Stacks among the documents that use a template.
func (c *comparer) stacksOf(template string) []desired.StackInput {
	return slices.DeleteFunc(slices.Clone(c.documents.Stacks), func(s desired.StackInput) bool { return s.TemplateName() != template })
}
