package tgrun

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestHookBeforeTheEndOfInitHidesTheDownload(t *testing.T) {
	t.Parallel()
	unit := &Unit{dir: t.TempDir()}
	for hook, want := range map[string]bool{
		"before_hook: {a: {commands: [init]}}":            false,
		"after_hook: {a: {commands: [init-from-module]}}": false,
		"after_hook: {a: {commands: [init]}}":             true,
		"before_hook: {a: {commands: [plan]}}":            true,
	} {
		root, err := document.Decode("rendered.yaml", []byte("terraform: {source: 'git::https://git.test/modules//db', "+hook+"}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := (Config{unit: unit, root: root}).Download() != nil; got != want {
			t.Errorf("%s: want a download: %t, got %t", hook, want, got)
		}
	}
}
