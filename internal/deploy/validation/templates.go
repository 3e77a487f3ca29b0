package validation

import (
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A templateChecker checks StackTemplates, and finds the template that a Stack names. A template is external if its spec.source says
// where to get the content. That content is not fetched here, so the Units of its Stacks stay unknown.
type templateChecker struct {
	tree      *authored.Tree
	layout    layout
	documents *documentReader
	numbers   numberUses
	problems  *problemList
	// analyzeFiles is mode.analyzeFiles.
	analyzeFiles bool

	// byFile caches the results of readTemplate.
	byFile map[string]*stack.Template
}

// checkDirectory checks the StackTemplates of a directory.
func (c *templateChecker) checkDirectory(dir string) {
	c.documents.eachDocument(dir, func(file string, n *document.Node) error {
		template, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
		if err != nil {
			return err
		}
		if err := c.check(template); err != nil {
			return err
		}
		return checkStem(file, template.Name)
	})
}

// check checks a StackTemplate's own content. Plan and apply check external templates.
func (c *templateChecker) check(t *resource.AuthoredRoot) error {
	if from := t.Spec.Path("source", "fromGit"); from != nil {
		return checkRepository(t.File, from.Get("repository"))
	}
	if t.Spec.Has("source") {
		return nil
	}
	content, err := stack.NewTemplate(t.File, t.Name, t.Spec)
	if err != nil {
		return err
	}
	specs, warnings, err := content.Check()
	c.numbers.add(specs...)
	c.problems.warn(warnings...)
	return err
}

// checkRepository refuses an invalid repository URL, and one that contains a password.
func checkRepository(file string, address *document.Node) error {
	problem := func(message, fix string) error {
		return &document.Error{File: file, Line: address.Line, Column: address.Column,
			Pointer: "/spec/source/fromGit/repository", Message: message, Fix: fix}
	}
	if _, err := transport.RepositoryIdentity(address.Str(), ".", ""); err != nil {
		return problem(err.Error(), "")
	}
	if u, err := url.Parse(address.Str()); err == nil && u.User != nil {
		if _, has := u.User.Password(); has || strings.HasPrefix(u.Scheme, "http") {
			return problem("contains a user name or password, visible to every reader of this repository",
				"remove and revoke it, then pass credentials as described in docs/guides/stacks.md")
		}
	}
	return nil
}

// templateOf returns the template of a Stack, or nil if it is missing, invalid or external.
func (c *templateChecker) templateOf(environment string, s *resource.AuthoredRoot) *stack.Template {
	name := s.Spec.Get("template")
	file, err := authored.FindTemplate(c.tree, c.layout.templateDirs(environment), name.Str())
	if file == "" {
		c.problems.warn(&document.Error{File: s.File, Line: name.Line, Column: name.Column, Pointer: "/spec/template",
			Message: fmt.Sprintf("the StackTemplate %q is not in %s", name.Str(), c.layout.templatesPath),
			Fix:     c.missingTemplateFix(environment, name.Str())})
	}
	if err != nil || file == "" {
		return nil
	}
	if _, known := c.byFile[file]; !known {
		c.byFile[file] = c.readTemplate(file)
	}
	return c.byFile[file]
}

// listedTemplate is templateOf for a Stack that its Environment lists. A missing template is then an error.
func (c *templateChecker) listedTemplate(environment string, s *resource.AuthoredRoot) *stack.Template {
	if file, err := authored.FindTemplate(c.tree, c.layout.templateDirs(environment), s.Name); file == "" && err == nil {
		c.problems.fail(authored.MissingTemplate(s.File, s.Spec.Get("template"), c.layout.templatesPath, c.missingTemplateFix(environment, s.Name)))
		return nil
	}
	return c.templateOf(environment, s)
}

// readTemplate returns the template in a file. It returns nil for an external template, and for an invalid one, which checkDirectory
// reports.
func (c *templateChecker) readTemplate(file string) *stack.Template {
	n, err := c.documents.read(file)
	if err != nil {
		return nil
	}
	template, err := resource.AuthoredRootFromNode("StackTemplate", file, n)
	if err != nil || template.Spec.Has("source") {
		return nil
	}
	content, _ := stack.NewTemplate(file, template.Name, template.Spec)
	return content
}

// missingTemplateFix suggests a template of a similar name, or one in a directory that is not read.
func (c *templateChecker) missingTemplateFix(environment, name string) string {
	var known []string
	for _, dir := range c.layout.templateDirs(environment) {
		files, _ := authored.ByName(c.tree, dir) // checkDirectory reports the error
		known = slices.AppendSeq(known, maps.Keys(files))
	}
	if near := wording.Nearest(name, known); near != "" {
		return wording.Suggestion(near)
	}
	fix := "correct the name, or create it"
	if !c.analyzeFiles { // the search is too slow for deployments
		return fix
	}
	eachLikelyDocument(c.tree, ".", nil, func(file, kind string) {
		if stem, _ := authored.Stem(file); kind == "StackTemplate" && stem == name {
			fix = "there is one in " + path.Dir(file) + ": move it, or correct spec.stackTemplatesPath of the Project"
		}
	})
	return fix
}
