package app

import (
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// The generated workflow caches these directories.
func TestCacheDirectory(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := map[string]string{}
	for _, c := range []struct{ variable, want string }{
		{"USERPROFILE", ".cache/gitopsctr"}, {"HOME", ".cache/gitopsctr"}, {"XDG_CACHE_HOME", "gitopsctr"}, {"GITOPSCTR_CACHE_DIR", ""},
	} {
		env[c.variable] = filepath.Join(root, c.variable)
		s := &cli.IO{Environ: []string{}}
		for name, value := range env {
			s.Environ = append(s.Environ, name+"="+value)
		}
		if want, got := filepath.Join(root, c.variable, c.want, "downloads"), cacheDir(s); string(got) != want {
			t.Errorf("with %s: want %s, got %s", c.variable, want, got)
		}
	}
}

func TestSchemaCacheCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]bool{"": true, "true": true, "false": false} {
		s := &cli.IO{Environ: []string{"GITOPSCTR_SCHEMA_CACHE=" + value}}
		if got := schemaCache(s, t.TempDir(), nil) != nil; got != want {
			t.Errorf("with %q: want the cache to be %t, got %t", value, want, got)
		}
	}
}

func TestToolPath(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	tofu := filepath.Join(dir, "tofu")
	gittest.Program(t, tofu, "#!/bin/sh\n")
	for tool, want := range map[string]string{"./tofu": tofu, tofu: tofu, "tofu": "tofu", "./in-the-module": "./in-the-module", "": ""} {
		if got := toolPath(dir, tool); got != want {
			t.Errorf("%q: want %q, got %q", tool, want, got)
		}
	}
}
