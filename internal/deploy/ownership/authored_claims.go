package ownership

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// authoredHere returns the claimants among the Unit documents in the worktree. Such a claim blocks a teardown even before its Unit is on
// a desired branch. For example, the resources of a renamed Unit must not be destroyed under the old name.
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
	// documents is the result of documentsHere at the time when the claims were read.
	documents string
	all       []*Claimant
}

// documentsHere returns a fingerprint of the worktree's Unit documents: their names, sizes and modification times.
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

// readAuthored returns the claimants among the worktree's Unit documents of all environments.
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
