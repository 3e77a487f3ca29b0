package versionpins

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// raise replaces the pin of a module with the Unit's own version if that is newer, and reports whether it did. The modules that this one
// calls then keep their versions too. newest is the module that the tool has installed, and one of clones has the history of a Git module.
func (p *Installer) raise(ctx context.Context, w Workdir, path string, newest remoteModule, clones ...repository) bool {
	precedes := func(a, b records.ModuleVersion) bool {
		if newest.fromRegistry {
			return semver.Compare("v"+a.Version, "v"+b.Version) < 0
		}
		return slices.ContainsFunc(clones, func(r repository) bool { return r.isAncestor(ctx, a.Commit, b.Commit) })
	}
	pin, _ := p.pinOf(path, newest)
	own, raised := p.pins.Raised(path, pin, newest.ModuleVersion, precedes)
	if !raised {
		return false
	}
	p.raised[path] = own
	for called, version := range p.pins.Floor {
		if isCaller(path, called) {
			p.raised[called] = version
		}
	}
	w.Note("Module " + cmp.Or(w.cloneName(newest), path) + " stays newer than the tested one, because only a rollback takes a module back.")
	return true
}

// isRaised reports whether the Unit's own version of an installed module has taken the place of its pin.
func (p *Installer) isRaised(path string, m remoteModule) bool {
	own, found := p.raised[path]
	return found && (own.Call == m.Call || own.Call == "")
}

// A repository is a clone of a module's Git repository.
type repository struct {
	dir string
	env []string
}

// git runs a command in the clone, and returns its output.
func (r repository) git(ctx context.Context, args ...string) (string, error) {
	var output strings.Builder
	err := driver.Command{Name: "git " + args[0], Path: "git", Args: append([]string{"--git-dir=.git", "--work-tree=."}, args...),
		Dir: r.dir, Env: r.env, Stdout: &output, ReadOnly: true}.Run(ctx)
	return strings.TrimSpace(output.String()), err
}

// isAncestor reports whether the clone has two commits, of which the first is an ancestor of the second.
func (r repository) isAncestor(ctx context.Context, older, newer string) bool {
	if !commitID.MatchString(older) || !commitID.MatchString(newer) {
		return false
	}
	_, err := r.git(ctx, "merge-base", "--is-ancestor", older, newer)
	return err == nil
}
