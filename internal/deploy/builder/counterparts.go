package builder

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// NewCounterpartFinder returns the CounterpartFinder for a specification revision, or for HEAD if that is "". It reads the revision on
// first use and caches the analysis of each spec, so it is not safe for concurrent use. If the revision cannot be read, the code of all
// Units is unknown.
func (r *Reader) NewCounterpartFinder(ctx context.Context, revision string) observed.CounterpartFinder {
	readTree := sync.OnceValues(func() (*source.Index, error) {
		commit, err := r.Store.Resolve(ctx, cmp.Or(revision, "HEAD"))
		if err != nil {
			return nil, err
		}
		return r.Analyzer.Index(ctx, commit)
	})
	analyzed := map[*document.Node]unitCode{}
	codeOf := func(p observed.CounterpartKey) unitCode {
		tree, err := readTree()
		if err != nil {
			return unitCode{}
		}
		if _, known := analyzed[p.Spec]; !known {
			analysis := r.Drivers.Analyze(p.Kind, driver.Subject{Spec: p.Spec, Tree: tree.FileSystem()})
			analyzed[p.Spec] = unitCode{Code: analysis.Code, dir: path.Clean(resource.AppliedPath(p.Spec))}
		}
		return analyzed[p.Spec]
	}
	return observed.CounterpartFinder{Unrelated: func(a, b observed.CounterpartKey) bool { return unrelated(codeOf(a), codeOf(b)) }}
}

// A unitCode is the code of the Unit in the directory dir.
type unitCode struct {
	driver.Code
	dir string
}

// unrelated reports whether two Units are known to deploy different things. In doubt they are related, because a Unit without a counterpart
// is promoted without proof.
func unrelated(a, b unitCode) bool {
	if a.Name == "" || b.Name == "" || a.Name == b.Name {
		return false
	}
	isCommonModule := func(dir string) bool { return slices.Contains(b.Modules, dir) }
	isCommonConfiguration := func(file string) bool {
		isAboveBoth := a.isBelow(path.Dir(file)) && b.isBelow(path.Dir(file)) // such as root.hcl, which every unit includes
		return !isAboveBoth && slices.Contains(b.Configuration, file)
	}
	return !slices.ContainsFunc(a.Modules, isCommonModule) && !slices.ContainsFunc(a.Configuration, isCommonConfiguration)
}

func (u unitCode) isBelow(dir string) bool { return dir == "." || strings.HasPrefix(u.dir, dir+"/") }
