package application

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

const defaultDockerfile = "Dockerfile"

var (
	// dockerfileName matches Dockerfile, dockerfile, VARIANT.Dockerfile and Dockerfile.VARIANT, and captures the variant. A lower-case name has
	// no suffix, because dockerfile.go is source code.
	dockerfileName = regexp.MustCompile(`^(?:dockerfile|(?:Docker|Container)file(?:[.-]([\w-]+))?|([\w-]+)\.[Dd]ockerfile)$`)
	// otherExtensions mark a file that accompanies or generates a Dockerfile.
	otherExtensions = strings.Fields(".dockerignore .md .j2 .tpl .tmpl .template .in .bak .orig")
	// packagingDirs hold the Dockerfile for the code in a parent directory.
	packagingDirs = strings.Fields("docker .docker dockerfiles build package deploy .deploy ci")
)

func isDockerfile(name string) bool {
	return dockerfileName.MatchString(name) && !slices.Contains(otherExtensions, path.Ext(name))
}

// imageName names an image after the Dockerfile's directory and variant, or else after the project.
func imageName(dockerfile, project string) string {
	dir := codeDir(path.Dir(dockerfile))
	if path.Base(dir) == "src" {
		dir = path.Dir(dir)
	}
	if name := slug(path.Base(dir) + "-" + variantOf(dockerfile)); name != "" {
		return name
	}
	return slug(project)
}

// variantOf returns worker for Dockerfile.worker, and "" for a plain Dockerfile.
func variantOf(dockerfile string) string {
	return slug(dockerfileName.ReplaceAllString(path.Base(dockerfile), "$1$2"))
}

// codeDir returns the nearest directory, from dir upwards, that is not one of packagingDirs.
func codeDir(dir string) string {
	for slices.Contains(packagingDirs, path.Base(dir)) {
		dir = path.Dir(dir)
	}
	return dir
}

// A build holds the paths with which a Dockerfile is built, relative to the repository root.
type build struct {
	context string
	// source is the Unit's source.path.
	source string
}

// buildOf chooses the context of a Dockerfile: the nearest directory, from its own upwards, that has most of the paths that it copies.
func buildOf(tree fs.FS, file string) build {
	own := path.Dir(file)
	copied := dockerfile.CopiedPaths(tree, file)
	context, most := codeDir(own), 0
	for dir := own; fs.ValidPath(dir); dir = path.Join(dir, "..") {
		if n := countPresent(tree, dir, copied); n > most {
			context, most = dir, n
		}
	}
	// The image's tag covers the source, and other paths only if the Dockerfile names them.
	needsWiderSource := func(name string) bool {
		name = path.Join(context, name)
		isParent := name == "." || strings.HasPrefix(own, name+"/")
		isOuterPattern := strings.ContainsAny(name, "*?[") && !strings.HasPrefix(name, own+"/")
		return isParent || isOuterPattern
	}
	if slices.ContainsFunc(copied, needsWiderSource) {
		return build{context: context, source: context}
	}
	return build{context: context, source: own}
}

// countPresent counts the patterns that match in dir. The whole context is present anywhere, so it does not count.
func countPresent(tree fs.FS, dir string, patterns []string) (n int) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(tree, path.Join(dir, pattern)) // the build reports an invalid pattern
		if pattern != "" && len(matches) > 0 {
			n++
		}
	}
	return n
}

// missingFiles returns the paths that a Dockerfile copies and its context lacks.
func (b build) missingFiles(tree fs.FS, file string) (names []string) {
	text, _ := fs.ReadFile(tree, file) // the build reports a missing or invalid Dockerfile
	inputs, _ := dockerfile.Parse(text, nil)
	for _, source := range inputs.Missing("", func(name string) bool { return countPresent(tree, b.context, []string{name}) > 0 }) {
		names = append(names, source.Text)
	}
	return names
}
