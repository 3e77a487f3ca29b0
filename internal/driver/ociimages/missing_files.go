package ociimages

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// missingFiles names the files that the Dockerfile copies and the context lacks, or returns nil. Usually an earlier step of the
// team's old job compiled them.
func missingFiles(tree fs.FS, build *buildSpec) *driver.Error {
	files := build.files()
	fromFile, _ := readSettings(tree, files.dockerfile) // Analyze reports an invalid file
	for _, arg := range fromFile.Args {
		name, value, _ := strings.Cut(arg, "=")
		files.arguments[name] = cmp.Or(files.arguments[name], value)
	}
	inputs, _ := files.readInputs(tree) // the build reports an invalid Dockerfile
	ignored := ignoreRules(tree, files)
	isSent := func(name string) bool { return isDir(tree, name) || !ignored(name) } // an ignored directory may have exceptions
	inContext := func(pattern string) bool {
		matches, _ := fs.Glob(tree, path.Join(files.context, pattern)) // the build reports an invalid pattern
		return slices.ContainsFunc(matches, isSent)
	}
	var names []string
	for _, source := range inputs.Missing(cmp.Or(build.Target, fromFile.Target), inContext) {
		names = append(names, fmt.Sprintf("%s (line %d)", source.Text, source.Line))
	}
	if len(names) == 0 {
		return nil
	}
	return &driver.Error{Op: "read " + files.dockerfile, Pointer: "/build/dockerfile",
		Detail: fmt.Sprintf("%s copies %s, which the build context %q lacks", files.dockerfile, wording.Some(names, 5), files.context),
		Fix:    "add the commands that create the files to spec.prepare, or check build.context, .gitignore and .dockerignore"}
}
