package config

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// ReplaceInManifest gives the entry with the Key of m its Version and Dir. It removes the entries of the modules that this one calls, so
// that the tool installs them again.
func ReplaceInManifest(dataDir string, m InstalledModule) error {
	return editManifest(dataDir, func(entries []manifestEntry) []manifestEntry {
		if e := entryOf(entries, m.Key); e != nil {
			e.setLocation(m.Version, m.Dir)
		}
		return slices.DeleteFunc(entries, func(e manifestEntry) bool { return strings.HasPrefix(e.text("Key"), m.Key+".") })
	})
}

// These match the lines that get prints before it downloads a module, and after it has installed one.
var (
	downloadLine = regexp.MustCompile(`(?m)^Downloading (\S+) (?:(\S+) )?for (\S+)\.\.\.\r?$`)
	installLine  = regexp.MustCompile(`(?m)^- (\S+) in (.+?)\r?$`)
)

// CompleteManifest adds the modules that a failed get has installed, given its standard output. The tool lists none after an error, and
// since Terraform 1.15 a wrong argument of a call is one.
func CompleteManifest(dataDir, output string) error {
	installed := installLine.FindAllStringSubmatch(output, -1)
	if len(installed) == 0 {
		return nil
	}
	downloads := map[string][]string{}
	for _, line := range downloadLine.FindAllStringSubmatch(output, -1) {
		downloads[line[3]] = line
	}
	return editManifest(dataDir, func(entries []manifestEntry) []manifestEntry {
		for _, line := range installed { // callers come first
			m := InstalledModule{Key: line[1], Dir: filepath.ToSlash(line[2])}
			if download := downloads[m.Key]; download != nil {
				address := ParseSourceAddress(download[1])
				_, address.Subdirectory, _ = strings.Cut(m.Dir, path.Join(ModulesDir, m.Key)+"/")
				m.Source, m.Version = address.String(), download[2]
			} else {
				m.Source = localSource(entryOf(entries, m.CallerKey()).text("Dir"), m.Dir)
			}
			entry := manifestEntry{"Key": m.Key, "Source": m.Source}
			entry.setLocation(m.Version, m.Dir)
			entries = append(slices.DeleteFunc(entries, func(e manifestEntry) bool { return e.text("Key") == m.Key }), entry)
		}
		return entries
	})
}

// localSource returns the source with which the module in one directory calls that in another.
func localSource(caller, dir string) string {
	relative, _ := filepath.Rel(filepath.Clean(caller), dir) // with a wrong source, the tool installs the module again
	if relative = filepath.ToSlash(relative); strings.HasPrefix(relative, "../") {
		return relative
	}
	return "./" + relative
}

// A manifestEntry is an InstalledModule as it is stored, with the fields that this program does not know.
type manifestEntry map[string]any

func (e manifestEntry) text(field string) string {
	text, _ := e[field].(string)
	return text
}

func (e manifestEntry) setLocation(version, dir string) {
	e["Dir"] = dir
	if version != "" {
		e["Version"] = version
	}
}

// entryOf returns the entry with a key, or nil.
func entryOf(entries []manifestEntry, key string) manifestEntry {
	if i := slices.IndexFunc(entries, func(e manifestEntry) bool { return e.text("Key") == key }); i >= 0 {
		return entries[i]
	}
	return nil
}

// editManifest replaces the entries of the manifest, which need not exist.
func editManifest(dataDir string, edit func([]manifestEntry) []manifestEntry) error {
	data, err := os.ReadFile(manifestIn(dataDir))
	if errors.Is(err, fs.ErrNotExist) {
		data, err = []byte(`{"Modules": []}`), os.MkdirAll(filepath.Join(dataDir, ModulesDir), 0o700)
	}
	if err != nil {
		return err
	}
	var manifest map[string]json.RawMessage
	if err := json.Unmarshal(data, &manifest); err != nil {
		return err
	}
	var entries []manifestEntry
	if err := json.Unmarshal(manifest["Modules"], &entries); err != nil {
		return err
	}
	if manifest["Modules"], err = json.Marshal(edit(entries)); err != nil {
		return err
	}
	if data, err = json.Marshal(manifest); err != nil {
		return err
	}
	return os.WriteFile(manifestIn(dataDir), data, 0o600)
}
