package ownership

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Origin is where desired Units are from, and for whom they are looked at.
type Origin struct {
	Environment, Run, Ref string
	Present               driver.Tree            // the source of the run, nil when it has none
	Known                 func(name string) bool // Units that the caller knows the claims of, nil for none
	exact                 string                 // source.path of Units that are looked at in their own revision all the same
}

// claimant returns the claim of a desired Unit, or nil. known is false if its source cannot be read.
func (s *Analyzer) claimant(ctx context.Context, from Origin, name, file string, u *resource.Unit) (c *Claimant, known bool) {
	if !s.drivers.Capabilities(u.Kind).Claims {
		return nil, true
	}
	c = &Claimant{Environment: from.Environment, Unit: name, Kind: u.Kind, Where: file + " on " + from.Ref, UID: u.Metadata.UID,
		Desired: true, Deleting: u.Metadata.Deletion != nil}
	exact := func(ctx context.Context) (*driver.Claim, error) {
		analysis, err := s.AnalyzeDesired(ctx, from.Environment, from.Run, u)
		return analysis.Claim, err
	}
	var claim *driver.Claim
	if from.Present != nil && (from.exact == "" || u.Source() != nil && path.Clean(u.Source().Path) != from.exact) {
		claim = s.drivers.Analyze(u.Kind, driver.Subject{Environment: from.Environment, Run: from.Run,
			Spec: u.Spec, Tree: from.Present}).Claim
		c.Confirm = exact
	}
	if claim == nil {
		var err error
		if claim, err = exact(ctx); err != nil {
			return nil, false // its source is gone, so that it can neither run nor be torn down
		}
		c.Confirm = nil
	}
	if claim == nil {
		return nil, true
	}
	c.Claim = *claim
	return c, true
}

// InOtherEnvironments returns the desired claimants of all environments except but, with one fetch.
func (s *Analyzer) InOtherEnvironments(ctx context.Context, scope *environment.Scope, but string, present driver.Tree,
	exact string) ([]*Claimant, error) {
	environments := map[string]string{} // desired ref → environment
	if but == "" {
		environments[scope.Refs.Desired] = scope.Environment
	}
	tree := cmp.Or(scope.Tree, s.environments.Work)
	names, err := environment.Names(tree, scope.Project)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if name == but || name == scope.Environment {
			continue
		}
		env, _, err := environment.Load(tree, scope.Project, name)
		if err != nil {
			continue // reported by runs on that environment
		}
		if refs, err := scope.Project.Refs(env, resource.RefOverrides{}); err == nil && refs.Desired != scope.Refs.Desired {
			environments[refs.Desired] = name
		}
	}
	if len(environments) == 0 {
		return nil, nil
	}
	heads, err := s.environments.Heads(ctx, slices.Sorted(maps.Keys(environments))...)
	if err != nil {
		return nil, fmt.Errorf("read the desired state of the other environments: %w", err)
	}
	var out []*Claimant
	for _, ref := range slices.Sorted(maps.Keys(environments)) {
		if heads[ref] == nil {
			continue
		}
		found, err := s.Desired(ctx, Origin{Environment: environments[ref], Run: scope.Environment, Ref: ref,
			Present: present, exact: exact}, heads[ref], func(string) *resource.Unit { return nil })
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

// A desiredFile is the document of a desired Unit, as a run on some environment looks at it. present is the id of the source that its
// claim was read from, "" when that was the Unit's own revision.
type desiredFile struct{ run, ref, path, blob, present string }

// A finding is the cached claim of a desired Unit.
type finding struct {
	*Claimant // nil when it claims nothing
	// source is the Unit's source.path.
	source string
}

// Desired returns the claimants of a desired tree. decoded returns a Unit that the caller has already read, or nil. Results are
// cached, because every teardown needs them.
func (s *Analyzer) Desired(ctx context.Context, from Origin, tree observed.Tree, decoded func(name string) *resource.Unit) ([]*Claimant, error) {
	present := ""
	if from.Present != nil {
		present = from.Present.ID(".")
	}
	files := tree.Files(resource.UnitsPath)
	found := make([]*Claimant, len(files))
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, f := range files {
		name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok || from.Known != nil && from.Known(name) {
			continue
		}
		key := desiredFile{run: from.Run, ref: from.Ref, path: f.Path, blob: f.Blob}
		if known, ok := s.found(key, present, from.exact); ok {
			found[i] = known
			continue
		}
		group.Go(func() error {
			u := decoded(name)
			if u == nil {
				data, err := tree.ReadFile(f.Path)
				if err != nil {
					return err
				}
				if !s.MayClaim(data) {
					s.keep(key, finding{})
					return nil
				}
				if u, err = resource.DecodeUnit(f.Path, data); err != nil {
					return nil //nolint:nilerr // an invalid Unit cannot run
				}
			}
			c, known := s.claimant(ctx, from, name, f.Path, u)
			found[i] = c
			if c != nil && c.Confirm != nil {
				c.Confirm = s.confirmFile(from, tree, f.Path)
				if key.present = present; present == "" {
					return nil // a source without an ID cannot be cached
				}
			}
			if known && u.Source() != nil {
				s.keep(key, finding{c, path.Clean(u.Source().Path)})
			}
			return nil
		})
	}
	err := group.Wait()
	return slices.DeleteFunc(found, func(c *Claimant) bool { return c == nil }), err
}

// confirmFile is the Confirm of a Unit that does not stay in memory.
func (s *Analyzer) confirmFile(from Origin, tree observed.Tree, file string) func(context.Context) (*driver.Claim, error) {
	return func(ctx context.Context) (*driver.Claim, error) {
		data, err := tree.ReadFile(file)
		if err != nil {
			return nil, err
		}
		u, err := resource.DecodeUnit(file, data)
		if err != nil {
			return nil, err
		}
		analysis, err := s.AnalyzeDesired(ctx, from.Environment, from.Run, u)
		return analysis.Claim, err
	}
}

// found returns a claim that was cached for the Unit's own revision or, unless its path is exact, for the source present.
func (s *Analyzer) found(d desiredFile, present, exact string) (*Claimant, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f, ok := s.findings[d]
	if !ok && present != "" {
		d.present = present
		f, ok = s.findings[d]
		ok = ok && (exact == "" || f.source != exact)
	}
	return f.Claimant, ok
}

func (s *Analyzer) keep(d desiredFile, f finding) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.findings[d] = f
}

