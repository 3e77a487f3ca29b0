package terraform

import (
	"context"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/planerrors"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/providercache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// init initializes the working directory through via, which is s.cli or a copy with other backend settings. extra holds Terragrunt's
// arguments.
func (s *session) init(ctx context.Context, via *cli, extra []string) error {
	output, err := s.installPins(ctx, extra)
	if err == nil {
		output, err = via.runInit(ctx, s.driver, slices.Concat(extra, s.pins.InitFlags()))
	}
	if err != nil {
		readsVariables := via.tool.Product == tools.OpenTofu || via.module.Constants
		if s.gaps().FailsInit(output, readsVariables) {
			err = planerrors.Final(err)
		}
		return driver.Uninitialized(err)
	}
	s.initOutput = output
	if output == "" { // a wrapper may silence the tool, so look for its files too
		if _, err := os.Stat(s.cli.dataDir()); err != nil {
			return s.cli.wrongProgram("init", s.cli.tool.Path+" printed nothing and initialized nothing", nil)
		}
	}
	if strings.Contains(output, "OpenTofu has been successfully initialized") {
		s.cli.tool.Product = tools.OpenTofu // it may be installed under any name
	}
	if err := s.reportResolved(); err != nil {
		return err
	}
	s.cli.readModule() // the product is now certain, and a wrapper may have generated files
	return s.cli.detectEarlyVariables(ctx, s.driver.tools)
}

// runInit runs init with the shared provider cache, and again without it if the lock file rejects a cached package.
func (c *cli) runInit(ctx context.Context, d *Driver, extra []string) (string, error) {
	args := slices.Concat(extra, []string{"-input=false", "-no-color"})
	for _, entry := range c.spec.Terraform.backendConfig() {
		args = append(args, "-backend-config="+entry)
	}
	args = append(args, c.variableFlags("init")...)
	isHCP := c.module.Backend != nil && backend.IsHCP(c.module.Backend.Type)
	var workspace []string
	if c.spec.Terraform.Workspace != "" && !isHCP {
		workspace = []string{"TF_WORKSPACE="} // init rejects a workspace that does not exist yet; later commands create it
	}
	var output tailBuffer
	var restored schemacache.Restored
	init := func(cache []string) error {
		run := func() (string, error) {
			output = tailBuffer{}
			_, err := c.run(ctx, step{name: "init", args: args, env: slices.Concat(workspace, cache), quiet: true, progress: &output})
			return output.String(), err
		}
		if isHCP {
			_, err := run()
			return err
		}
		return c.options.Schemas.Install(ctx, schemacache.Installation{Module: c.cacheModule(d.tools), Init: run, Restored: restored,
			Preloader: c.preloader, Args: slices.Concat(cliArgs(c.env, "init"), extra), Private: []string{c.unit.Checkout.Dir, c.unit.TempDir}})
	}
	remedy := "Run `" + string(c.tool.Product) + " providers lock` for this platform to use the cache."
	installation := providercache.Installation{
		Unverifiable: func(address string) {
			c.note("The lock file cannot verify a cached " + address + ", so every run downloads it. " + remedy)
		},
		Verify: func(locked config.LockedProvider, dir string, verify func() string) (accepted bool) {
			c.options.Schemas.AdmitDuring(ctx, c.cacheModule(d.tools), func(context.Context) { accepted = restored.Verify(locked, dir, verify) })
			return accepted
		},
		Dir: c.dir, Private: c.unit.TempDir, Init: init,
		ID: c.tool.Path + " " + c.spec.Source.Revision + " " + path.Join(c.spec.Source.Path, c.spec.Terraform.generatedUnit()),
	}
	cache := d.providers.For(c.env)
	err := cache.Install(ctx, installation)
	failedWithCache := err != nil && cache != nil && ctx.Err() == nil
	if failedWithCache && providercache.Rejected(output.String()) {
		c.note("The lock file has no checksum for a cached provider, so this Unit downloads its own copy. " + remedy)
		err = cache.Bypass(installation)
	}
	for line := range strings.Lines(output.String()) {
		_, _ = io.WriteString(c.unit.Log, line)
	}
	return output.String(), err
}

// readModule reads the root module's declarations into c.module. For OpenTofu, TF_ENCRYPTION also turns on state encryption.
func (c *cli) readModule() {
	tofu := c.tool.Product == tools.OpenTofu
	c.module = config.ReadModule(os.DirFS(c.dir), ".", tofu)
	if settings, _ := driver.Lookup(c.env, "TF_ENCRYPTION"); settings != "" && tofu {
		c.module.Encryption = true
	}
}
