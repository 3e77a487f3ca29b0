package terraform

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/planerrors"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// A pinning installs the versions of driver.Unit.Pins in the working directory of one session, and then checks what init has made of them.
//
// Terraform has no lock file for modules, but init keeps an installed module if it has the source of its call and meets its constraint. So
// the tool first downloads the newest modules, and those that differ from their pins are exchanged (pin_modules.go). Providers are added to
// the lock file (pin_providers.go).
type pinning struct {
	cli *cli
	// download is set if the root module is remote.
	download *tgrun.Download
	pins     driver.Pins

	// exchanges has the attempt for each module that differed from its pin, by the path of its call.
	exchanges map[string]exchange
	// newestCommits has the commit that the tool has cloned for each download. It gives further calls a copy without the repository.
	newestCommits map[string]string
	// locksProviders is set if pins were added to the lock file.
	locksProviders bool
	// resolved is the last report, or nil.
	resolved *driver.Resolved
}

// An exchange is the attempt to replace a module with its pinned version.
type exchange struct {
	pinned, newest records.ModuleVersion
	// failure is the reason why the newest version stays, or "".
	failure string
}

// installPins prepares the working directory for the session's first init. extra holds Terragrunt's arguments for init. After an error, it
// returns the output of the tool.
func (s *session) installPins(ctx context.Context, extra []string) (output string, err error) {
	if s.pinning != nil {
		return "", nil
	}
	p := &pinning{cli: s.cli, download: s.download, exchanges: map[string]exchange{}, newestCommits: map[string]string{}}
	if s.unit.Pins != nil {
		if p.pins, err = s.unit.Pins(); err != nil {
			return "", err
		}
	}
	if p.pinsModules() {
		if err := s.cli.detectEarlyVariables(ctx, s.driver.tools); err != nil {
			return "", err
		}
		if output, err := p.installModules(ctx, tgrun.ParseArguments(extra).Variables); err != nil {
			return output, err
		}
	}
	// A remote root module has its own lock file, so that is edited after the exchange.
	if p.locksProviders, err = p.lockProviders(slices.Concat(cliArgs(s.cli.env, "init"), extra)); err != nil {
		return "", &driver.Error{Op: "pin the providers", Err: err}
	}
	s.pinning = p
	return "", nil
}

func (p *pinning) pinsModules() bool { return len(p.pins.Modules)+len(p.pins.Fallback) > 0 }

// initFlags returns the flags with which init keeps the pinned versions, also if the job asks for an upgrade.
func (p *pinning) initFlags() []string {
	if !p.pinsModules() && !p.locksProviders {
		return nil
	}
	return []string{"-upgrade=false"}
}

// installed returns the remote modules of the working directory, each with its commit if it is from Git.
func (p *pinning) installed() (map[string]remoteModule, error) {
	modules, err := p.cli.remoteModules(p.download)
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
	return modules, err
}

// replaced reports whether a module was exchanged for its pinned version.
func (p *pinning) replaced(path string) bool {
	e, tried := p.exchanges[path]
	return tried && e.failure == ""
}

// pinOf returns the pin of an installed module. A pin that does not say which call it is for holds only if the callers have theirs.
func (p *pinning) pinOf(path string, m remoteModule) (records.ModuleVersion, bool) {
	pin, found := p.pins.Module(path, m.Call)
	for caller, e := range p.exchanges {
		if pin.Call == "" && e.failure != "" && isCaller(caller, path) {
			return pin, false
		}
	}
	return pin, found
}

// isSameModule compares an installed module with its pin. One commit can have several digests, because that of a root module leaves out
// the files that Terragrunt adds for a unit.
func isSameModule(m, pin records.ModuleVersion) bool {
	return m.Version == pin.Version || (pin.Commit != "" && m.Commit == pin.Commit)
}

// resolve describes what init has installed. It reads the modules again, because init is free to replace them.
func (p *pinning) resolve() driver.Resolved {
	r := driver.Resolved{Versions: records.Versions{Providers: p.cli.lockedProviders()}}
	modules, err := p.installed()
	if err != nil {
		p.cli.note("The versions of the modules are not recorded: " + err.Error())
	}
	if len(p.pins.Modules) > 0 && (err != nil || p.cli.unlistedCall() != "") {
		for _, path := range slices.Sorted(maps.Keys(p.pins.Modules)) {
			r.Missed = append(r.Missed, driver.ModuleDifference{Path: path, Pinned: p.pins.Modules[path], Cause: "the tool's list of modules cannot be read"})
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
		switch {
		case !isPinned:
		case m.isExact || isSameModule(m.ModuleVersion, pin):
			if p.replaced(path) && !isSameModule(e.newest, pin) {
				r.Older = append(r.Older, driver.ModuleDifference{Path: path, Pinned: pin, Newest: e.newest})
			}
		case p.replaced(path) && m.constraint == config.ComputedConstraint: // a variable gives this run another constraint
		default:
			cause := cmp.Or(e.failure, "init has not kept it")
			r.Missed = append(r.Missed, driver.ModuleDifference{Path: path, Pinned: pin, Newest: m.ModuleVersion, Cause: cause})
		}
	}
	return r
}

// reportResolved passes the versions that init has installed to the controller, which may refuse them. Only a session's first init counts,
// because hooks and plans may write into the directories of modules afterwards.
func (s *session) reportResolved() error {
	if s.unit.OnResolved == nil || s.pinning.resolved != nil {
		return nil
	}
	return s.submitVersions(s.pinning.resolve())
}

// reportRemoteRun corrects that report after a plan on HCP Terraform, which installs the modules itself and so takes the newest.
func (s *session) reportRemoteRun() error {
	if s.pinning == nil || s.pinning.resolved == nil { // Terragrunt skips init in a directory that is initialized
		return nil
	}
	last := s.pinning.resolved
	if len(last.Older) == 0 {
		return nil
	}
	remote := driver.Resolved{Versions: records.Versions{Providers: last.Providers, Modules: maps.Clone(last.Modules)}, Missed: slices.Clone(last.Missed)}
	for _, d := range last.Older {
		d.Cause = "a remote run installs its own modules"
		remote.Modules[d.Path] = d.Newest
		remote.Missed = append(remote.Missed, d)
	}
	return s.submitVersions(remote)
}

func (s *session) submitVersions(r driver.Resolved) error {
	if err := s.unit.OnResolved(r); err != nil {
		return planerrors.Final(err)
	}
	s.pinning.resolved = &r
	return nil
}