// MayClaim reports whether a document may be of a kind that has claims.
func (s *Analyzer) MayClaim(data []byte) bool {
	for kind := range s.drivers {
		if s.drivers.Capabilities(kind).Claims && bytes.Contains(data, []byte(kind)) {
			return true
		}
	}
	return false
}

// authoredHere returns the claimants among the worktree's documents. They block a teardown even before they are desired.
func (s *Analyzer) authoredHere(scope *environment.Scope) []*Claimant {
	s.hereMu.Lock()
	defer s.hereMu.Unlock()
	now := s.documentsHere(scope)
	known := s.here[scope.Environment]
	if known == nil || known.documents != now {
		known = &authoredClaims{documents: now, all: s.readAuthored(scope)}
		s.here[scope.Environment] = known
	}
	return known.all
}

// authoredClaims caches the claims of the worktree's documents, which may change during a run.
type authoredClaims struct {
	documents string
	all       []*Claimant
}

// documentsHere returns a fingerprint of the worktree's documents.
func (s *Analyzer) documentsHere(scope *environment.Scope) string {
	names, _ := environment.Names(s.environments.Work, scope.Project) // reported when the documents are read
	var out strings.Builder
	for _, name := range names {
		files, _ := authored.Documents(s.environments.Work, authored.UnitsOf(scope.Project.EnvironmentsPath, name))
		for _, file := range files {
			if info, err := fs.Stat(s.environments.Work, file); err == nil {
				_, _ = fmt.Fprintln(&out, file, info.Size(), info.ModTime().UnixNano()) // never fails
			}
		}
	}
	return out.String()
}

func (s *Analyzer) readAuthored(scope *environment.Scope) []*Claimant {
	names, err := environment.Names(s.environments.Work, scope.Project)
	if err != nil {
		return nil
	}
	tree := Worktree{FS: s.environments.Work, Dir: s.environments.Store.Clone.Root()}
	var out []*Claimant
	for _, environment := range names {
		units := authored.Units(s.environments.Work, authored.UnitsOf(scope.Project.EnvironmentsPath, environment))
		for _, name := range slices.Sorted(maps.Keys(units)) {
			u := units[name]
			if c := s.drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: scope.Environment, Spec: u.Spec,
				Tree: tree}).Claim; c != nil {
				out = append(out, &Claimant{Environment: environment, Unit: name, Kind: u.Kind, Where: u.File, Claim: *c, Authored: u})
			}
		}
	}
	return out
}
