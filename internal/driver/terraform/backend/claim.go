package backend

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/publicurl"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A backendType lists the settings that identify a state. Credentials are not among them.
type backendType struct {
	// keys name the state. They appear in messages.
	keys []setting
	// server identifies the server or cluster.
	server []setting
	// jobScoped reports that the job's environment chooses the server if no setting names one. The jobs of two environments may then reach
	// different servers, so equal keys do not prove that they share a state.
	jobScoped bool
	// prefix is the setting that locates workspaces other than the default one.
	prefix string
}

// A setting describes one argument of a backend. It has one or more names, and optionally an environment variable and a default.
type setting struct {
	names    []string
	env      string
	fallback string
	// normal returns the canonical spelling.
	normal func(string) string
}

func named(names ...string) setting { return setting{names: names} }

func (s setting) from(env string) setting                  { s.env = env; return s }
func (s setting) or(fallback string) setting               { s.fallback = fallback; return s }
func (s setting) normalized(f func(string) string) setting { s.normal = f; return s }

// backendTypes are the known backends. For any other, all settings count.
var backendTypes = map[string]backendType{
	"local": {keys: []setting{named("path").normalized(platform.RealPath)}},
	"s3": {keys: []setting{named("bucket"), named("key")},
		server: []setting{named("endpoints.s3", "endpoint").normalized(normalURL)}, prefix: "workspace_key_prefix"},
	"gcs": {keys: []setting{named("bucket"), named("prefix").normalized(slashless)}},
	"azurerm": {keys: []setting{named("storage_account_name"), named("container_name"), named("key")},
		server: []setting{named("environment").from("ARM_ENVIRONMENT").or("public")}},
	"http": {keys: []setting{named("address").from("TF_HTTP_ADDRESS").normalized(normalURL)}, jobScoped: true},
	"pg": {keys: []setting{named("schema_name").from("PG_SCHEMA_NAME").or("terraform_remote_state"), named("table_name").or("states")},
		server: []setting{named("conn_str").from("PG_CONN_STR")}, jobScoped: true},
	"consul": {keys: []setting{named("path").normalized(slashless)},
		server: []setting{named("address").from("CONSUL_HTTP_ADDR"), named("datacenter")}, jobScoped: true},
	"kubernetes": {keys: []setting{named("namespace").from("KUBE_NAMESPACE").or("default"), named("secret_suffix")},
		server: []setting{named("host").from("KUBE_HOST"), named("config_context").from("KUBE_CTX"),
			named("config_context_cluster").from("KUBE_CTX_CLUSTER"),
			named("config_path").from("KUBE_CONFIG_PATH")}, jobScoped: true},
	"oss": {keys: []setting{named("bucket"), named("prefix").or("env:"), named("key").or("terraform.tfstate")},
		server: []setting{named("endpoint").from("ALICLOUD_OSS_ENDPOINT").normalized(normalURL)}},
	"cos": {keys: []setting{named("bucket"), named("prefix"), named("key").or("terraform.tfstate")},
		server: []setting{named("region").from("TENCENTCLOUD_REGION")}},
	"oci": {keys: []setting{named("bucket"), named("namespace"), named("key").or("terraform.tfstate")}, prefix: "workspace_key_prefix"},
	"remote": {keys: []setting{named("organization"), named("workspaces.name"), named("workspaces.prefix")},
		server: []setting{named("hostname").or("app.terraform.io").normalized(strings.ToLower)}},
	"cloud": {keys: []setting{named("organization").from("TF_CLOUD_ORGANIZATION"), named("workspaces.name")},
		server: []setting{named("hostname").from("TF_CLOUD_HOSTNAME").or("app.terraform.io").normalized(strings.ToLower)}},
}

// Claim returns the identity of the state. Two Units whose claims have the same Key share a state, which the controller refuses.
//
// A job also computes the claims of Units in other environments than its own, s.Run. If the state depends on a job variable that
// contains the name of the job's environment, such as TF_WORKSPACE=app-dev, the other environment's job probably has another value.
// Claim then returns nil.
func (st State) Claim(s driver.Subject) *driver.Claim {
	backend, known := backendTypes[st.Type]
	if !known {
		for _, name := range slices.Sorted(maps.Keys(st.Settings)) {
			backend.keys = append(backend.keys, named(name))
		}
	}
	identity := make([]byte, 0, 256) // length-prefixed, so that different settings never collide
	var shown []string
	add := func(name, value string) {
		for _, text := range []string{name, value} {
			identity = append(strconv.AppendInt(identity, int64(len(text)), 10), ':')
			identity = append(identity, text...)
		}
	}
	add("backend", st.Type)
	for _, k := range backend.keys {
		value := st.value(k)
		if st.Type == "local" && st.Workspace != "" {
			value = filepath.Join(platform.RealPath(st.Settings["workspace_dir"]), st.Workspace, "terraform.tfstate")
		}
		add(k.names[0], value)
		if value != "" && known {
			shown = append(shown, k.names[0]+" "+publicValue(value))
		}
	}
	hasServer := false
	for _, w := range backend.server {
		value := st.value(w)
		add("at "+w.names[0], value)
		hasServer = hasServer || value != ""
	}
	if st.Type == "http" {
		hasServer = len(shown) > 0
	}
	// A workspace that the cloud block names is the same state whether or not it is selected as well.
	if st.Workspace != "" && st.Type != "local" && st.Workspace != st.Settings["workspaces.name"] {
		add("workspace", st.Workspace)
		if backend.prefix != "" {
			add("workspaces below", st.workspacePrefix())
		}
		shown = append(shown, "workspace "+st.Workspace)
	}
	if backend.jobScoped && !hasServer {
		add("in the environment", s.Environment)
	}
	if s.Run != "" && s.Environment != s.Run && st.namesEnvironment(s.Run) {
		return nil
	}
	text := "the " + st.Type + " state"
	if len(shown) > 0 {
		text += " with " + strings.Join(shown, ", ")
	}
	return &driver.Claim{Key: string(identity), Shown: text, Pointer: "/terraform/backend", Location: st.location()}
}

