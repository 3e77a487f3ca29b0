package gittest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// Bare creates a temporary repository with [InitBare], and returns its path.
func Bare(t testing.TB) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "remote.git")
	if err := InitBare(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

// CompressingBare is like [Bare], but the repository sends compressed packs with deltas, as a forge does.
func CompressingBare(t testing.TB) string {
	t.Helper()
	dir := Bare(t)
	Run(t, dir, "config", "--unset", "core.compression")
	Run(t, dir, "config", "--remove-section", "pack")
	return dir
}

// fastSettings turn off the work that saves space or survives a power failure. It is much of the CPU time of a test's remote.
const fastSettings = `[core]
	compression = 0
	fsync = none
[pack]
	window = 0
	threads = 1
[receive]
	autogc = false
`

// forgeSettings make the repository serve any commit by its ID, and answer "not our ref" for one that it lacks.
const forgeSettings = `[uploadpack]
	allowAnySHA1InWant = true
`

// InitBare creates an empty bare repository with the default branch main. It serves commits by ID, as forges do, and uses no
// compression, deltas or fsync.
func InitBare(dir string) error {
	out, err := Anybody.Command("", "init", "--quiet", "--bare", "--template=", "--initial-branch=main", dir).CombinedOutput()
	if err != nil {
		return fmt.Errorf("git init: %w: %s", err, out)
	}
	if err := os.MkdirAll(filepath.Join(dir, "hooks"), 0o755); err != nil {
		return err
	}
	config, err := os.OpenFile(filepath.Join(dir, "config"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = config.WriteString(fastSettings + forgeSettings)
	return errors.Join(err, config.Close())
}
