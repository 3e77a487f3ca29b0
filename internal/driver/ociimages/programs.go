package ociimages

import (
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Programs implements driver.ProgramLister. It lists the tools of local clusters, and buildx for a build with several
// platforms, which Docker's default builder cannot do. Docker itself is not listed, because every job has it.
func (*Driver) Programs(s driver.Subject) (programs driver.Programs) {
	spec := decodeSpec(s.Spec)
	if spec.Build != nil && strings.Contains(spec.Build.Platform, ",") {
		programs.Named = append(programs.Named, driver.Program{Name: "buildx"})
	}
	if spec.Build != nil {
		dockerfile := path.Clean(spec.Build.Dockerfile)
		file, _ := readSettings(s.Tree, dockerfile) // Analyze reports an invalid one
		programs.Build = dockerfile + " " + spec.Build.Target
		programs.WritesCache = len(file.CacheTo) > 0
		programs.CacheRepositories = file.cacheRepositories()
		programs.UsesRunnerCache = file.usesRunnerCache()
	}
	if spec.Publish == nil {
		return programs
	}
	for _, target := range spec.Publish.Targets {
		if target.Value.Type != "registry" {
			programs.Named = append(programs.Named, driver.Program{Name: target.Value.Type})
		}
	}
	return programs
}
