package terraform

import (
	"context"
	"errors"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// openSchemaCache lets the reading steps use the schema cache in the present directory and environment. With Terragrunt, these
// belong to one relayed call, and hooks may have run since init.
func (s *session) openSchemaCache(ctx context.Context) {
	c := s.cli
	c.schemas = nil
	if backend.IsHCP(s.state.Type) {
		c.noteCacheOff("the plan may run remotely")
		return
	}
	module := s.cacheModule()
	schemas := c.options.Schemas.Open(ctx, module)
	followsHooks := schemas != nil && s.spec.Terraform.Terragrunt != nil
	if followsHooks && !s.initialized.Matches(module) {
		c.noteCacheOff("the module or its providers changed after init")
		return
	}
	c.schemas = schemas
}

// cacheModule describes the initialized root module to the schema cache.
func (s *session) cacheModule() schemacache.Module {
	module := s.cli.cacheModule(s.driver.tools)
	module.InitOutput = s.initOutput
	return module
}

// cacheModule describes the root module to the schema cache, without the output of init.
func (c *cli) cacheModule(finder *tools.Finder) schemacache.Module {
	return schemacache.Module{
		Tool: c.tool, Dir: c.dir, DataDir: c.dataDir(), Env: c.env, Encrypted: c.module.Encryption,
		Off:     c.noteCacheOff,
		Log:     c.unit.Log,
		Version: func(ctx context.Context) (string, error) { return finder.Version(ctx, c.tool, c.dir, "") },
	}
}

func (c *cli) noteCacheOff(reason string) {
	if c.options.Verbose {
		c.note("The schema cache is off, because " + reason + ".")
	}
}

// start runs the command of a step. Only plan, show and output use the schema cache, and may return schemacache.ErrRepeat.
func (c *cli) start(ctx context.Context, st step, command driver.Command) error {
	var err error
	switch st.name {
	case "plan":
		err = c.schemas.Plan(ctx, command, c.command(c.pullStateStep()), st.planFile)
	case "show", "output":
		err = c.schemas.Read(ctx, command)
	default:
		return command.Run(ctx)
	}
	if errors.Is(err, schemacache.ErrRepeat) {
		c.note(c.options.Mask.String("Running again, because " + err.Error() + "."))
	}
	return err
}

func (c *cli) pullStateStep() step {
	return step{name: "state", args: append([]string{"pull"}, c.variableFlags("state")...)}
}

// A watchedWriter records whether anything was written to it.
type watchedWriter struct {
	to      io.Writer
	written bool
}

func (w *watchedWriter) Write(p []byte) (int, error) {
	w.written = true
	return w.to.Write(p)
}
