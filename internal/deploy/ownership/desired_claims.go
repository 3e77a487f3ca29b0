package ownership

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Origin says which desired branch Units come from, and how to find their claims.
//
// A desired Unit is pinned to a source revision, and only that revision shows its claim for certain. Reading the revisions of all Units
// would be slow. Each Unit is therefore analyzed in the source tree that the run already has, and its own revision is read only if that
// yields no claim, or to confirm a conflict (see Claimant.Confirm).
type Origin struct {
	// Environment and Ref are the Units' environment and desired branch. Run is the environment that this run works on.
	Environment, Run, Ref string
	// Present is the source tree of this run, or nil if every Unit is to be analyzed at its own revision.
	Present driver.Tree
	// Known, if set, selects the Units to skip because the caller already has their claims.
	Known func(name string) bool
	// exact is a source.path, or "". Units with that path are always analyzed at their own revision. The Guard sets it to the path of the
	// Unit that is about to run.
	exact string
}

// usesPresent reports whether a Unit is analyzed in the Present tree first.
func (o Origin) usesPresent(u *resource.Unit) bool {
	if o.Present == nil {
		return false
	}
	if o.exact == "" {
		return true
	}
	return u.Source() != nil && path.Clean(u.Source().Path) != o.exact
}

// claimant returns the claim of a desired Unit, or nil. known is false if its source cannot be read.
func (s *Analyzer) claimant(ctx context.Context, from Origin, name, file string, u *resource.Unit) (c *Claimant, known bool) {
	if !s.drivers.Capabilities(u.Kind).Claims {
		return nil, true
	}
	c = &Claimant{Environment: from.Environment, Unit: name, Where: file + " on " + from.Ref, UID: u.Metadata.UID,
		Desired: true, Deleting: u.Metadata.Deletion != nil}
	atOwnRevision := func(ctx context.Context) (*driver.Claim, error) {
		analysis, err := s.AnalyzeDesired(ctx, from.Environment, from.Run, u)
		return analysis.Claim, err
	}
	var claim *driver.Claim
	if from.usesPresent(u) {
		claim = s.drivers.Analyze(u.Kind, driver.Subject{Environment: from.Environment, Run: from.Run,
			Spec: u.Spec, Tree: from.Present}).Claim
		c.Confirm = atOwnRevision
	}
	if claim == nil {
		var err error
		if claim, err = atOwnRevision(ctx); err != nil {
			return nil, false // a Unit whose source is gone can neither run nor be torn down
		}
		c.Confirm = nil
	}
	if claim == nil {
		return nil, true
	}
	c.Claim = *claim
	return c, true
}

// InOtherEnvironments returns the claimants on the desired branches of the Project's environments, which it reads with one fetch. except
// is the scope's own environment, to leave it out, or "" to include it. present and exact are described at Origin.
func (s *Analyzer) InOtherEnvironments(ctx context.Context, scope *environment.Scope, except string, present driver.Tree,
	exact string) ([]*Claimant, error) {
	environments, err := s.desiredBranches(scope, except)
	if err != nil {
		return nil, err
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

// desiredBranches maps the desired branch of each environment that InOtherEnvironments reads to the name of the environment.
func (s *Analyzer) desiredBranches(scope *environment.Scope, except string) (map[string]string, error) {
	environments := map[string]string{}
	if except == "" {
		environments[scope.Refs.Desired] = scope.Environment
	}
	tree := cmp.Or(scope.Tree, s.environments.Work)
	names, err := environment.Names(tree, scope.Project)
	if err != nil {
		return nil, err
	}
	for _, ref := range environment.ConfiguredRefs(tree, scope.Project, names) { // runs on an invalid environment report it
		if ref.Role == resource.DesiredRole && ref.Environment != scope.Environment && ref.Ref != scope.Refs.Desired {
			environments[ref.Ref] = ref.Environment
		}
	}
	return environments, nil
}

// A desiredFile is the cache key for the claim of a desired Unit.
type desiredFile struct {
	// run is the environment of the run.
	run string
	// ref, path and blob identify the Unit's document: its branch, its file and its content.
	ref, path, blob string
	// present is the ID of the source tree in which the claim was found, or "" if that was the Unit's own revision.
	present string
}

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
		if !ok || (from.Known != nil && from.Known(name)) {
			continue
		}
		key := desiredFile{run: from.Run, ref: from.Ref, path: f.Path, blob: f.Blob}
		if known, ok := s.cachedClaimant(key, present, from.exact); ok {
			found[i] = known
			continue
		}
		group.Go(func() (err error) {
			found[i], err = s.analyzeFile(ctx, from, tree, name, key, present, decoded(name))
			return err
		})
	}
	err := group.Wait()
	return slices.DeleteFunc(found, func(c *Claimant) bool { return c == nil }), err
}

// analyzeFile returns the claimant of one desired Unit, or nil, and caches the result under key. present is the ID of
// from.Present. If u is nil, the Unit is read from tree.
func (s *Analyzer) analyzeFile(ctx context.Context, from Origin, tree observed.Tree, name string, key desiredFile, present string,
	u *resource.Unit) (*Claimant, error) {
	if u == nil {
		data, err := tree.ReadFile(key.path)
		if err != nil {
			return nil, err
		}
		if !s.MayClaim(data) {
			s.cache(key, finding{})
			return nil, nil
		}
		if u, err = resource.DecodeUnit(key.path, data); err != nil {
			return nil, nil //nolint:nilerr // an invalid Unit cannot run
		}
	}
	c, known := s.claimant(ctx, from, name, key.path, u)
	if c != nil && c.Confirm != nil { // the claim was found in from.Present, and holds only for that tree
		c.Confirm = s.confirmFile(from, tree, key.path)
		if present == "" {
			return c, nil // a source without an ID cannot be cached
		}
		key.present = present
	}
	if known && u.Source() != nil {
		s.cache(key, finding{c, path.Clean(u.Source().Path)})
	}
	return c, nil
}

// confirmFile returns a Claimant.Confirm that reads the Unit's file again, so that the decoded Unit need not stay in memory.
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

// cachedClaimant returns the cached claimant of a desired Unit, which is nil if the Unit claims nothing, and whether there is an entry.
// It prefers a result from the Unit's own revision. A result from the source tree with the ID present counts too, unless the Unit's
// source.path equals exact.
func (s *Analyzer) cachedClaimant(d desiredFile, present, exact string) (*Claimant, bool) {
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

func (s *Analyzer) cache(d desiredFile, f finding) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.findings[d] = f
}

// MayClaim reports whether a document contains the name of a kind that has claims. It is a quick filter that saves decoding the others.
func (s *Analyzer) MayClaim(data []byte) bool {
	for kind := range s.drivers {
		if s.drivers.Capabilities(kind).Claims && bytes.Contains(data, []byte(kind)) {
			return true
		}
	}
	return false
}
