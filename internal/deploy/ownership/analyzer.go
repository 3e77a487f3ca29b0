package ownership

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An Analyzer finds the claims of Units by static analysis of their sources. It reads each revision
// once, and is safe for concurrent use.
type Analyzer struct {
	environments *environment.Repository
	drivers      driver.Registry

	mu    sync.Mutex
	trees map[string]*source.Index // by revision and directory
	// findings caches the claims of desired Units.
	findings map[desiredFile]finding

	// here caches the claims of the worktree's documents, by the environment of the run.
	hereMu sync.Mutex
	here   map[string]*authoredClaims
}

// NewAnalyzer returns an Analyzer for one run.
func NewAnalyzer(environments *environment.Repository, drivers driver.Registry) *Analyzer {
	return &Analyzer{environments: environments, drivers: drivers, trees: map[string]*source.Index{}, findings: map[desiredFile]finding{},
		here: map[string]*authoredClaims{}}
}

// Index returns the whole tree of a revision.
func (s *Analyzer) Index(ctx context.Context, revision string) (*source.Index, error) {
	return s.Part(ctx, revision, ".")
}

// Part indexes only one directory of a revision, which is cheaper than Index.
func (s *Analyzer) Part(ctx context.Context, revision, dir string) (*source.Index, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := revision + " " + dir
	if index := s.trees[key]; index != nil {
		return index, nil
	}
	snapshot, err := s.environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	index, err := source.NewIndex(source.OfCommitDir(snapshot, dir))
	if err != nil {
		return nil, err
	}
	s.trees[key] = index
	return index, nil
}

// AnalyzeDesired analyzes a desired Unit at the revision that it is pinned to.
func (s *Analyzer) AnalyzeDesired(ctx context.Context, environment, run string, u *resource.Unit) (driver.Analysis, error) {
	src := u.Source()
	if !s.drivers.Capabilities(u.Kind).Claims || src == nil || !fs.ValidPath(path.Clean(src.Path)) {
		return driver.Analysis{}, nil
	}
	dir := path.Clean(src.Path)
	if len(s.drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).StateFiles) > 0 {
		dir = "." // the files may be anywhere in the repository
	}
	index, err := s.Part(ctx, src.Revision, dir)
	if err != nil {
		return driver.Analysis{}, fmt.Errorf("Unit %s: its source: %w", u.Metadata.Name, err)
	}
	return s.drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: run, Spec: u.Spec, Tree: index.FileSystem()}), nil
}
