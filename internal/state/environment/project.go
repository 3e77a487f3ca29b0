package environment

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A Project is the Project document of a tree, and the file that holds it.
type Project struct {
	*resource.Project
	File string
	tree *authored.Tree
}

// LoadProject reads the Project document of a tree.
func LoadProject(tree *authored.Tree) (Project, error) {
	p, file, err := resource.FindProject(tree, tree.Home())
	if errors.Is(err, resource.ErrNoProject) {
		if others := otherProjects(tree); len(others) > 0 {
			err = fmt.Errorf("%s has no Project file, gitopsctr.yaml; there are Projects in %s: run in one of these directories, or name it with --repository (the input working-directory)",
				tree.Home(), wording.List(others))
		}
	}
	if err != nil {
		return Project{}, err
	}
	p.EnvironmentsPath = path.Join(tree.Home(), p.EnvironmentsPath)
	p.StackTemplatesPath = path.Join(tree.Home(), p.StackTemplatesPath)
	return Project{Project: p, File: file, tree: tree}, nil
}

// IsDocument reports whether a path is that of a document of the Project, in any environment. The file need not exist.
func (p Project) IsDocument(file string) bool {
	if !authored.IsDocument(file) {
		return false
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(file, p.EnvironmentsPath+"/"), "/")
	if file == p.File || slices.Contains(resource.Representations(path.Join(p.EnvironmentsPath, name, "environment")), file) {
		return true
	}
	return slices.ContainsFunc(p.Collections(name), func(dir string) bool { return strings.HasPrefix(file, dir+"/") })
}

// Collections returns the directories with the Units, Stacks and StackTemplates of an environment.
func (p Project) Collections(name string) []string {
	return append(authored.Collections(p.EnvironmentsPath, name), authored.TemplatesOf(p.EnvironmentsPath, name, p.StackTemplatesPath)...)
}

// Load reads the document of the named environment from a tree, and returns it with its file.
func Load(tree *authored.Tree, p Project, name string) (*resource.Environment, string, error) {
	if err := resource.CheckName(name); err != nil {
		return nil, "", fmt.Errorf("environment %q: %w", name, err)
	}
	stem := path.Join(p.EnvironmentsPath, name, "environment")
	file, err := authored.Find(tree, stem)
	if err != nil {
		return nil, "", err
	}
	if file == "" {
		return nil, "", missingEnvironment(tree, p, stem, name)
	}
	data, err := tree.ReadFile(file)
	if err != nil {
		return nil, "", err
	}
	env, err := resource.DecodeEnvironment(file, data, name)
	return env, file, err
}

// Names returns the visible directories below environmentsPath. It includes broken links, which Load reports.
func Names(tree *authored.Tree, p Project) ([]string, error) {
	entries, err := tree.ReadDir(p.EnvironmentsPath)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list %s: %w", p.EnvironmentsPath, err)
	}
	var names []string
	for _, entry := range entries {
		if (entry.IsDir() || entry.Type()&fs.ModeSymlink != 0) && !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// OpenAt returns the scope of an environment as a tree configures it.
func OpenAt(tree *authored.Tree, p Project, name string) (*Scope, error) {
	env, _, err := Load(tree, p, name)
	if err != nil {
		return nil, err
	}
	refs, err := p.Refs(env, resource.RefOverrides{})
	if err != nil {
		return nil, err
	}
	return &Scope{Target: Target{Environment: name}, Project: p, Configuration: env, Refs: refs}, nil
}

// A missingEnvironmentError reports that an environment has no document.
type missingEnvironmentError struct {
	stem    string
	problem *document.Error
}

func (e *missingEnvironmentError) Error() string { return e.problem.Error() }

// Unwrap returns the error with its position.
func (e *missingEnvironmentError) Unwrap() error { return e.problem }

// IsMissing reports whether an error means that an environment has no document.
func IsMissing(err error) bool { return errors.As(err, new(*missingEnvironmentError)) }

// missingEnvironment returns the error for an environment without a document. Its remedy lists the existing environments.
func missingEnvironment(tree *authored.Tree, p Project, stem, name string) error {
	fix := "create it: gitopsctr create environment " + name
	known, err := Names(tree, p)
	known = slices.DeleteFunc(known, func(other string) bool { return other == name })
	if err == nil && len(known) > 0 {
		fix = DidYouMean(name, known) + "there are " + wording.Some(known, maxListed) + "; or " + fix
	}
	return &missingEnvironmentError{stem, &document.Error{File: stem + ".yaml",
		Message: fmt.Sprintf("environment %q has no document", name), Fix: fix}}
}

// notCheckedOut returns an error if the missing document is in the HEAD commit, as after a sparse checkout. It returns nil if
// HEAD cannot be read, because it only improves a message.
func (r *Repository) notCheckedOut(ctx context.Context, missing *missingEnvironmentError) error {
	head, err := r.Store.Resolve(ctx, "HEAD")
	if err != nil {
		return nil
	}
	tree, err := r.Store.SourceSnapshot(ctx, head)
	if err != nil {
		return nil
	}
	for _, file := range resource.Representations(missing.stem) {
		if tree.BlobID(file) != "" {
			return &document.Error{File: file,
				Message: "is in the commit, but not in the checkout, and configuration is read from the checkout",
				Fix:     "add it to the sparse checkout (git sparse-checkout add, or disable), or restore the file"}
		}
	}
	return nil
}

// DidYouMean suggests a similar known name, or returns "".
func DidYouMean(name string, known []string) string {
	if near := wording.Nearest(name, known); near != "" {
		return wording.Suggestion(near) + " "
	}
	return ""
}

// maxListed limits the names in a message.
const maxListed = 10

// LoadTemplate returns the document of a StackTemplate that an environment uses, or nil if the tree has none.
func LoadTemplate(tree *authored.Tree, p Project, env, name string) (*resource.AuthoredRoot, error) {
	file, err := authored.FindTemplate(tree, authored.TemplatesOf(p.EnvironmentsPath, env, p.StackTemplatesPath), name)
	if file == "" || err != nil {
		return nil, err
	}
	data, err := tree.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return resource.DecodeAuthoredRoot("StackTemplate", file, data)
}
