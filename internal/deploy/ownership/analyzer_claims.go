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

// claimant analyzes one desired Unit; nil when it claims nothing, or nobody can tell, which known says.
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

// InOtherEnvironments are the desired Units of all environments of the Project but one, "" for all, that claim something. Their refs are read
// in one fetch.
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
			continue // told by whoever works on it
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

// A finding is what was found of a desired Unit's claim.
type finding struct {
	*Claimant // nil when it claims nothing
	// source is the Unit's source.path.
	source string
}

// Desired are the Units of a desired tree that claim something. decoded are those that the caller has read already, nil for the others.
// Documents of kinds that claim nothing are not decoded, and none is looked at twice: a run that tears down many Units asks before each.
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
					return nil //nolint:nilerr // nothing runs from what cannot be read
				}
			}
			c, known := s.claimant(ctx, from, name, f.Path, u)
			found[i] = c
			if c != nil && c.Confirm != nil {
				c.Confirm = s.confirmFile(from, tree, f.Path)
				if key.present = present; present == "" {
					return nil // nobody can tell that source from another one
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

// found is what was found of a document in the Unit's own revision or, for Units that are not at the path exact, in the same source.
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

// MayClaim tells whether a document may be of a kind that claims something.
func (s *Analyzer) MayClaim(data []byte) bool {
	for kind := range s.drivers {
		if s.drivers.Capabilities(kind).Claims && bytes.Contains(data, []byte(kind)) {
			return true
		}
	}
	return false
}

// authoredHere are the Units of the documents in the worktree that claim something: a document that is about to be applied
// counts in a teardown, although its Unit is not desired yet.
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

// authoredClaims are the claims of the worktree's documents, and what told these documents from others: they may change during a run.
type authoredClaims struct {
	documents string
	all       []*Claimant
}

// documentsHere says which documents the worktree has now, with size and time.
func (s *Analyzer) documentsHere(scope *environment.Scope) string {
	names, _ := environment.Names(s.environments.Work, scope.Project) // told by whoever reads them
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
