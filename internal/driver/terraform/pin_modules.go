package terraform

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// installModules lets the tool download the modules, and exchanges those that differ from their pins, until none is left. Callers come
// first, because their version decides which modules they call. variables are Terragrunt's flags. It returns the errors that the tool prints.
func (p *pinning) installModules(ctx context.Context, variables []string) (string, error) {
	c := *p.cli
	c.extra.variables = variables
	for {
		got, getErr := c.get(ctx, c.variableFlags("get"))
		_, _ = io.WriteString(c.unit.Log, got.downloads)
		modules, _ := p.installed() // resolve reports an error
		differing := p.differing(modules)
		// The newest version of a module may be broken, or reject the arguments of its call. An error counts once no pin is left to cure it.
		if len(differing) == 0 || ctx.Err() != nil {
			_, _ = io.WriteString(c.unit.Log, got.diagnostics)
			return got.diagnostics, getErr
		}
		if err := errors.Join(p.exchangeAll(ctx, differing), clearReport(c.unit)); err != nil { // the report has the output of a failed get
			return "", &driver.Error{Op: "pin the modules", Err: err}
		}
	}
}

// getOutput is the output of the command get. Its downloads are not redacted.
type getOutput struct{ downloads, diagnostics string }

// get downloads the modules that are not installed yet. The manifest lists them also if it fails.
func (c *cli) get(ctx context.Context, flags []string) (getOutput, error) {
	var stdout, stderr tailBuffer
	_, err := c.run(ctx, step{name: "get", args: append([]string{"-no-color", "-update=false"}, flags...), quiet: true, stdout: &stdout, progress: &stderr})
	if err != nil {
		_ = config.CompleteManifest(c.dataDir(), stdout.String()) // without it, no pin cures the error
	}
	return getOutput{downloads: stdout.String(), diagnostics: stderr.String()}, err
}

// differing returns the modules to exchange next: those that differ from their pins and were not tried yet, without the ones that they call.
func (p *pinning) differing(modules map[string]remoteModule) map[string]remoteModule {
	found := map[string]remoteModule{}
	for path, m := range modules {
		pin, isPinned := p.pinOf(path, m)
		_, tried := p.exchanges[path]
		// A module can read files of its repository that its digest does not cover, so another commit is a difference too.
		otherCommit := pin.Commit != "" && m.Commit != "" && pin.Commit != m.Commit
		if isPinned && !tried && !m.isExact && (!isSameModule(m.ModuleVersion, pin) || otherCommit) {
			found[path] = m
		}
	}
	paths := slices.Collect(maps.Keys(found))
	maps.DeleteFunc(found, func(path string, _ remoteModule) bool {
		return slices.ContainsFunc(paths, func(caller string) bool { return isCaller(caller, path) })
	})
	return found
}

// isCaller reports whether one module calls another, directly or not, given their paths.
func isCaller(caller, path string) bool {
	return strings.HasPrefix(path, caller+".") || (caller == driver.RootModule && path != caller)
}

// exchangeAll puts the pinned versions of some modules in the place of the installed ones, and records each attempt.
func (p *pinning) exchangeAll(ctx context.Context, modules map[string]remoteModule) error {
	paths := slices.Sorted(maps.Keys(modules))
	labelOf := func(i int) string { return fmt.Sprint("pinned", i) }
	blocks := map[string]moduleBlock{}
	for i, path := range paths {
		m := modules[path]
		switch pin, _ := p.pinOf(path, m); {
		case m.fromRegistry:
			blocks[labelOf(i)] = moduleBlock{Source: m.source, Version: pin.Version}
		case pin.Commit != "":
			blocks[labelOf(i)] = moduleBlock{Source: config.ParseSourceAddress(m.source).At(pin.Commit).String()}
		}
	}
	scratch := filepath.Join(p.cli.dataDir(), "pinned")
	defer func() { _ = os.RemoveAll(scratch) }()
	downloaded, err := p.cli.downloadModules(ctx, scratch, blocks)
	if err != nil {
		return err
	}
	for i, path := range paths {
		pin, _ := p.pinOf(path, modules[path])
		e := exchange{pinned: pin, newest: modules[path].ModuleVersion}
		switch m, found := downloaded[labelOf(i)]; {
		case found:
			err = errors.Join(err, p.replace(path, m, filepath.Join(scratch, scratchDataDir, config.ModulesDir, m.Key)))
		case blocks[labelOf(i)].Source == "":
			e.failure = "no Git commit of it is recorded"
		default:
			e.failure = "its download failed"
		}
		p.exchanges[path] = e
	}
	return err
}

// A moduleBlock calls one version of a module.
type moduleBlock struct {
	Source  string `json:"source"`
	Version string `json:"version,omitzero"`
}

// scratchDataDir is the data directory of the scratch root module.
const scratchDataDir = ".terraform"

// downloadModules writes a scratch root module with some blocks to dir, and returns the modules that the tool could download for it, by
// label. So the download has the same credentials and mirrors as any other.
func (c *cli) downloadModules(ctx context.Context, dir string, blocks map[string]moduleBlock) (map[string]config.InstalledModule, error) {
	if len(blocks) == 0 {
		return nil, nil
	}
	text, err := json.Marshal(map[string]any{"module": blocks})
	if err := errors.Join(err, os.MkdirAll(dir, privateDir), os.WriteFile(filepath.Join(dir, "main.tf.json"), text, privateFile)); err != nil {
		return nil, err
	}
	scratch := *c
	scratch.dir = dir
	scratch.unit.ReportDir = ""
	scratch.env = slices.Concat(c.env, []string{"TF_DATA_DIR=" + scratchDataDir, "TF_CLI_ARGS=", "TF_CLI_ARGS_get="})
	got, _ := scratch.get(ctx, nil) // the blocks have no arguments, so it may fail although it has downloaded every module
	downloaded, err := config.InstalledModules(dir, scratch.dataDir())
	if slices.ContainsFunc(slices.Collect(maps.Keys(blocks)), func(label string) bool { return downloaded[label].Dir == "" }) {
		c.note("The download of a pinned module failed:\n" + got.diagnostics)
	}
	return downloaded, errors.Join(err, ctx.Err())
}

// replace moves the download in from, which has the module m, to the place of an installed module. That keeps its path.module.
func (p *pinning) replace(path string, m config.InstalledModule, from string) error {
	c := p.cli
	modules := filepath.Join(c.dataDir(), config.ModulesDir)
	if path == driver.RootModule {
		err := errors.Join(p.download.Replace(c.dir, c.dataDir(), from), os.RemoveAll(modules))
		c.readModule()
		c.maskVariables()
		return err
	}
	subdirectory, err := filepath.Rel(from, m.Dir)
	if err != nil {
		return err
	}
	place := filepath.Join(modules, path)
	if err := errors.Join(os.RemoveAll(place), os.Rename(from, place)); err != nil {
		return err
	}
	dataDir, _ := driver.Lookup(c.env, "TF_DATA_DIR") // the manifest has it as it is written
	m.Key, m.Dir = path, filepath.ToSlash(filepath.Join(cmp.Or(dataDir, ".terraform"), config.ModulesDir, path, subdirectory))
	return config.ReplaceInManifest(c.dataDir(), m)
}
