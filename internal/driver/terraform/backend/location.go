package backend

import (
	"cmp"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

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
