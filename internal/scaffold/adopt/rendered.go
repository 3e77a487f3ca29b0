package adopt

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
)

// Only Terragrunt can compute all values of its configuration, so a conversion reads the file that it renders next to each
// terragrunt.hcl.
const renderedFile = "terragrunt.rendered.json"

// A renderedUnit is the rendered configuration of a Terragrunt unit that is converted to plain Terraform.
type renderedUnit struct {
	document *document.Node
	backend  string // its type
	settings *document.Node
}

// addRenderedRoot adds the root of a rendered unit. Several may share a module.
func (a *adoption) addRenderedRoot(dir string, unit *terragrunt.Unit) {
	rendered, err := read(a.tree, path.Join(dir, renderedFile))
	if err != nil {
		a.notes.add(askRender, dir)
		return
	}
	a.notes.add("these files contain secrets in plain text. Delete them before you commit", renderedFile)
	source := renderedField(rendered, "terraform").Get("source").Str()
	switch at := moduleOf(a.tree, dir, source); {
	case at == "":
		a.notes.add(askExternalModule, dir)
	case a.moduleAt(at).Complete:
		state := renderedField(rendered, "remote_state")
		settings, secret := backendSettings(state.Get("config"))
		r := a.root(at)
		r.home, r.terragrunt = dir, unit
		r.rendered = &renderedUnit{document: rendered, backend: state.Get("backend").Str(), settings: settings}
		a.roots = append(a.roots, r)
		if len(secret) > 0 {
			a.notes.add(noteSecretSetting, r.place(secret...))
		}
	case source != "" || a.moduleDirs[at]:
		a.notes.add(askUnreadable, at)
	}
}

// rendersOtherState reports whether the instance is rendered with another state than an existing converted Unit has.
func (in *instance) rendersOtherState(u ExistingUnit) bool {
	existing := u.Spec.Path("terraform", "backend")
	return in.rendered != nil && slices.ContainsFunc(backendTypes[in.rendered.backend].address, func(name string) bool {
		return existing.Has(name) && existing.Get(name).Str() != in.rendered.settings.Get(name).Str()
	})
}

const askRender = "skipped, because the rendered file is malformed. " +
	"Run terragrunt render --all --json --with-metadata --write, then init again"

const askExternalModule = "skipped, because the module is outside this repository. " +
	"Point terraform.source at a copy here and render again, or delete the rendered files to run Terragrunt in place"

func askGeneratedBackend(backend string) string {
	return fmt.Sprintf("skipped, because Terragrunt generates the backend block. Add terraform { backend %q {} } to the module", backend)
}

func read(tree config.Tree, file string) (*document.Node, error) {
	data, err := tree.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return document.Decode(file, data)
}

// renderedField returns a field of the rendered configuration, without its metadata wrapper.
func renderedField(n *document.Node, keys ...string) *document.Node {
	for _, key := range keys {
		n = n.Get(key)
		if from := n.Get("metadata"); n.Has("metadata") && n.Has("value") && len(n.Fields()) == 2 &&
			(from.IsNull() || from.Has("found_in_file")) {
			n = n.Get("value")
		}
	}
	return n
}

// moduleOf returns the directory of a unit's module, or "" if it is outside the repository.
func moduleOf(tree fs.FS, dir, source string) string {
	source, _, _ = strings.Cut(source, "?")
	switch {
	case source == "":
		return dir
	case filepath.IsAbs(source):
		return inTree(tree, source)
	case strings.HasPrefix(source, "."):
		if at := path.Join(dir, filepath.ToSlash(source)); fs.ValidPath(at) {
			return at
		}
	}
	return ""
}

// inTree maps an absolute path, possibly in another clone, to a path in the tree.
func inTree(tree fs.FS, name string) string {
	for rest := strings.Trim(path.Clean(filepath.ToSlash(name)), "/"); rest != ""; _, rest, _ = strings.Cut(rest, "/") {
		if _, err := fs.Stat(tree, rest); err == nil {
			return rest
		}
	}
	return ""
}

// backendSettings converts remote_state.config to -backend-config values; lists and objects become JSON, which is valid HCL.
// Secret settings are omitted and returned by name.
func backendSettings(config *document.Node) (settings *document.Node, secret []string) {
	settings = document.NewMap()
	for _, name := range fieldNames(config) {
		value := config.Get(name)
		switch {
		case value.IsNull(), terragruntOnly[name]:
		case isSecretSetting(name, value):
			secret = append(secret, name)
		case value.Kind == document.Map, value.Kind == document.List:
			settings = settings.With(name, document.NewString(string(document.CanonicalJSON(value))))
		default:
			settings = settings.With(name, value)
		}
	}
	return settings, secret
}

// terragruntOnly are the remote_state settings with which Terragrunt creates buckets, tables and accounts. Backends reject them.
var terragruntOnly = map[string]bool{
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

// linkRendered preserves the order that dependency and dependencies blocks define.
func (a *adoption) linkRendered(in *instance) {
	rendered := in.rendered.document
	var paths []string
	for _, name := range fieldNames(renderedField(rendered, "dependency")) {
		paths = append(paths, renderedField(rendered, "dependency", name).Get("config_path").Str())
	}
	if list := renderedField(rendered, "dependencies"); !list.IsNull() && list.Kind == document.List { // rendered with metadata
		for _, item := range list.Items() {
			paths = append(paths, item.Get("value").Str())
		}
	} else {
		paths = append(paths, list.Get("paths").Strs()...)
	}
	for _, dir := range paths {
		if producer := a.terragruntUnitAt(in, dir); producer != nil {
			in.dependOn(producer)
		} else {
			in.remarks.add(noteNotAdopted, in.place(path.Base(dir)))
		}
	}
}

// terragruntUnitAt resolves a config_path of a unit. It returns nil if the target is not adopted.
func (a *adoption) terragruntUnitAt(from *instance, dir string) *instance {
	if dir = strings.TrimSuffix(dir, "/terragrunt.hcl"); filepath.IsAbs(dir) {
		dir = inTree(a.tree, dir)
	} else {
		dir = path.Join(from.home, filepath.ToSlash(dir))
	}
	return cmp.Or(from.closest(a.instancesAt(dir))...)
}

func fieldNames(n *document.Node) (names []string) {
	if n.IsNull() {
		return nil
	}
	for _, f := range n.Fields() {
		names = append(names, f.Key)
	}
	return names
}
