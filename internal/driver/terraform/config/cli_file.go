package config

import (
	"os"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/gohcl"
)

// FilesystemMirrors returns the paths of the filesystem_mirror blocks in a CLI configuration file, such as .terraformrc. It returns none
// if the file is missing, or uses syntax that only HCL 1 has.
func FilesystemMirrors(path string) (mirrors []string) {
	var settings struct {
		Installations []struct {
			Mirrors []struct {
				Path string   `hcl:"path"`
				Rest hcl.Body `hcl:",remain"`
			} `hcl:"filesystem_mirror,block"`
			Rest hcl.Body `hcl:",remain"`
		} `hcl:"provider_installation,block"`
		Rest hcl.Body `hcl:",remain"`
	}
	content, _ := os.ReadFile(path) // empty for a missing file
	file, diagnostics := NativeFile.Parse(content, path, hcl.InitialPos)
	if diagnostics.HasErrors() || gohcl.DecodeBody(file.Body, nil, &settings).HasErrors() {
		return nil
	}
	for _, installation := range settings.Installations {
		for _, mirror := range installation.Mirrors {
			mirrors = append(mirrors, mirror.Path)
		}
	}
	return mirrors
}
