package adopt

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Terragrunt's files are full of functions, includes and commands, and only Terragrunt knows what comes of them. It writes that beside each
// terragrunt.hcl when it is asked to.
const (
	renderedFile  = "terragrunt.rendered.json"
	renderCommand = "terragrunt render --all --json --with-metadata --write"
	// terragruntStack is the directory of the units that it makes of a terragrunt.stack.hcl.
	terragruntStack = ".terragrunt-stack"
)

// A terragruntUnit is what Terragrunt says of a root module that it runs in one of its units.
type terragruntUnit struct {
	rendered *document.Node
	backend  string // its type
}

// terragruntRoots are the root modules that Terragrunt runs, one for each of its units: several may have one module. Of those that are missing
// it has not written yet what it knows.
func terragruntRoots(tree config.Tree, dirs []string, module func(dir string) *config.Module) (roots []*root, missing, notes []string) {
	for _, dir := range dirs {
		rendered, err := read(tree, path.Join(dir, renderedFile))
		if err != nil {
			ofOthers := slices.ContainsFunc(dirs, func(other string) bool { return below(other, dir) })
			if !ofOthers { // else it is the configuration of those
				missing = append(missing, dir)
			}
			continue
		}
		source := told(rendered, "terraform").Get("source").Str()
		at := moduleOf(tree, dir, source)
		m := module(at)
		switch {
		case at == "":
			notes = append(notes, fmt.Sprintf("%s: its module is %s, and a Unit has its files in this repository: copy the module, name the copy in terraform.source, and render and init again", dir, source))
		case source == "" && !m.Complete: // a configuration for others
		case !m.Complete:
			notes = append(notes, fmt.Sprintf("%s: its module %s cannot be read as Terraform; run terraform validate there, and init again", dir, at))
		default:
			state := told(rendered, "remote_state")
			settings, secret := backendSettings(state.Get("config"))
			for _, name := range secret {
				notes = append(notes, fmt.Sprintf("%s: the backend's %s looks like a secret, and documents are in Git: give it to the job, as the variable that the backend knows", dir, name))
			}
			roots = append(roots, &root{
				dir: at, home: dir, module: m, tree: tree, settings: settings,
				terragrunt: &terragruntUnit{rendered: rendered, backend: state.Get("backend").Str()},
			})
		}
	}
	if len(missing) > 0 {
		notes = append(notes, fmt.Sprintf("%s: Terragrunt knows the inputs and the state, so there is no Unit yet: run %s, and init again", wording.Some(missing, 3), renderCommand))
	}
	if len(roots) > 0 {
		notes = append(notes, renderedFile+" holds values in clear, secrets too: remove these files before you commit")
	}
	return roots, missing, append(notes, leftToTerragrunt(roots)...)
}

func read(tree config.Tree, file string) (*document.Node, error) {
	data, err := tree.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return document.Decode(file, data)
}

// told is a part of what Terragrunt says. With metadata it comes with the name of the file that it is from.
func told(n *document.Node, keys ...string) *document.Node {
	for _, key := range keys {
		n = n.Get(key)
		if from := n.Get("metadata"); n.Has("metadata") && n.Has("value") && len(n.Fields()) == 2 &&
			(from.IsNull() || from.Has("found_in_file")) {
			n = n.Get("value")
		}
	}
	return n
}

// moduleOf is the directory of a unit's module, "" when that is not in the repository.
func moduleOf(tree fs.FS, dir, source string) string {
	source, _, _ = strings.Cut(source, "?")
	switch {
	case source == "":
		return dir
	case filepath.IsAbs(source):
		return here(tree, source)
	case strings.HasPrefix(source, "."):
		if at := path.Join(dir, filepath.ToSlash(source)); fs.ValidPath(at) {
			return at
		}
	}
	return ""
}

// here finds what a path names that is absolute on the machine where Terragrunt ran, which may have another clone.
func here(tree fs.FS, name string) string {
	for rest := strings.Trim(path.Clean(filepath.ToSlash(name)), "/"); rest != ""; _, rest, _ = strings.Cut(rest, "/") {
		if _, err := fs.Stat(tree, rest); err == nil {
			return rest
		}
	}
	return ""
}

