package versions

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/previous"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// resolvedField is the field of a Receipt's status.controller that holds its Resolved.
const resolvedField = "resolved"

// Resolved has the versions of the run that has written a Receipt (docs/spec/units.md). A later run that keeps the Receipt may have
// had others, which only the deployment record knows.
type Resolved struct {
	// Tool is the name and the version of the program, as in "tofu 1.13.10".
	Tool      string            `json:"tool,omitzero"`
	Providers map[string]string `json:"providers,omitzero"`
	Modules   map[string]string `json:"modules,omitzero"`
	Commits   map[string]string `json:"commits,omitzero"`
	// ComputedSources is set by older releases if the source or the version of a module is an expression.
	ComputedSources bool `json:"computedSources,omitzero"`
}

// NewResolved returns the versions for the Receipt of a run.
func NewResolved(tool string, v records.Versions) Resolved {
	r := Resolved{Tool: tool, Providers: v.Providers}
	for path, m := range v.Modules {
		r.Modules = withEntry(r.Modules, path, m.Version)
		if m.Commit != "" {
			r.Commits = withEntry(r.Commits, path, m.Commit)
		}
	}
	return r
}

// withEntry sets an entry of a map, which may be nil.
func withEntry[V any](m map[string]V, key string, value V) map[string]V {
	if m == nil {
		m = map[string]V{}
	}
	m[key] = value
	return m
}

// ResolvedIn returns the versions that a Receipt records.
func ResolvedIn(r *resource.Receipt) Resolved {
	return document.As[Resolved](r.Controller.Get(resolvedField))
}

func (r Resolved) hasDependencies() bool { return len(r.Providers)+len(r.Modules) > 0 }

// AddTo returns a Receipt's status.controller with the versions, if there are any.
func (r Resolved) AddTo(controller *document.Node) *document.Node {
	if !r.hasDependencies() && r.Tool == "" {
		return controller
	}
	return controller.With(resolvedField, document.From(r))
}

// A recordedRun is a successful run whose versions are read.
type recordedRun previous.Run

// runAt is previous.RunAt.
func runAt(commit *gitstate.Snapshot, name string) (*recordedRun, error) {
	run, err := previous.RunAt(commit, name)
	return (*recordedRun)(run), err
}

// sourceRevision returns the commit of the files that the run had.
func (r recordedRun) sourceRevision() string {
	return r.Receipt.Result.Path("applied", "sourceRevision").Str()
}

// hasSameCalls reports whether a later run of the same root must have the same calls of modules, given the specs of both runs.
func (r recordedRun) hasSameCalls(spec, later *document.Node) bool {
	resolved := ResolvedIn(r.Receipt)
	// Terragrunt may take the source of the root module from an environment variable.
	mayReadVariable := resolved.Modules[driver.RootModule] != "" && !document.Equal(spec.Get("env"), later.Get("env"))
	return !resolved.ComputedSources && !mayReadVariable
}

// hadModule reports whether the run had a module, at its path or for its call.
func (r recordedRun) hadModule(path string, m records.ModuleVersion) bool {
	for at, had := range r.versions(true).Modules {
		if isSameCall := at == path || (m.Call != "" && had.Call == m.Call); isSameCall && driver.SameModule(had, m) {
			return true
		}
	}
	return false
}

// versions returns those of the deployment record, or else those of the Receipt. A Receipt does not say which call a module is for, so its
// modules count only if sameCalls promises that the next run has the same ones.
func (r recordedRun) versions(sameCalls bool) records.Versions {
	if !r.Recorded.Empty() {
		return r.Recorded
	}
	resolved := ResolvedIn(r.Receipt)
	v := records.Versions{Providers: resolved.Providers}
	if !sameCalls {
		return v
	}
	commits := map[string]string{} // by digest, because older releases know the commit of only the first call of a module
	for path, commit := range resolved.Commits {
		commits[resolved.Modules[path]] = max(commit, commits[resolved.Modules[path]])
	}
	for path, version := range resolved.Modules {
		v.Modules = withEntry(v.Modules, path, records.ModuleVersion{Version: version, Commit: cmp.Or(resolved.Commits[path], commits[version])})
	}
	return v
}
