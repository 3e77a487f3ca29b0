// Package versionpins installs the pinned versions of modules and providers in a working directory, and reports the versions that init has
// installed. The controller chooses the pins.
//
// Terraform has no lock file for modules, but init keeps an installed module if it has the source of its call and meets its constraint. So
// the tool first downloads the newest modules, and those that differ from their pins are exchanged. Terragrunt's clones get their
// commits as they are checked out. Providers are added to the lock file.
package versionpins

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// An Installer installs the versions of driver.VersionKeeper.Pins for one session, and then checks what init has made of them.
type Installer struct {
	pins driver.Pins

	// clones has the clones of Terragrunt, by directory. cloning is held while one is added.
	clones  map[string]clonedModule
	cloning sync.Mutex

	// exchanges has the attempt for each module that differed from its pin, by the path of its call.
	exchanges map[string]exchange
	// raised has the modules of driver.Pins.Floor that have taken the place of their pins, by path.
	raised map[string]records.ModuleVersion
	// newestCommits has the commit that the tool has cloned for each download. It gives further calls a copy without the repository.
	newestCommits map[string]string
	// locksProviders is set if pins were added to the lock file.
	locksProviders bool
}

// NewInstaller returns an Installer for some pins.
func NewInstaller(pins driver.Pins) *Installer {
	return &Installer{pins: pins, clones: map[string]clonedModule{}, exchanges: map[string]exchange{}, raised: map[string]records.ModuleVersion{},
		newestCommits: map[string]string{}}
}

// A Workdir is the working directory of the tool.
type Workdir struct {
	// Dir is the root module, and DataDir the directory in which init stores its metadata.
	Dir, DataDir string
	// Download is set if Terragrunt has downloaded the root module.
	Download *tgrun.Download
	// Env is the tool's environment.
	Env []string
	// Tofu reports that the tool is OpenTofu.
	Tofu bool
	Mask *driver.Masker
	// Note writes a message to the Unit's log.
	Note func(text string)
}

const (
	privateFile = 0o600
	privateDir  = 0o700
)

// An exchange is the attempt to replace a module with its pinned version.
type exchange struct {
	pinned, newest records.ModuleVersion
	// failure is the reason why the newest version stays, or "".
	failure string
}

// PinsModules reports whether any module has a pin, so that InstallModules must run before init.
func (p *Installer) PinsModules() bool { return len(p.pins.Modules)+len(p.pins.Fallback) > 0 }

// InitFlags returns the flags with which init keeps the pinned versions, also if the job asks for an upgrade.
func (p *Installer) InitFlags() []string {
	if !p.PinsModules() && !p.locksProviders {
		return nil
	}
	return []string{"-upgrade=false"}
}

// installed returns the remote modules of the working directory, each with its commit if it is from Git.
func (p *Installer) installed(w Workdir) (map[string]remoteModule, error) {
	modules, err := w.remoteModules()
	if err != nil {
		return nil, err
	}
	downloadOf := func(m remoteModule) string { return config.ParseSourceAddress(m.source).Download().String() }
	for path, m := range modules {
		if m.Commit != "" && !p.replaced(path) {
			p.newestCommits[downloadOf(m)] = m.Commit
		}
	}
	for path, m := range modules {
		if pinned := p.exchanges[path].pinned; p.replaced(path) && m.Version == pinned.Version {
			m.Commit = cmp.Or(m.Commit, pinned.Commit)
		}
		m.Commit = cmp.Or(m.Commit, p.newestCommits[downloadOf(m)])
		modules[path] = m
	}
	p.addClones(modules)
	return modules, nil
}

// replaced reports whether a module was exchanged for its pinned version.
func (p *Installer) replaced(path string) bool {
	e, tried := p.exchanges[path]
	return tried && e.failure == ""
}

// pinOf returns the pin of an installed module. A pin that does not say which call it is for holds only if the callers have theirs.
func (p *Installer) pinOf(path string, m remoteModule) (records.ModuleVersion, bool) {
	if p.isRaised(path, m) {
		return p.raised[path], true
	}
	pin, found := p.pins.Module(path, m.Call)
	for caller, e := range p.exchanges {
		if pin.Call == "" && e.failure != "" && isCaller(caller, path) {
			return pin, false
		}
	}
	return pin, found
}

// Resolve describes what init has installed. It reads the modules again, because init is free to replace them.
func (p *Installer) Resolve(w Workdir) driver.Resolved {
	r := driver.Resolved{Versions: records.Versions{Providers: w.lockedProviders()}}
	modules, err := p.installed(w)
	if err != nil {
		w.Note("The versions of the modules are not recorded: " + err.Error())
	}
	if len(p.pins.Modules) > 0 && (err != nil || w.unlistedCall() != "") {
		for _, path := range slices.Sorted(maps.Keys(p.pins.Modules)) {
			r.Missed = append(r.Missed, driver.ModuleDifference{Path: path, Pinned: p.pins.Modules[path],
				Cause: "the tool's list of modules cannot be read"})
		}
		return r
	}
	if len(modules) > 0 {
		r.Modules = map[string]records.ModuleVersion{}
	}
	for _, path := range slices.Sorted(maps.Keys(modules)) {
		m, e := modules[path], p.exchanges[path]
		r.Modules[path] = m.ModuleVersion
		pin, isPinned := p.pinOf(path, m)
		d := driver.ModuleDifference{Path: path, Source: w.cloneName(m), Pinned: pin, Newest: m.ModuleVersion, Raised: p.isRaised(path, m)}
		switch {
		case !isPinned:
		case m.isExact || driver.SameModule(m.ModuleVersion, pin):
			if p.replaced(path) && !driver.SameModule(e.newest, pin) {
				d.Newest = e.newest
				r.Older = append(r.Older, d)
			}
		case p.replaced(path) && m.constraint == config.ComputedConstraint: // a variable gives this run another constraint
		default:
			d.Cause = cmp.Or(e.failure, "init has not kept it")
			r.Missed = append(r.Missed, d)
		}
	}
	return r
}

// AfterRemoteRun corrects a result of Resolve after a plan on HCP Terraform, which installs the modules itself and so takes the newest.
func AfterRemoteRun(local driver.Resolved) driver.Resolved {
	remote := driver.Resolved{Versions: records.Versions{Providers: local.Providers, Modules: maps.Clone(local.Modules)},
		Missed: slices.Clone(local.Missed)}
	for _, d := range local.Older {
		if d.Source != "" { // the files from Terragrunt's clones are uploaded
			remote.Older = append(remote.Older, d)
			continue
		}
		d.Cause = "a remote run installs its own modules"
		remote.Modules[d.Path] = d.Newest
		remote.Missed = append(remote.Missed, d)
	}
	return remote
}