// backendSettings are those that a Unit gives to terraform init, which reads lists and objects as HCL, of which JSON is a part. Secret ones are
// left out, and named.
func backendSettings(config *document.Node) (settings *document.Node, secret []string) {
	settings = document.NewMap()
	for _, name := range membersOf(config) {
		value := config.Get(name)
		switch {
		case value.IsNull(), ofTerragrunt[name]:
		case name != "key" && looksSecret(name, value):
			secret = append(secret, name)
		case value.Kind == document.Map, value.Kind == document.List:
			settings = settings.With(name, document.NewString(string(document.CanonicalJSON(value))))
		default:
			settings = settings.With(name, value)
		}
	}
	return settings, secret
}

// ofTerragrunt are the settings of remote_state by which Terragrunt makes buckets, tables and accounts. A backend refuses them.
var ofTerragrunt = map[string]bool{
	"s3_bucket_tags": true, "dynamodb_table_tags": true, "accesslogging_bucket_tags": true, "skip_bucket_versioning": true,
	"skip_bucket_ssencryption":  true,
	"skip_bucket_accesslogging": true, "skip_bucket_root_access": true, "skip_bucket_enforced_tls": true,
	"skip_bucket_public_access_blocking": true,
	"disable_bucket_update":              true, "enable_lock_table_ssencryption": true, "disable_aws_client_checksums": true,
	"accesslogging_bucket_name":                         true,
	"accesslogging_target_object_partition_date_source": true, "accesslogging_target_prefix": true, "skip_accesslogging_bucket_acl": true,
	"skip_accesslogging_bucket_enforced_tls": true, "skip_accesslogging_bucket_public_access_blocking": true,
	"skip_accesslogging_bucket_ssencryption": true,
	"bucket_sse_algorithm":                   true, "bucket_sse_kms_key_id": true,
	// gcs
	"project": true, "location": true, "gcs_bucket_labels": true, "skip_bucket_creation": true, "enable_bucket_policy_only": true,
	// azurerm
	"account_tier": true, "account_replication_type": true, "account_kind": true, "access_tier": true, "tags": true,
	"skip_resource_group_creation":  true,
	"skip_storage_account_creation": true, "skip_container_creation": true, "skip_versioning": true, "enable_soft_delete": true,
	"soft_delete_retention_days": true, "allow_blob_public_access": true, "msi_resource_id": true,
}

// leftToTerragrunt names what Terragrunt does whenever it runs a module, and gitopsctr does not.
func leftToTerragrunt(roots []*root) (notes []string) {
	places := map[string][]string{} // by what is to be done there
	add := func(place, format string, args ...any) {
		if what := fmt.Sprintf(format, args...); !slices.Contains(places[what], place) {
			places[what] = append(places[what], place)
		}
	}
	for _, r := range roots {
		if b := r.terragrunt.backend; b != "" && r.module.Backend == nil {
			add(r.dir, "Terragrunt generates the backend block; write terraform { backend %q {} } into a file there, the settings are in the Units", b)
		}
		for _, name := range membersOf(told(r.terragrunt.rendered, "generate")) {
			block := told(r.terragrunt.rendered, "generate", name)
			file := block.Get("path").Str()
			if _, err := fs.Stat(r.tree, path.Join(r.dir, file)); err != nil && !block.Get("disable").Bool {
				add(r.dir, "Terragrunt generates %s; write there what the module needs of it", file)
			}
		}
		for _, kind := range []string{"extra_arguments", "before_hook", "after_hook"} {
			for _, name := range membersOf(told(r.terragrunt.rendered, "terraform").Get(kind)) {
				add(r.home, "gitopsctr does not do what %s %q says; values belong into the Units, commands into steps of the job", kind, name)
			}
		}
	}
	for _, what := range slices.Sorted(maps.Keys(places)) {
		slices.Sort(places[what])
		notes = append(notes, wording.List(places[what])+": "+what)
	}
	return notes
}

func membersOf(n *document.Node) (names []string) {
	if n.IsNull() {
		return nil
	}
	for _, f := range n.Fields() {
		names = append(names, f.Key)
	}
	return names
}
