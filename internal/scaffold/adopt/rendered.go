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

// renderedFile is the file that terragrunt render writes next to each terragrunt.hcl. A unit that has one is converted to plain
// Terraform. The conversion needs it because only Terragrunt can compute all values of its configuration.
const renderedFile = "terragrunt.rendered.json"

// A renderedUnit is the rendered configuration of a Terragrunt unit that is converted to plain Terraform.
type renderedUnit struct {
	// document is the whole rendered file.
	document *document.Node
	// backend and settings are the type and the settings of the backend, from remote_state. Secret settings are left out.
	backend  string
	settings *document.Node
}

// addRenderedRoot adds the root of the rendered unit in dir, or a note if it cannot be converted. Several units may share a module.
func (f *rootFinder) addRenderedRoot(dir string, unit *terragrunt.Unit) {
	rendered, err := read(f.tree, path.Join(dir, renderedFile))
	if err != nil {
		f.notes.Add(askRender, dir)
		return
	}
	f.notes.Add("these files contain secrets in plain text. Delete them before you commit", renderedFile)
	source := renderedField(rendered, "terraform").Get("source").Str()
	switch moduleDir := moduleOf(f.tree, dir, source); {
	case moduleDir == "":
		f.notes.Add(askExternalModule, dir)
	case f.moduleAt(moduleDir).Complete:
		state := renderedField(rendered, "remote_state")
		settings, secret := backendSettings(state.Get("config"))
		r := f.root(moduleDir)
		r.home = dir
		r.terragrunt = unit
		r.rendered = &renderedUnit{document: rendered, backend: state.Get("backend").Str(), settings: settings}
		f.roots = append(f.roots, r)
		if len(secret) > 0 {
			f.notes.Add(noteSecretSetting, r.place(secret...))
		}
	case source != "" || f.moduleDirs[moduleDir]:
		f.notes.Add(askUnreadable, moduleDir)
	}
}

// rendersOtherState reports whether the instance's rendered backend settings address another state than those of an existing Unit.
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
		if hasMetadataWrapper(n) {
			n = n.Get("value")
		}
	}
	return n
}

// hasMetadataWrapper reports whether a node has the form {metadata, value}, which terragrunt render --with-metadata writes.
func hasMetadataWrapper(n *document.Node) bool {
	if !n.Has("metadata") || !n.Has("value") || len(n.Fields()) != 2 {
		return false
	}
	metadata := n.Get("metadata")
	return metadata.IsNull() || metadata.Has("found_in_file")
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

// inTree maps an absolute path, possibly in another clone, to its longest suffix that exists in the tree. It returns "" if none does.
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
	for _, name := range config.Keys() {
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

// linkRendered adds the dependencies that the dependency and dependencies blocks of a converted unit declare.
func (l linker) linkRendered(in *instance) {
	rendered := in.rendered.document
	var paths []string
	for _, name := range renderedField(rendered, "dependency").Keys() {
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
		if producer := l.terragruntUnitAt(in, dir); producer != nil {
			in.dependOn(producer)
		} else {
			in.remarks.Add(noteNotAdopted, in.place(path.Base(dir)))
		}
	}
}

// terragruntUnitAt resolves a config_path of a unit. It returns nil if the target is not adopted.
func (s instanceSet) terragruntUnitAt(from *instance, dir string) *instance {
	dir = strings.TrimSuffix(dir, "/terragrunt.hcl")
	if filepath.IsAbs(dir) {
		dir = inTree(from.tree, dir)
	} else {
		dir = path.Join(from.home, filepath.ToSlash(dir))
	}
	return cmp.Or(from.closest(s.instancesAt(dir))...)
}
