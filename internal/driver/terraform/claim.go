package terraform

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A place is how a type of backend finds a state: the settings that matter for it. Credentials and the like do not, and two
// Units that read one state with different ones still share it.
type place struct {
	// keys are the settings that name the state. They are shown to people.
	keys []setting
	// where are the settings that say which server or cluster it is on.
	where []setting
	// anywhere tells that without any of where the server is a matter of the run's environment, so that equal settings in
	// two environments say nothing.
	anywhere bool
	// prefix is the setting that tells workspaces apart; it counts for other workspaces than the default one.
	prefix string
}

// A setting may have several names, a variable of the environment and a value to fall back on.
type setting struct {
	names    []string
	env      string
	fallback string
	// normal gives equal spellings one form.
	normal func(string) string
}

func named(names ...string) setting { return setting{names: names} }

func (s setting) from(env string) setting                { s.env = env; return s }
func (s setting) or(fallback string) setting             { s.fallback = fallback; return s }
func (s setting) normally(f func(string) string) setting { s.normal = f; return s }

// places are the backends of Terraform and OpenTofu. Of others, all settings count.
var places = map[string]place{
	"local": {keys: []setting{named("path").normally(realPath)}},
	"s3": {keys: []setting{named("bucket"), named("key")},
		where: []setting{named("endpoints.s3", "endpoint").normally(normalURL)}, prefix: "workspace_key_prefix"},
	"gcs": {keys: []setting{named("bucket"), named("prefix").normally(slashless)}},
	"azurerm": {keys: []setting{named("storage_account_name"), named("container_name"), named("key")},
		where: []setting{named("environment").from("ARM_ENVIRONMENT").or("public")}},
	"http": {keys: []setting{named("address").from("TF_HTTP_ADDRESS").normally(normalURL)}, anywhere: true},
	"pg": {keys: []setting{named("schema_name").from("PG_SCHEMA_NAME").or("terraform_remote_state"), named("table_name").or("states")},
		where: []setting{named("conn_str").from("PG_CONN_STR")}, anywhere: true},
	"consul": {keys: []setting{named("path").normally(slashless)},
		where: []setting{named("address").from("CONSUL_HTTP_ADDR"), named("datacenter")}, anywhere: true},
	"kubernetes": {keys: []setting{named("namespace").from("KUBE_NAMESPACE").or("default"), named("secret_suffix")},
		where: []setting{named("host").from("KUBE_HOST"), named("config_context").from("KUBE_CTX"),
			named("config_context_cluster").from("KUBE_CTX_CLUSTER"),
			named("config_path").from("KUBE_CONFIG_PATH")}, anywhere: true},
	"oss": {keys: []setting{named("bucket"), named("prefix").or("env:"), named("key").or("terraform.tfstate")},
		where: []setting{named("endpoint").from("ALICLOUD_OSS_ENDPOINT").normally(normalURL)}},
	"cos": {keys: []setting{named("bucket"), named("prefix"), named("key").or("terraform.tfstate")},
		where: []setting{named("region").from("TENCENTCLOUD_REGION")}},
	"oci": {keys: []setting{named("bucket"), named("namespace"), named("key").or("terraform.tfstate")}, prefix: "workspace_key_prefix"},
	"remote": {keys: []setting{named("organization"), named("workspaces.name"), named("workspaces.prefix")},
		where: []setting{named("hostname").or("app.terraform.io").normally(strings.ToLower)}},
	"cloud": {keys: []setting{named("organization").from("TF_CLOUD_ORGANIZATION"), named("workspaces.name")},
		where: []setting{named("hostname").from("TF_CLOUD_HOSTNAME").or("app.terraform.io").normally(strings.ToLower)}},
}

