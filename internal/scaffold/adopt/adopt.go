// Package adopt proposes the documents of a repository that has Terraform already: which environments there are, a Unit for each root
// module, and where one reads the state of another.
//
// It looks at files and runs nothing; it knows neither refs nor state. Its central idea is that a proposal must run as it is: where
// something cannot be known, the document says so in a comment, and a note tells the person.
package adopt

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Proposal is what a repository would be as documents.
type Proposal struct {
	// Environments are sorted.
	Environments []string
	// Units are sorted by environment and name.
	Units []scaffold.TerraformUnit
	// Notes are what a person has to look at, a sentence each.
	Notes []string
}

// A root is a directory that people run Terraform in.
type root struct {
	// dir has the module's files. home is the directory that people know it by: dir itself, but for units of Terragrunt.
	dir, home         string
	environment, name string
	module            *config.Module
	// settings of the backend and variables are those that the tool gave to Terraform which ran it until now.
	settings  *document.Node
	variables []scaffold.Variable
	// terragrunt is nil for what other tools run.
	terragrunt *terragruntUnit
	// below are the directories in it that belong to other roots.
	below []string
	tree  config.Tree
}

// environmentNames are what people call environments, in the words of which directories are named.
var environmentNames = []string{
	"dev", "develop", "development", "test", "testing", "qa", "int", "integration", "stage", "staging", "stg", "uat",
	"preprod", "preview", "sandbox",
	"demo", "prod", "prd", "production", "live", "global", "shared", "mgmt", "management",
}

// collecting are directories that only hold others, and say nothing about what is in them.
var collecting = []string{
	"terraform", "tf", "tofu", "opentofu", "infra", "infrastructure", "iac", "environments", "envs", "env", "live", "stacks",
	"roots", "deployments", "deployment", "deploy", "accounts", "projects", "components",
	terragruntStack,
}

// Look finds the root modules of a tree. Those whose directory names no environment belong to fallback; the one at the top of
// an environment is called project.
func Look(tree config.Tree, project, fallback string) (Proposal, error) {
	roots, notes, err := findRoots(tree)
	if err != nil {
		return Proposal{}, err
	}
	p := Proposal{Notes: notes}
	used := map[string]string{}
	for _, r := range roots {
		r.environment, r.name = placed(r.home, project, fallback)
		if at := used[r.environment+"/"+r.name]; at != "" {
			r.name = resourceName(strings.ReplaceAll(r.home, "/", "-"), project)
		}
		used[r.environment+"/"+r.name] = r.home
		if !slices.Contains(p.Environments, r.environment) {
			p.Environments = append(p.Environments, r.environment)
		}
	}
	read := map[*root][]string{}
	for _, r := range roots {
		for _, s := range r.module.RemoteStates {
			if producer := producerOf(roots, r, s); producer != nil {
				read[producer] = append(read[producer], s.Outputs...)
			}
		}
		if r.terragrunt != nil {
			p.Notes = append(p.Notes, r.readInputs(roots, read)...)
		}
	}
	for _, r := range roots {
		u, notes := r.unit(roots, read[r])
		p.Units, p.Notes = append(p.Units, u), append(p.Notes, notes...)
	}
	slices.Sort(p.Environments)
	slices.SortFunc(p.Units, func(a, b scaffold.TerraformUnit) int {
		return cmp.Or(strings.Compare(a.Environment, b.Environment), strings.Compare(a.Name, b.Name))
	})
	return p, nil
}

// Unit proposes the Unit of one directory.
func Unit(tree config.Tree, dir, environment, name string) (scaffold.TerraformUnit, bool) {
	var reader config.Reader
	r := &root{dir: path.Clean(dir), home: path.Clean(dir), environment: environment, name: name, tree: tree,
		module: reader.Module(tree, dir, false)}
	if !r.module.Complete {
		return scaffold.TerraformUnit{}, false
	}
	u, _ := r.unit(nil, nil)
	return u, true
}

