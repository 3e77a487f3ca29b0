package config_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestManifestOfAFailedGet(t *testing.T) {
	t.Parallel()
	const output = `- own in own
Downloading registry.test/acme/iam/aws 5.1.0 for own.role...
- own.role in .terraform/modules/own.role/modules/role
- own.role.base in .terraform/modules/own.role/modules/base
Downloading git::https://git.test/m?ref=gone for gone...
Downloading git::https://git.test/m?ref=main for web...
- web in .terraform/modules/web
`
	dataDir := t.TempDir()
	want := map[string]config.InstalledModule{
		"":              {Dir: "/root"},
		"own":           {Key: "own", Source: "./own", Dir: "/root/own"},
		"own.role":      {Key: "own.role", Source: "registry.test/acme/iam/aws//modules/role", Version: "5.1.0", Dir: "/root/.terraform/modules/own.role/modules/role"},
		"own.role.base": {Key: "own.role.base", Source: "../base", Dir: "/root/.terraform/modules/own.role/modules/base"},
		"web":           {Key: "web", Source: "git::https://git.test/m?ref=main", Dir: "/root/.terraform/modules/web"},
	}
	expect := func(editErr error) {
		t.Helper()
		got, err := config.InstalledModules("/root", dataDir)
		if diff := cmp.Diff(want, got); diff != "" || err != nil || editErr != nil {
			t.Errorf("%v, %v, modules (-want +got):\n%s", editErr, err, diff)
		}
	}
	expect(config.CompleteManifest(dataDir, output))

	delete(want, "own.role.base")
	want["own.role"] = config.InstalledModule{Key: "own.role", Source: want["own.role"].Source, Version: "5.0.0", Dir: "/root/other"}
	expect(config.ReplaceInManifest(dataDir, config.InstalledModule{Key: "own.role", Version: "5.0.0", Dir: "other"}))
}
