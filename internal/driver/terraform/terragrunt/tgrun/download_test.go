package tgrun

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestHookBeforeTheEndOfInitMixesWithTheDownload(t *testing.T) {
	t.Parallel()
	unit := &Unit{dir: t.TempDir()}
	for hook, want := range map[string]bool{
		"before_hook: {a: {commands: [init]}}":            true,
		"after_hook: {a: {commands: [init-from-module]}}": true,
		"after_hook: {a: {commands: [init]}}":             false,
		"before_hook: {a: {commands: [plan]}}":            false,
	} {
		root, err := document.Decode("rendered.yaml", []byte("terraform: {source: 'git::https://git.test/modules//db', "+hook+"}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := (Config{unit: unit, root: root}).Download().HasEarlyHook; got != want {
			t.Errorf("%s: want an early hook: %t, got %t", hook, want, got)
		}
	}
}

func TestDownloadHasItsConstraint(t *testing.T) {
	t.Parallel()
	root, err := document.Decode("rendered.yaml", []byte("terraform: {source: 'tfr://modules.test/acme/db/aws', version: '~> 5.0'}"))
	if err != nil {
		t.Fatal(err)
	}
	if got := (Config{unit: &Unit{dir: t.TempDir()}, root: root}).Download().Constraint; got != "~> 5.0" {
		t.Errorf("want the value of terraform.version, got %q", got)
	}
}
