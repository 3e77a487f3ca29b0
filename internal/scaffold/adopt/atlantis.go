package adopt

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

const defaultWorkspace = "default"

// atlantisWorkspaces are the workspaces in which Atlantis runs a directory, by its path.
func atlantisWorkspaces(tree config.Tree) map[string][]string {
	found := map[string][]string{}
	file, err := read(tree, "atlantis.yaml")
	if err != nil || file.Get("projects") == nil {
		return found // without projects Atlantis runs all in the default workspace, as gitopsctr does
	}
	for _, p := range file.Get("projects").Items() {
		dir, workspace := path.Clean(p.Get("dir").Str()), cmp.Or(p.Get("workspace").Str(), defaultWorkspace)
		if !slices.Contains(found[dir], workspace) {
			found[dir] = append(found[dir], workspace)
		}
	}
	return found
}

// inWorkspaces makes a root of each workspace in which Atlantis runs one.
func inWorkspaces(tree config.Tree, roots []*root) (all []*root, notes []string) {
	workspaces := atlantisWorkspaces(tree)
	for _, r := range roots {
		if r.terragrunt != nil || len(workspaces[r.dir]) == 0 {
			all = append(all, r)
			continue
		}
		for _, workspace := range workspaces[r.dir] {
			u, note := r.in(workspace)
			u.readValues(path.Join(r.dir, "env", workspace+".tfvars")) // Atlantis passes this file by itself
			if all = append(all, u); note != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return all, notes
}

// in is the root in a workspace. A Unit is in the default one, and has the state of another by a setting of the backend.
func (r *root) in(workspace string) (u *root, note string) {
	c := *r
	if workspace == defaultWorkspace || r.module.Backend == nil {
		return &c, ""
	}
	c.home = path.Join(r.dir, workspace)
	name, value := stateOf(r.module.Backend, workspace)
	if name == "" {
		return &c, fmt.Sprintf("%s: Atlantis runs it in the workspace %s, and its backend %q has no setting for that: set TF_WORKSPACE=%s in the job that runs this Unit",
			r.dir, workspace, r.module.Backend.Type, workspace)
	}
	c.settings = document.NewMap(document.NewField(name, document.NewString(value)))
	module, backend := *r.module, *r.module.Backend
	backend.Settings = maps.Clone(backend.Settings)
	backend.Settings[name] = value
	module.Backend, c.module = &backend, &module
	if module.AsksWorkspace {
		note = r.dir + ": it asks for terraform.workspace, which is always default here; take a variable in its place, and give each Unit the value that it had"
	}
	return &c, note
}

// stateOf is the setting by which the default workspace has the state of another one, "" where there is none.
func stateOf(b *config.Backend, workspace string) (name, value string) {
	switch {
	case b.Type == "s3" && b.Settings["key"] != "" && !b.Unknown["workspace_key_prefix"]:
		return "key", cmp.Or(b.Settings["workspace_key_prefix"], "env:") + "/" + workspace + "/" + b.Settings["key"]
	case b.Type == "local" && filepath.IsAbs(b.Settings["workspace_dir"]):
		return "path", path.Join(b.Settings["workspace_dir"], workspace, "terraform.tfstate")
	}
	return "", ""
}