// findRoots lists the directories with Terraform files that no other one calls as a module, and that look as if they were run.
func findRoots(tree config.Tree) ([]*root, []string, error) {
	dirs, err := list(tree)
	if err != nil {
		return nil, nil, fmt.Errorf("look for Terraform: %w", err)
	}
	var reader config.Reader
	modules := map[string]*config.Module{}
	read := func(dir string) *config.Module {
		if modules[dir] == nil {
			modules[dir] = reader.Module(tree, dir, dirs.tofu[dir])
		}
		return modules[dir]
	}
	roots, missing, notes := terragruntRoots(tree, dirs.terragrunt, read)
	ran := map[string]bool{}
	for _, r := range roots {
		ran[r.dir] = true
	}
	called := map[string]bool{}
	for dir := range dirs.terraform {
		for _, source := range read(dir).Calls {
			called[path.Join(dir, source)] = true
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(dirs.terraform)) {
		m := read(dir)
		if ran[dir] || m.Backend == nil && (called[dir] || !m.Providers || slices.Contains(strings.Split(dir, "/"), "modules")) {
			continue
		}
		if len(missing) > 0 && m.Backend != nil && len(m.Backend.Settings)+len(m.Backend.Unknown) == 0 {
			continue // Terragrunt knows the settings, and may run it more than once
		}
		if !m.Complete {
			notes = append(notes, dir+": its files cannot be read as Terraform; run terraform validate there, and init again")
			continue
		}
		roots = append(roots, &root{dir: dir, home: dir, module: m, tree: tree})
	}
	roots, more := inWorkspaces(tree, roots)
	notes = append(notes, more...)
	for _, r := range roots {
		for _, other := range roots {
			if below(other.dir, r.dir) {
				r.below = append(r.below, other.dir)
			}
		}
	}
	return roots, notes, nil
}

// A listing is where a tree has which files.
type listing struct {
	terraform, tofu map[string]bool
	// terragrunt are the directories with a terragrunt.hcl, sorted.
	terragrunt []string
}

func list(tree fs.FS) (listing, error) {
	found := listing{terraform: map[string]bool{}, tofu: map[string]bool{}}
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, dir := entry.Name(), path.Dir(file)
		switch {
		case entry.IsDir() && file != "." && passedOver(name):
			return fs.SkipDir
		case entry.IsDir():
		case name == "terragrunt.hcl":
			found.terragrunt = append(found.terragrunt, dir)
		case strings.HasSuffix(name, ".tofu") || strings.HasSuffix(name, ".tofu.json"):
			found.terraform[dir], found.tofu[dir] = true, true
		case strings.HasSuffix(name, ".tf") || strings.HasSuffix(name, ".tf.json"):
			found.terraform[dir] = true
		}
		return nil
	})
	slices.Sort(found.terragrunt)
	return found, err
}

func passedOver(dir string) bool {
	return strings.HasPrefix(dir, ".") && dir != terragruntStack ||
		slices.Contains([]string{"node_modules", "vendor", "examples", "testdata"}, dir)
}

// below tells whether a directory is in another one.
func below(dir, parent string) bool {
	return dir != parent && (parent == "." || strings.HasPrefix(dir, parent+"/"))
}

// placed says which environment a directory is for and what its Unit is called.
func placed(dir, project, fallback string) (environment, name string) {
	environment = fallback
	parts := strings.Split(dir, "/")
	at := slices.IndexFunc(parts, func(part string) bool { return isEnvironment(part) && !isCollecting(part) })
	if at < 0 {
		at = slices.IndexFunc(parts, isEnvironment) // live/dns; in live/dev/dns it only holds the environments
	}
	var rest []string
	for _, part := range parts {
		switch {
		case part == ".":
		case at >= 0 && part == parts[at]: // once, or again below it
			environment = resourceName(part, fallback)
		case isCollecting(part):
		default:
			rest = append(rest, part)
		}
	}
	return environment, resourceName(strings.Join(rest, "-"), project)
}

func isEnvironment(part string) bool { return slices.Contains(environmentNames, strings.ToLower(part)) }

func isCollecting(part string) bool { return slices.Contains(collecting, strings.ToLower(part)) }

// resourceName makes a name of documents of a text, or is the fallback.
func resourceName(text, fallback string) string {
	var b strings.Builder
	for _, r := range strings.ToLower(text) {
		switch {
		case r >= 'a' && r <= 'z' || r >= '0' && r <= '9':
			b.WriteRune(r)
		case b.Len() > 0 && !strings.HasSuffix(b.String(), "-"):
			b.WriteByte('-')
		}
	}
	name := strings.Trim(b.String(), "-")
	if resource.CheckName(name) != nil {
		return fallback
	}
	return name
}

// producerOf is the root whose state a remote state reads, nil when it is none of the repository.
func producerOf(roots []*root, reader *root, s *config.RemoteState) *root {
	for _, r := range roots {
		if r != reader && r.module.Backend.SameState(s.Backend) {
			return r
		}
	}
	return nil
}
