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
// first, because their version decides which modules they call. variables are Terragrunt's flags. It returns the output of the tool.
func (p *pinning) installModules(ctx context.Context, variables []string) (string, error) {
	c := *p.cli
	c.extra.variables = variables
	args := append([]string{"-no-color", "-update=false"}, c.variableFlags("get")...)
	for {
		var output tailBuffer
		_, getErr := c.run(ctx, step{name: "get", args: args, quiet: true, progress: &output})
		modules, _ := p.installed() // resolve reports an error
		differing := p.differing(modules)
		// The newest version of a module may be broken, so an error counts only when no pin is left to cure it.
		if len(differing) == 0 || ctx.Err() != nil {
			_, _ = io.WriteString(c.unit.Log, output.String())
			return output.String(), getErr
		}
		if err := p.exchangeAll(ctx, differing); err != nil {
			return "", &driver.Error{Op: "pin the modules", Err: err}
		}
		if err := clearReport(c.unit); err != nil { // it has the output of a failed get
			return "", err
		}
	}
}

// differing returns the modules to exchange next: those that differ from their pins and were not tried yet, without the ones that they call.
func (p *pinning) differing(modules map[string]remoteModule) map[string]remoteModule {
	found := map[string]remoteModule{}
	for path, m := range modules {
		pin, isPinned := p.pinOf(path, m)
		_, tried := p.exchanges[path]
		// A module can read files of its repository that its digest does not cover, so another commit is a difference too.
		otherCommit := pin.Commit != "" && m.Commit != "" && pin.Commit != m.Commit
		if isPinned && !tried && (pin.Version != m.Version || otherCommit) {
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

// exchangeAll downloads the pinned versions of some modules with a scratch root module, and puts them in the place of the installed ones.
// The tool does the download, so that it has the same credentials and mirrors as any other.
func (p *pinning) exchangeAll(ctx context.Context, modules map[string]remoteModule) error {
	paths := slices.Sorted(maps.Keys(modules))
	nameOf := func(i int) string { return fmt.Sprint("pinned", i) }
	blocks := map[string]map[string]string{}
	for i, path := range paths {
		m := modules[path]
		pin, _ := p.pinOf(path, m)
		e := exchange{pinned: pin, newest: m.ModuleVersion}
		switch {
		case m.fromRegistry:
			blocks[nameOf(i)] = map[string]string{"source": m.source, "version": pin.Version}
		case pin.Commit != "":
			blocks[nameOf(i)] = map[string]string{"source": config.ParseSourceAddress(m.source).At(pin.Commit).String()}
		default:
			e.failure = "no Git commit of it is recorded"
		}
		p.exchanges[path] = e
	}
	if len(blocks) == 0 {
		return nil
	}
	scratch := filepath.Join(p.cli.dataDir(), "pinned")
	defer func() { _ = os.RemoveAll(scratch) }()
	downloaded, err := p.cli.downloadModules(ctx, scratch, blocks)
	if err != nil {
		return err
	}
	for i, path := range paths {
		e := p.exchanges[path]
		if m, found := downloaded[nameOf(i)]; found {
			err = errors.Join(err, p.replace(path, m, filepath.Join(scratch, scratchDataDir, config.ModulesDir, m.Key)))
			continue
		}
		e.failure = cmp.Or(e.failure, "its download failed")
		p.exchanges[path] = e
	}
	return err
}

// scratchDataDir is the data directory of the scratch root module.
const scratchDataDir = ".terraform"

// downloadModules writes a root module with some module blocks to dir, and returns the modules that the tool could download for it.
func (c *cli) downloadModules(ctx context.Context, dir string, blocks map[string]map[string]string) (map[string]config.InstalledModule, error) {
	text, err := json.Marshal(map[string]any{"module": blocks})
	if err := errors.Join(err, os.MkdirAll(dir, privateDir), os.WriteFile(filepath.Join(dir, "main.tf.json"), text, privateFile)); err != nil {
		return nil, err
	}
	scratch := *c
	scratch.dir = dir
	scratch.unit.ReportDir = ""
	var output tailBuffer
	env := []string{"TF_DATA_DIR=" + scratchDataDir, "TF_CLI_ARGS=", "TF_CLI_ARGS_get="}
	// The blocks have no arguments, so get may fail although it has downloaded every module.
	_, _ = scratch.run(ctx, step{name: "get", args: []string{"-no-color"}, env: env, quiet: true, progress: &output})
	downloaded, err := config.InstalledModules(dir, filepath.Join(dir, scratchDataDir))
	for name := range blocks {
		if _, found := downloaded[name]; !found {
			c.note("The download of a pinned module failed:\n" + output.String())
			break
		}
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
