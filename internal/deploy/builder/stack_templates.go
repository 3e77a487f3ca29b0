package builder

import (
	"errors"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// addImpliedTemplates adds the StackTemplates that the environment's Stacks name, from its own directory or the Project's.
func (docs *Documents) addImpliedTemplates(tree *authored.Tree, s *environment.Scope) error {
	wanted := map[string]bool{}
	for _, st := range docs.Stacks {
		wanted[st.TemplateName()] = true
	}
	for _, t := range docs.Templates {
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
		if err != nil {
			errs = append(errs, err)
			continue
		}
		t, err := templateInput(file, n, data)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		t.Implied = true
		docs.Templates = append(docs.Templates, *t)
	}
	return errors.Join(errs...)
}

// checkListedTemplates refuses the listed Stacks whose template is neither among the documents nor in the environment's directories.
func (docs *Documents) checkListedTemplates(tree *authored.Tree, s *environment.Scope) error {
	dirs := authored.TemplatesOf(s.Project.EnvironmentsPath, s.Environment, s.Project.StackTemplatesPath)
	version := &Version{Documents: docs}
	var errs []error
	for _, st := range docs.Stacks {
		if !st.IsListed() || version.Template(st.Name) != nil {
			continue
		}
		file, err := authored.FindTemplate(tree, dirs, st.Name)
		if err == nil && file == "" {
			err = authored.MissingTemplate(st.File, st.Spec.Get("template"), s.Project.StackTemplatesPath, "correct the name, or create it")
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
