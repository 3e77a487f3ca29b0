package config

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// An InstalledModule is an entry of the manifest that init writes.
type InstalledModule struct {
	// Key is the path of the module's call, such as "network.subnets". It is "" for the root module.
	Key string
	// Source is the address in that call. It may hold a token.
	Source string
	// Version is set only for a module from a registry.
	Version string
	Dir     string
}

// IsLocal reports whether the module is in the same repository or package as its caller.
func (m InstalledModule) IsLocal() bool {
	return strings.HasPrefix(m.Source, "./") || strings.HasPrefix(m.Source, "../")
}

// CallerKey returns the Key of the module that calls this one.
func (m InstalledModule) CallerKey() string { return m.Key[:max(0, strings.LastIndex(m.Key, "."))] }

// Name returns the label of the module's call.
func (m InstalledModule) Name() string { return m.Key[strings.LastIndex(m.Key, ".")+1:] }

// ModulesDir is the directory in the data directory that has the manifest, and one download for each Key of a remote module.
const ModulesDir = "modules"

func manifestIn(dataDir string) string { return filepath.Join(dataDir, ModulesDir, "modules.json") }

// InstalledModules returns the root module in dir and the modules that init has listed in dataDir, by Key.
func InstalledModules(dir, dataDir string) (map[string]InstalledModule, error) {
	modules := map[string]InstalledModule{"": {Dir: dir}}
	data, err := os.ReadFile(manifestIn(dataDir))
	if errors.Is(err, fs.ErrNotExist) {
		return modules, nil
	}
	if err != nil {
		return nil, err
	}
	var manifest struct{ Modules []InstalledModule }
	if err := json.Unmarshal(data, &manifest); err != nil {
		return nil, err
	}
	for _, m := range manifest.Modules {
		m.Dir = platform.Absolute(dir, m.Dir)
		modules[m.Key] = m
	}
	return modules, nil
}