// claim names the state among all states. It is nil where equal settings would not mean one state: in a run for another
// environment than the Unit's when what names the state comes from this run's environment and speaks of the run's own.
func (st state) claim(s driver.Subject) *driver.Claim {
	p, known := places[st.backend]
	if !known {
		for _, name := range slices.Sorted(maps.Keys(st.settings)) {
			p.keys = append(p.keys, named(name))
		}
	}
	identity := make([]byte, 0, 256) // names and values, each with its length, so that no two lists of settings read the same
	var shown []string
	add := func(name, value string) {
		for _, text := range []string{name, value} {
			identity = append(strconv.AppendInt(identity, int64(len(text)), 10), ':')
			identity = append(identity, text...)
		}
	}
	add("backend", st.backend)
	for _, k := range p.keys {
		value := st.value(k)
		if st.backend == "local" && st.workspace != "" {
			value = filepath.Join(realPath(st.settings["workspace_dir"]), st.workspace, "terraform.tfstate")
		}
		add(k.names[0], value)
		if value != "" && known {
			shown = append(shown, k.names[0]+" "+publicValue(value))
		}
	}
	somewhere := false
	for _, w := range p.where {
		value := st.value(w)
		add("at "+w.names[0], value)
		somewhere = somewhere || value != ""
	}
	if st.backend == "http" {
		somewhere = len(shown) > 0
	}
	// A workspace that the cloud block names is the same state whether or not it is selected as well.
	if st.workspace != "" && st.backend != "local" && st.workspace != st.settings["workspaces.name"] {
		add("workspace", st.workspace)
		if p.prefix != "" {
			add("workspaces below", cmp.Or(st.settings[p.prefix], "env:"))
		}
		shown = append(shown, "workspace "+st.workspace)
	}
	if p.anywhere && !somewhere {
		add("in the environment", s.Environment)
	}
	if s.Run != "" && s.Environment != s.Run && st.speaksOf(s.Run) {
		return nil
	}
	text := "the " + st.backend + " state"
	if len(shown) > 0 {
		text += " with " + strings.Join(shown, ", ")
	}
	return &driver.Claim{Key: string(identity), Shown: text, Pointer: "/terraform/backend"}
}

// value is a setting's effective value; one that comes from the environment is noted as ambient.
func (st *state) value(s setting) string {
	var value string
	for _, name := range s.names {
		value = cmp.Or(value, st.settings[name])
	}
	if value == "" && s.env != "" {
		value = st.lookup(s.env)
	}
	value = cmp.Or(value, s.fallback)
	if s.normal != nil && value != "" {
		value = s.normal(value)
	}
	return value
}

// speaksOf tells whether a value from the environment names the environment of the run, and so will be another one in the runs
// for other environments: TF_WORKSPACE=dev in the job for dev.
func (st state) speaksOf(environment string) bool {
	return slices.ContainsFunc(st.ambient, func(value string) bool {
		return strings.Contains(strings.ToLower(value), strings.ToLower(environment))
	})
}

// realPath is a path without detours: cleaned, and with the links that are there followed.
func realPath(name string) string {
	name = filepath.Clean(name)
	below := ""
	for dir := name; filepath.IsAbs(dir); dir = filepath.Dir(dir) {
		if real, err := filepath.EvalSymlinks(dir); err == nil {
			return filepath.Join(real, below)
		}
		below = filepath.Join(filepath.Base(dir), below)
		if dir == "/" {
			break
		}
	}
	return name
}

func slashless(value string) string { return strings.Trim(path.Clean("/"+value), "/") }

// normalURL gives equal spellings of an address one form.
func normalURL(value string) string {
	u, err := url.Parse(value)
	if err != nil || u.Host == "" {
		return strings.TrimSuffix(value, "/")
	}
	u.Scheme, u.Host = strings.ToLower(u.Scheme), strings.ToLower(u.Host)
	if port := u.Port(); u.Scheme == "https" && port == "443" || u.Scheme == "http" && port == "80" {
		u.Host = u.Hostname()
	}
	u.User = nil
	u.Path = strings.TrimSuffix(u.Path, "/")
	return u.String()
}

// publicValue is a setting without what an address may hide.
func publicValue(value string) string {
	if !strings.Contains(value, "//") {
		return value
	}
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		return publicURL(u)
	}
	return value
}
