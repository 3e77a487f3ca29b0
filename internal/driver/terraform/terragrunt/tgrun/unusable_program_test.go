package tgrun

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// pathWithTerragrunt returns a PATH with a stand-in for version 1.0.0, whose help lists one command. It marks a generated stack
// with the file "generated".
func pathWithTerragrunt(t *testing.T, command string) []string {
	t.Helper()
	bin := t.TempDir()
	gittest.Program(t, filepath.Join(bin, "terragrunt"), `#!/bin/sh
case $1 in
--help) echo "  `+command+`  Does something." ;;
--version) echo terragrunt version v1.0.0 ;;
stack) echo >generated ;;
esac
`)
	return []string{"PATH=" + bin}
}

func TestFindWithoutDownloads(t *testing.T) {
	t.Parallel()
	installed := pathWithTerragrunt(t, "render")
	for name, test := range map[string]struct {
		env              []string
		version, failure string
	}{
		"any version":     {env: installed},
		"the same one":    {env: installed, version: "1.0.0"},
		"another version": {installed, "1.0.1", ".terragrunt-version asks for version 1.0.1, which is not in PATH, and downloads are disabled"},
		"none in PATH":    {failure: "it was not found in PATH, and downloads are disabled"},
	} {
		got, err := new(Finder).Find(t.Context(), test.env, t.TempDir(), Pin{Version: test.version, From: ".terragrunt-version"})
		if (got.Path == "") != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want the error %q, got %q and %v", name, test.failure, got.Path, err)
		}
	}
}

type unusedTool struct{ Tool }

func (unusedTool) Path() string { return "terraform" }

func TestStackNeedsARecentTerragrunt(t *testing.T) {
	t.Parallel()
	for command, failure := range map[string]string{"render": "", "render-json": "is too old for the stack in .; set terraform.terragrunt.version"} {
		env, checkout := pathWithTerragrunt(t, command), t.TempDir()
		program, err := new(Finder).Find(t.Context(), env, checkout, Pin{})
		if err != nil {
			t.Fatal(err)
		}
		u, err := Open(Options{Program: program, Checkout: driver.Checkout{Dir: checkout}, Reads: driver.NoSource,
			TempDir: t.TempDir(), Env: env, Log: io.Discard, Tool: unusedTool{}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(u.Close)
		err = u.generateStack(t.Context(), ".")
		_, notGenerated := os.Stat(filepath.Join(checkout, "generated"))
		if (notGenerated != nil) != (failure != "") || (err != nil) != (failure != "") || !strings.Contains(fmt.Sprint(err), failure) {
			t.Errorf("%s: want the error %q, got %v and %v", command, failure, err, notGenerated)
		}
	}
}
