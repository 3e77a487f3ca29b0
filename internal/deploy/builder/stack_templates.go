package builder

import (
	"context"
	"errors"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// addOwnTemplates adds the StackTemplates that the environment's Stacks name, from its own directory or the Project's.
func (in *Documents) addOwnTemplates(tree *authored.Tree, s *environment.Scope) error {
	wanted := map[string]bool{}
	for _, st := range in.Stacks {
		wanted[st.Spec.Get("template").Str()] = true
	}
	for _, t := range in.Templates {
		delete(wanted, t.Name)
	}
	if len(wanted) == 0 {
		return nil
	}
	var files []string
	for _, dir := range authored.TemplatesOf(s.Project.EnvironmentsPath, s.Environment, s.Project.StackTemplatesPath) {
		found, err := authored.Documents(tree, dir)
		if err != nil {
			return err
		}
		for _, file := range found {
			if name, _ := authored.Stem(path.Base(file)); wanted[name] {
				files = append(files, file)
			}
		}
		for _, file := range found {
			name, _ := authored.Stem(path.Base(file))
			delete(wanted, name)
		}
	}
	var errs []error
	for _, file := range files {
		data, err := tree.ReadFile(file)
		if err != nil {
			return err
		}
		n, err := document.DecodeAuthored(file, data)
		if err == nil {
			var t *desired.TemplateInput
			if t, err = templateInput(file, n, data); err == nil {
				t.Implied = true
				in.Templates = append(in.Templates, *t)
			}
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// sourceMoved reports whether a Unit pinned to one commit has different inputs at another, or may not keep its pin.
func (b *Builder) sourceMoved(ctx context.Context, d *desired.Declaration, from, to string) (bool, error) {
	usable, err := b.revisionUsable(ctx, from, to)
	if err != nil || !usable {
		return true, err
	}
	return b.sourceDiffers(ctx, d, from, to)
}

// sourceDiffers reports whether a Unit's input files or external inputs differ between two commits.
func (b *Builder) sourceDiffers(ctx context.Context, d *desired.Declaration, from, to string) (bool, error) {
	if from == to {
		return false, nil
	}
	src := d.Unit.Source()
	before, err := b.reader.Analyzer.Index(ctx, from)
	if err != nil {
		return false, err
	}
	now, err := b.reader.Analyzer.Index(ctx, to)
	if err != nil {
		return false, err
	}
	if before.ID(src.Path) != now.ID(src.Path) || len(src.ExtraInputs) > 0 {
		files := func(x *source.Index) ([]source.InputFile, error) {
			selected, err := x.Select(src)
			if err != nil {
				return nil, err
			}
			return b.cache.hasher.Hash(ctx, x, selected)
		}
		was, err := files(before)
		if err != nil {
			return true, nil //nolint:nilerr // the old inputs are unknown
		}
		is, err := files(now)
		if err != nil || !slices.Equal(was, is) {
			return true, nil //nolint:nilerr // reported when the new source is used
		}
	}
	changed, err := b.reader.Analyzer.ChangedParts(ctx, b.externalInputs(d, now), now, from)
	return len(changed) > 0, err
}
