package builder

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An overlay is a source tree with files removed and added.
type overlay struct {
	source.Tree
	files []source.File
	added map[string]*document.Node // by path; encoded only when read, since few sources include these documents
}

// OverlaySource returns the tree from which an apply computes input hashes. It is the source without the StackTemplates and the
// environment's units and stacks directories, plus the given documents. linked is the same source with symbolic links followed, and is used
// to find the real location of those directories.
func OverlaySource(tree source.Tree, linked *authored.Tree, s *environment.Scope, documents []desired.Declaration) source.Tree {
	o := &overlay{Tree: tree, added: map[string]*document.Node{}}
	environment := resolved(linked, path.Join(s.Project.EnvironmentsPath, s.Environment))
	removed := []string{environment + "/units", environment + "/stacks", resolved(linked, s.Project.StackTemplatesPath)}
	for _, f := range tree.Files() {
		if !slices.ContainsFunc(removed, func(dir string) bool { return f.Path == dir || strings.HasPrefix(f.Path, dir+"/") }) {
			o.files = append(o.files, f)
		}
	}
	for _, d := range documents {
		if d.Owner != nil {
			continue // a Stack's Unit has no authored document
		}
		p := environment + "/units/" + d.Name() + ".yaml"
		if _, twice := o.added[p]; twice {
			continue // desired.Resolve reports duplicates
		}
		o.added[p] = d.Node
		o.files = append(o.files, source.File{Path: p, Mode: source.ModeFile})
	}
	return o
}

// resolved returns the path of a directory with symbolic links resolved, or dir itself if that fails.
func resolved(linked *authored.Tree, dir string) string {
	target, err := linked.Resolve(dir)
	if err != nil {
		return dir
	}
	return target
}

func (o *overlay) Files() []source.File { return o.files }

func (o *overlay) ReadFile(name string) ([]byte, error) {
	if n, ok := o.added[name]; ok {
		return document.Encode(document.YAML, n)
	}
	return o.Tree.ReadFile(name)
}
