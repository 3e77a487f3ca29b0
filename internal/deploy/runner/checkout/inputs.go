package checkout

import (
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// inputs are the paths whose changes redeploy a Unit.
type inputs struct {
	*source.Paths
	// dir is source.path with links resolved.
	dir string
	// external holds the paths of the driver's external inputs, which need not exist.
	external []string
}

// inputsOf returns the inputs of a source in a tree: the files that it selects, the driver's external inputs in parts, and the targets of
// symbolic links among them.
func inputsOf(index *source.Index, src *resource.Source, parts []driver.Part) inputs {
	in := inputs{Paths: &source.Paths{}, dir: path.Clean(src.Path)}
	add := func(name string) {
		in.Add(name)
		if real, exists := index.Real(name); exists {
			in.Add(real)
			in.Add(index.LinkTargets(real)...)
		}
	}
	selected, _ := index.SelectExtra(src) // the selection was checked when the Unit was published
	if src.Inputs == nil {
		add(in.dir)
	} else {
		selected, _ = index.Select(src)
	}
	for _, file := range selected {
		add(file.File.Path)
	}
	for _, pattern := range src.ExtraInputs {
		if _, literal := index.Real(pattern); literal {
			add(path.Clean(pattern))
		}
	}
	for _, part := range parts {
		add(part.Path)
		in.external = append(in.external, part.Path)
	}
	if real, exists := index.Real(in.dir); exists {
		in.dir = real
	}
	return in
}

func pathsOf(lists ...[]string) *source.Paths {
	paths := &source.Paths{}
	for _, list := range lists {
		paths.Add(list...)
	}
	return paths
}
