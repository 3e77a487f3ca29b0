package manifests

import (
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// defaultPaths are the patterns of plain manifests when the Unit has none.
var defaultPaths = []string{"**/*.yaml", "**/*.yml"}

// copyManifests copies the files that materialize.paths selects.
func copyManifests(r driver.Rendering, spec unitspec.Spec) (map[string][]byte, error) {
	dir := spec.Source.Path
	if _, _, err := sourceDir(r, dir, "the manifests"); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(r.SourceDir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	disk, err := source.NewDisk(root)
	if err != nil {
		return nil, err
	}
	index, err := source.NewIndex(disk)
	if err != nil {
		return nil, err
	}
	patterns := spec.Materialize.Paths
	if len(patterns) == 0 {
		patterns = defaultPaths
	}
	files := map[string][]byte{}
	size := 0
	for i, pattern := range patterns {
		pointer := ""
		if len(spec.Materialize.Paths) > 0 {
			pointer = fmt.Sprintf("/materialize/paths/%d", i)
		}
		matches, err := selectFiles(index, dir, pattern, pointer)
		if err != nil {
			return nil, err
		}
		for _, name := range matches {
			if files[name] != nil {
				continue
			}
			data, err := index.FileSystem().ReadFile(path.Join(dir, name))
			if err != nil {
				return nil, err
			}
			size += len(data)
			if size > maxPayload {
				return nil, tooLarge("copy the manifests at " + dir)
			}
			files[name] = append([]byte{}, data...)
		}
	}
	if len(files) == 0 {
		return nil, &driver.Error{Op: "copy the manifests at " + dir, Pointer: "/materialize",
			Detail: "no file below " + dir + " matches " + strings.Join(patterns, " or "), Fix: "correct source.path or materialize.paths"}
	}
	return files, nil
}

// selectFiles returns the matches of a pattern below a directory. It refuses symbolic links, because a payload holds only files.
func selectFiles(index *source.Index, dir, pattern, pointer string) ([]string, error) {
	matches, err := index.Glob(dir, pattern)
	if err != nil {
		return nil, &driver.Error{Op: "copy the manifests at " + dir, Pointer: pointer, Detail: err.Error(),
			Fix: "write a pattern below source.path", Err: err}
	}
	var names []string
	for _, m := range matches {
		switch {
		case m.File.Symlink():
			return nil, &driver.Error{Op: "copy the manifests at " + dir, Pointer: pointer,
				Detail: path.Join(dir, m.Path) + " is a symbolic link",
				Fix:    "commit the file itself, or choose patterns that leave the link out"}
		case m.File.Mode != source.ModeDir && m.File.Mode != source.ModeSubmodule:
			names = append(names, m.Path)
		}
	}
	return names, nil
}
