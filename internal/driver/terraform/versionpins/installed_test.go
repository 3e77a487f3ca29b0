package versionpins

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestModuleVersions(t *testing.T) {
	t.Parallel()
	const manifest = `{"Modules": [{"Key": "", "Source": "", "Dir": "."}, {"Key": "own", "Source": "./own", "Dir": "own"},
		{"Key": "own.vpc", "Source": "registry.test/acme/vpc/aws", "Version": "5.1.0", "Dir": ".terraform/modules/own.vpc"},
		{"Key": "own.vpc.nat", "Source": "./nat", "Dir": ".terraform/modules/own.vpc/nat"},
		{"Key": "web", "Source": "git::https://token@git.test/m//web?ref=main", "Dir": ".terraform/modules/web/web"},
		{"Key": "web.base", "Source": "../base", "Dir": ".terraform/modules/web/base"}]}`
	const download = ".terraform/modules/web/"
	resolve := func(t *testing.T, edited string) map[string]string {
		t.Helper()
		dir := t.TempDir()
		files := map[string]string{".terraform/modules/modules.json": manifest, download + "web/main.tf": "", download + "base/main.tf": ""}
		if edited != "" {
			files[edited] = "edited"
		}
		for name, text := range files {
			if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), privateDir); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), privateFile); err != nil {
				t.Fatal(err)
			}
		}
		installed, err := config.InstalledModules(dir, filepath.Join(dir, ".terraform"))
		if err != nil {
			t.Fatal(err)
		}
		versions, err := resolvedModules(installed, nil)
		if err != nil {
			t.Fatal(err)
		}
		return versions
	}
	before := resolve(t, "")
	if keys := slices.Sorted(maps.Keys(before)); !slices.Equal(keys, []string{"own.vpc", "web"}) || before["own.vpc"] != "5.1.0" {
		t.Fatalf("want the version of own.vpc and a digest of web, got %v", before)
	}
	for file, want := range map[string]bool{
		download + "web/main.tf": true, download + "web/templates/a.tftpl": true, download + "base/main.tf": true,
		download + "web/examples/a/main.tf": false,
		download + "other/main.tf":          false, download + "web/.git/HEAD": false, download + "web/.gitignore": false, "own/main.tf": false,
	} {
		if got := !maps.Equal(before, resolve(t, file)); got != want {
			t.Errorf("%s: want another version: %t, got %t", file, want, got)
		}
	}
}
