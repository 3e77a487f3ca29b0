package versionpins

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// A clonedModule is a root module or a catalog that Terragrunt has cloned. Its Version is its commit.
type clonedModule struct {
	path string
	remoteModule
}

// catalogConstraint keeps the call of a catalog apart from that of a module with the same address.
const catalogConstraint = "(catalog)"

// PinClone checks out the pinned commit in a clone of Terragrunt, and keeps the result for Resolve. It is safe for concurrent use.
func (p *Installer) PinClone(ctx context.Context, w Workdir, clone tgrun.Clone) {
	p.cloning.Lock()
	defer p.cloning.Unlock()
	r := repository{clone.Dir, clone.Env}
	state, err := r.checkoutState(ctx)
	if err != nil {
		w.Note("The commit of a download is not recorded: " + err.Error())
		return
	}
	m := w.clonedModule(clone, state)
	if pin, isPinned := p.pins.Module(m.path, m.Call); isPinned && commitID.MatchString(pin.Commit) && pin.Commit != m.Commit {
		e := p.exchangeClone(ctx, w, r, m, state)
		if e.failure == "" {
			m.Version, m.Commit = e.pinned.Commit, e.pinned.Commit
		}
		p.exchanges[m.path] = e
	}
	p.clones[clone.Dir] = m
}

// clonedModule describes a clone at its newest commit. The path of a catalog has a part of its call, because a stack may use several.
func (w Workdir) clonedModule(clone tgrun.Clone, state checkoutState) clonedModule {
	m := remoteModule{ModuleVersion: records.ModuleVersion{Version: state.newest, Commit: state.newest}, isClone: true}
	if clone.Root != nil {
		m.source, m.Call = clone.Root.Source, w.callOf(clone.Root.Source, clone.Root.Constraint)
		return clonedModule{driver.RootModule, m}
	}
	m.source = state.url + "?ref=" + state.ref
	m.Call = w.callOf(m.source, catalogConstraint)
	return clonedModule{"(catalog " + strings.TrimPrefix(m.Call, "sha256:")[:12] + ")", m}
}

// cloneName returns the address by which messages name a cloned module, or "" for any other module.
func (w Workdir) cloneName(m remoteModule) string {
	if !m.isClone {
		return ""
	}
	return w.nameOf(m.source)
}

// exchangeClone tries to give a clone its pinned commit.
func (p *Installer) exchangeClone(ctx context.Context, w Workdir, r repository, m clonedModule, state checkoutState) exchange {
	if _, err := os.Stat(filepath.Join(r.dir, ".git", "shallow")); err == nil {
		if _, err := r.git(ctx, "fetch", "--quiet", "--unshallow", "--tags", "origin", "+refs/heads/*:refs/remotes/origin/*"); err != nil {
			w.Note("The download of a pinned module failed: " + w.Mask.String(err.Error()))
		}
	}
	p.raise(ctx, w, m.path, m.remoteModule, r)
	e := exchange{newest: m.ModuleVersion}
	e.pinned, _ = p.pinOf(m.path, m.remoteModule)
	if !commitID.MatchString(e.pinned.Commit) || r.checkOut(ctx, e.pinned.Commit, state) != nil {
		e.failure = "its commit cannot be checked out"
		return e
	}
	if m.path != driver.RootModule {
		if err := r.addNewUnits(ctx, state.newest); err != nil {
			w.Note("The new units of a catalog are missing: " + err.Error())
		}
	}
	dir := cmp.Or(config.ParseSourceAddress(m.source).Subdirectory, ".")
	if _, err := r.git(ctx, "diff", "--quiet", e.pinned.Commit, m.Commit, "--", dir); err == nil {
		e.newest.Version = e.pinned.Version // only other modules of the repository have changed
	}
	return e
}

// A checkoutState describes the checkout that Terragrunt has asked for.
type checkoutState struct {
	// url is the address of the repository, ref its branch or tag, and newest the commit of that.
	url, ref, newest string
	// willPull is set if Terragrunt fills a directory that exists. It then fetches, checks out and pulls, instead of cloning.
	willPull bool
}

// lastCheckout matches the ref in the newest entry of a reflog that git checkout has written.
var lastCheckout = regexp.MustCompile(`(?m)^checkout: moving from \S+ to (\S+)$`)

