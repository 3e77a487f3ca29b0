package backend

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestStateAddresses(t *testing.T) {
	at := func(backend, workspace string, settings ...string) State {
		st := State{Type: backend, Workspace: workspace, Settings: map[string]string{}}
		for pair := range slices.Chunk(settings, 2) {
			st.Settings[pair[0]] = pair[1]
		}
		return st
	}
	s3, pg := at("s3", "dev", "bucket", "b", "key", "net"), at("pg", "", "conn_str", "one")
	unprefixed := at("s3", "dev", "bucket", "b", "key", "net", "workspace_key_prefix", "")
	for name, test := range map[string]struct {
		producer, read State
		want           bool
	}{
		"the same workspace":              {s3, s3, true},
		"the workspace in the key":        {s3, at("s3", "default", "bucket", "b", "key", "env:/dev/net"), true},
		"another workspace":               {s3, at("s3", "default", "bucket", "b", "key", "net"), false},
		"an empty prefix":                 {unprefixed, at("s3", "default", "bucket", "b", "key", "dev/net"), true},
		"the same empty prefix":           {unprefixed, unprefixed, true},
		"the default for an empty prefix": {unprefixed, at("s3", "default", "bucket", "b", "key", "env:/dev/net"), false},
		"another bucket":                  {s3, at("s3", "dev", "bucket", "c", "key", "net"), false},
		"an explicit default":             {pg, at("pg", "default", "conn_str", "one", "table_name", "states"), true},
		"another server":                  {pg, at("pg", "default", "conn_str", "two"), false},
		"a trailing slash":                {at("gcs", "", "prefix", "net/"), at("gcs", "default", "prefix", "net"), true},
		"an Azure workspace":              {at("azurerm", "dev", "key", "net"), at("azurerm", "default", "key", "netenv:dev"), true},
		"a cloud block":                   {at("cloud", "net", "organization", "o"), at("remote", "default", "organization", "o", "workspaces.name", "net"), true},
	} {
		got := slices.ContainsFunc(test.producer.Addresses(), func(a config.StateAddress) bool {
			for name, values := range a.Settings {
				if !slices.Contains(values, test.read.Settings[name]) {
					return false
				}
			}
			return a.Backend == test.read.Type && a.Workspace == test.read.Workspace
		})
		if got != test.want {
			t.Errorf("%s: want a match: %t, got %t", name, test.want, got)
		}
	}
}

func TestAnEmptyWorkspacePrefixIsNotTheDefault(t *testing.T) {
	claim := func(settings map[string]string) *driver.Claim {
		return State{Type: "s3", Workspace: "dev", Settings: settings}.Claim(driver.Subject{})
	}
	unset := claim(map[string]string{"key": "net"})
	for prefix, key := range map[string]string{"": "dev/net", "env:": "env:/dev/net"} {
		got := claim(map[string]string{"key": "net", "workspace_key_prefix": prefix})
		if got.Location["key"] != key || (got.Key == unset.Key) != (prefix == "env:") {
			t.Errorf("prefix %q: want the key %s, got %+v", prefix, key, got)
		}
	}
}
