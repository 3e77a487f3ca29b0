package schemacache

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A Module is a root module that runs on this machine. Except in an Installation, init has initialized it.
type Module struct {
	Tool tools.Program
	// Version returns the tool's version. It is called only if the module has providers.
	Version func(context.Context) (string, error)
	// Dir is the root module, and DataDir the directory in which init installed its providers and child modules.
	Dir, DataDir string
	// Env is the tool's environment.
	Env []string
	// InitOutput is the text that init printed.
	InitOutput string
	// Encrypted reports that saved plans may be encrypted. They cannot be checked then, so schemas are not reduced.
	Encrypted bool
	// Off, if set, receives the reason why the module does not use the cache.
	Off func(reason string)
}

func (m Module) lockFile() string { return filepath.Join(m.Dir, tools.LockFile) }

func (m Module) lockedProviders() []config.LockedProvider { return config.ReadLockFile(m.lockFile()) }

func (m Module) providersDir() string { return filepath.Join(m.DataDir, "providers") }

// packageDir returns the path at which the tool looks for the package of a provider.
func (m Module) packageDir(address, version string) string {
	return filepath.Join(m.providersDir(), address, version, runtime.GOOS+"_"+runtime.GOARCH)
}

// knownVersions are the releases for which plans with and without the cache were compared, and those between them. The nightly
// step newest-schema-cache compares them for the newest releases, and reports one that can be added.
var knownVersions = map[tools.Product]*regexp.Regexp{
	tools.Terraform: regexp.MustCompile(`^1\.1[1-5]\.\d+$`),
	tools.OpenTofu:  regexp.MustCompile(`^1\.1[12]\.\d+$`),
}

// Supports reports whether the cache is used with a version of a tool.
func Supports(product tools.Product, version string) bool {
	known := knownVersions[product]
	return known != nil && known.MatchString(version)
}

// overridesWarning is printed by init and plan if the CLI configuration has dev_overrides.
const overridesWarning = "Provider development overrides are in effect"

// customization describes how the user debugs or replaces providers, or runs the tool through a wrapper, and is "" if they do not. A
// wrapper may give providers other credentials than the cache would.
func (m Module) customization() string {
	for name, value := range variables(m.Env) {
		debugging := name == reattachVariable || strings.HasPrefix(name, "TF_LOG")
		if debugging && value != "" {
			return name + " is set"
		}
	}
	switch {
	case strings.Contains(m.InitOutput, overridesWarning):
		return "the CLI configuration has dev_overrides"
	case !isBinary(m.Tool.Path):
		return m.Tool.Path + " is a wrapper script"
	case isShim(m.Tool.Path):
		return m.Tool.Path + " is a shim of another program"
	}
	return ""
}

// isShim reports whether a path is a link to a program that starts the tool, as those of mise and aqua are.
func isShim(path string) bool {
	target, err := filepath.EvalSymlinks(path)
	name := filepath.Base(target)
	isTool := name == filepath.Base(path) || strings.Contains(name, "terraform") || strings.Contains(name, "tofu")
	return err == nil && !isTool
}

func isBinary(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	magic := make([]byte, 4)
	if _, err := io.ReadFull(f, magic); err != nil {
		return false
	}
	return bytes.Equal(magic, []byte("\x7fELF"))
}

// eachSource calls read with each configuration file of all installed modules, for both tools and in both syntaxes.
func (m Module) eachSource(read func(source []byte)) error {
	dirs, err := m.directories()
	if err != nil {
		return err
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, e := range entries {
			if e.IsDir() || !config.IsModuleFile(e.Name()) {
				continue
			}
			source, err := os.ReadFile(filepath.Join(dir, e.Name()))
			if err != nil {
				return err
			}
			read(source)
		}
	}
	return nil
}

// directories returns the directories of the root module and of all installed modules.
func (m Module) directories() ([]string, error) {
	dirs := []string{m.Dir}
	data, err := os.ReadFile(filepath.Join(m.DataDir, "modules", "modules.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return dirs, nil
	}
	if err != nil {
		return nil, err
	}
	var manifest struct{ Modules []struct{ Key, Dir string } }
	if err := json.Unmarshal(data, &manifest); err != nil {
		return nil, err
	}
	for _, child := range manifest.Modules {
		if child.Key != "" {
			dirs = append(dirs, platform.Absolute(m.Dir, child.Dir))
		}
	}
	return dirs, nil
}