func (r repository) checkoutState(ctx context.Context) (s checkoutState, err error) {
	// Git fails for each of these that the repository lacks.
	s.url, _ = r.git(ctx, "config", "remote.origin.url")
	reflog, _ := r.git(ctx, "reflog", "--format=%gs")
	s.ref, _ = r.git(ctx, "symbolic-ref", "--quiet", "--short", "HEAD")
	s.willPull = !strings.Contains(reflog, "clone: from ")
	tip := "HEAD"
	switch entry := lastCheckout.FindStringSubmatch(reflog); {
	case s.ref != "": // an earlier call may have moved the local branch
		tip = "refs/remotes/origin/" + s.ref
	case entry != nil:
		s.ref = entry[1]
	default: // a shallow clone of a tag
		refspec, _ := r.git(ctx, "config", "remote.origin.fetch")
		_, s.ref, _ = strings.Cut(refspec, ":refs/tags/")
	}
	s.newest, err = r.git(ctx, "rev-parse", "--verify", tip)
	return s, err
}

// checkOut gives the clone the files of a commit. Before a pull, HEAD stays at the newest commit, so that the pull changes nothing.
func (r repository) checkOut(ctx context.Context, commit string, state checkoutState) error {
	_, err := r.git(ctx, "reset", "--quiet", "--hard", commit)
	if err == nil && state.willPull {
		_, err = r.git(ctx, "reset", "--quiet", "--soft", state.newest)
	}
	return err
}

// addNewUnits gives a pinned catalog the units and stacks that only its newest commit has. Terragrunt generates all units of a stack, and
// would fail for every Unit if one of them were missing.
func (r repository) addNewUnits(ctx context.Context, newest string) error {
	added, err := r.git(ctx, "diff", "--cached", "-R", "--name-only", "-z", "--no-renames", "--diff-filter=A", newest, "--",
		"*/terragrunt.hcl", "*/terragrunt.stack.hcl")
	var dirs []string
	for file := range strings.SplitSeq(added, "\x00") {
		if _, err := os.Stat(filepath.Join(r.dir, path.Dir(file))); err != nil {
			dirs = append(dirs, ":(literal)"+path.Dir(file))
		}
	}
	if len(dirs) == 0 {
		return err
	}
	if _, err := r.git(ctx, append([]string{"checkout", "--quiet", newest, "--"}, dirs...)...); err != nil {
		return err
	}
	// Terragrunt may check out another ref next, which Git refuses over uncommitted files.
	r.env = append(slices.Clip(r.env), "GIT_AUTHOR_NAME=gitopsctr", "GIT_AUTHOR_EMAIL=", "GIT_COMMITTER_NAME=gitopsctr", "GIT_COMMITTER_EMAIL=")
	_, err = r.git(ctx, "commit", "--quiet", "--no-gpg-sign", "--message=Add new units")
	return err
}

// ForgetClones drops the clones that Terragrunt has discarded, to download their sources in another way.
func (p *Installer) ForgetClones() { clear(p.clones) }

// addClones adds the cloned modules to the installed ones. A root module keeps the digest of its files, if it has one.
func (p *Installer) addClones(modules map[string]remoteModule) {
	for _, clone := range p.clones {
		m := clone.remoteModule
		if root, hasDigest := modules[clone.path]; hasDigest {
			m.Version, m.isExact = root.Version, root.isExact
		}
		modules[clone.path] = m
	}
}

// UnpinnedWarnings names the sources of a Terragrunt unit that follow a branch and have no commit. catalogs are those from its content store.
func (p *Installer) UnpinnedWarnings(w Workdir, catalogs []string) (warnings []string) {
	sources := slices.Clone(catalogs)
	isRoot := func(m clonedModule) bool { return m.path == driver.RootModule }
	if w.Download != nil && !slices.ContainsFunc(slices.Collect(maps.Values(p.clones)), isRoot) {
		sources = append(sources, w.Download.Source)
	}
	for _, source := range sources {
		if config.ParseSourceAddress(source).FollowsBranch() {
			warnings = append(warnings, "The source "+w.nameOf(source)+" follows a branch, and Terragrunt has downloaded it without its commit. "+
				"A promotion or a rollback may therefore deploy another version. Set its ref to a version or a commit.")
		}
	}
	return warnings
}