// value returns a setting's effective value.
func (st *State) value(s setting) string {
	var value string
	for _, name := range s.names {
		value = cmp.Or(value, st.Settings[name])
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

// namesEnvironment reports whether a value from the job contains the environment's name, as in TF_WORKSPACE=dev.
func (st State) namesEnvironment(environment string) bool {
	return slices.ContainsFunc(st.ambient, func(value string) bool {
		return strings.Contains(strings.ToLower(value), strings.ToLower(environment))
	})
}

func slashless(value string) string { return strings.Trim(path.Clean("/"+value), "/") }

// normalURL returns the canonical spelling of an address.
func normalURL(value string) string {
	u, err := url.Parse(value)
	if err != nil || u.Host == "" {
		return strings.TrimSuffix(value, "/")
	}
	u.Scheme = strings.ToLower(u.Scheme)
	u.Host = strings.ToLower(u.Host)
	defaultPorts := map[string]string{"https": "443", "http": "80"}
	if port, known := defaultPorts[u.Scheme]; known && u.Port() == port {
		u.Host = u.Hostname()
	}
	u.User = nil
	u.Path = strings.TrimSuffix(u.Path, "/")
	return u.String()
}

// publicValue removes the credentials and query from a URL.
func publicValue(value string) string {
	if !strings.Contains(value, "//") {
		return value
	}
	if u, err := url.Parse(value); err == nil && u.Host != "" {
		u.RawPath = "" // equal paths must be written alike
		return publicurl.Of(u)
	}
	if strings.Contains(value, "://") {
		return publicurl.WithoutLogin(value)
	}
	return value
}

// IsHCP reports whether a backend type belongs to HCP Terraform, which can execute runs remotely.
func IsHCP(backend string) bool { return backend == "cloud" || backend == "remote" }

// Selectors returns the environment variables that can select a state.
func Selectors() []string {
	names := []string{"TF_WORKSPACE", "TF_CLI_ARGS", "TF_CLI_ARGS_init"}
	for _, backend := range backendTypes {
		for _, s := range slices.Concat(backend.keys, backend.server) {
			names = append(names, s.env)
		}
	}
	return names
}

// location returns the parts of the state's address that are certain. Different spellings of one state get the same parts.
func (st State) location() driver.Location {
	backend := backendTypes[st.Type]
	l := driver.Location{"backend": st.Type, "workspace": cmp.Or(st.Workspace, "default")}
	for _, s := range slices.Concat(backend.keys, backend.server) {
		l[s.names[0]] = addressPart(s.names[0], st.value(s))
	}
	switch {
	case IsHCP(st.Type):
		l["backend"] = "remote"
		l["workspace"] = l["workspaces.name"]
		if st.Workspace != "" {
			l["workspace"] = cmp.Or(l["workspaces.name"], l["workspaces.prefix"]+st.Workspace)
		}
		delete(l, "workspaces.name")
		delete(l, "workspaces.prefix")
	case st.Workspace == "":
	case st.Type == "local":
		l["path"] = path.Join(platform.RealPath(st.Settings["workspace_dir"]), st.Workspace, "terraform.tfstate")
		delete(l, "workspace")
	case st.Type == "s3" && l["key"] != "":
		l["key"] = slashless(st.S3Key())
		delete(l, "workspace")
	case st.Type == "azurerm" && l["key"] != "":
		l["key"] += "env:" + st.Workspace
		delete(l, "workspace")
	}
	// Another job may supply a missing setting, and the analysis writes "$SOURCE" for the value of a secret.
	maps.DeleteFunc(l, func(_, value string) bool { return value == "" || strings.Contains(value, "$") })
	return l
}

// addressPart returns a setting without its credentials, or "" if it does not reliably name a place.
func addressPart(name, value string) string {
	if strings.HasPrefix(name, "config_") { // two kubeconfig files or contexts may lead to one cluster
		return ""
	}
	if name != "conn_str" {
		return publicValue(value)
	}
	u, err := url.Parse(value)
	if err != nil || u.Host == "" {
		return ""
	}
	return u.Hostname() + u.Path
}
