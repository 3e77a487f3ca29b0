package terraform

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// throughTerragrunt starts Terragrunt, and initializes the session and runs work where Terragrunt would run terraform.
func (s *session) throughTerragrunt(ctx context.Context, op operation, work func() error) error {
	c := s.cli
	dir, err := realModulePath(s.unit.SourceDir, s.spec.Source.Path)
	if err != nil {
		return err
	}
	unit, err := s.openTerragrunt(ctx, dir)
	if err != nil {
		return err
	}
	defer unit.Close()
	if err := s.generateStacks(ctx, unit, dir); err != nil {
		return err
	}
	rendered, err := unit.Render(ctx)
	if err != nil {
		return err
	}
	if err := s.followTerragrunt(rendered.Binary()); err != nil {
		return err
	}
	s.warned.add(c.tool.LockFileWarning(filepath.Join(c.sourceDir, s.spec.Terraform.generatedUnit())))
	if err := s.resolveDependencies(ctx, op, unit, rendered); err != nil {
		return err
	}
	for i, file := range c.varFiles {
		c.varFiles[i] = platform.Absolute(c.sourceDir, file)
	}
	warned := slices.Clip(s.warned)
	return unit.Run(ctx, terragrunt.Operation{Args: op.command,
		Init: func(call relay.Call) error { return s.initAt(ctx, call) },
		Work: func(call relay.Call) error {
			c.enter(call)
			s.warned = warned // drop the warnings of an earlier attempt if Terragrunt retries
			var planFile string
			if command := op.command[0]; command == "plan" || command == "apply" || command == "destroy" {
				arguments := terragrunt.ParseArguments(call.Args)
				planFile = arguments.Out
				c.useExtraArguments(command, arguments)
			} else {
				c.extra.other = call.Args
			}
			if op.command[0] == "apply" && rendered.HasPlanSettings() {
				s.planDeployment = func(ctx context.Context) (*plans.Plan, error) { return s.planThroughTerragrunt(ctx, unit, call) }
			}
			if err := work(); err != nil {
				return err
			}
			if op.command[0] == "apply" && rendered.HasAfterHook("apply") { // its failure must count even after an empty plan
				return s.unit.BeginChange(ctx, driver.Change{Step: "terragrunt after_hook"})
			}
			return s.planner.copyPlan(planFile)
		},
	})
}

// initAt initializes the session where Terragrunt would run init.
func (s *session) initAt(ctx context.Context, call relay.Call) error {
	s.cli.enter(call)
	return s.init(ctx, call.Args...)
}

// planThroughTerragrunt creates the plan of a deployment inside terragrunt plan, so that the arguments and hooks of that command
// apply. The outer terragrunt apply, whose call is given, waits meanwhile.
func (s *session) planThroughTerragrunt(ctx context.Context, unit *terragrunt.Unit, apply relay.Call) (p *plans.Plan, err error) {
	c := s.cli
	applyEnv := c.env
	applyLockTimeout := c.extra.lockTimeout
	err = unit.Run(ctx, terragrunt.Operation{Args: []string{"plan"},
		Init: func(call relay.Call) error { return s.initAt(ctx, call) },
		Work: func(call relay.Call) (err error) {
			call.Env = driver.Overrides(call.Env).Apply(apply.Env)
			c.enter(call)
			arguments := terragrunt.ParseArguments(call.Args).Including(terragrunt.ParseArguments(apply.Args))
			c.useExtraArguments("plan", arguments)
			if p, err = s.planner.plan(ctx, planMode{}); err != nil {
				return err
			}
			return s.planner.copyPlan(arguments.Out)
		},
	})
	if err != nil {
		return nil, err
	}
	// Keep c.extra.variables, because applying a saved plan needs the ephemeral variables again.
	c.env = applyEnv
	c.extra.lockTimeout = applyLockTimeout
	return p, nil
}

// openTerragrunt selects the tool and the Terragrunt program, and opens the Terragrunt unit. dir is source.path with symbolic links
// resolved. The caller closes the result.
func (s *session) openTerragrunt(ctx context.Context, dir string) (*terragrunt.Unit, error) {
	c := s.cli
	tree := os.DirFS(s.unit.SourceDir)
	own := path.Join(dir, s.spec.Terraform.generatedUnit())
	if !s.toolChosen {
		if err := s.followTerragrunt(predictBinary(tree, dir, own, c.env)); err != nil {
			return nil, err
		}
	}
	pin := terragrunt.Pin{Version: s.spec.Terraform.Terragrunt.Version, From: "spec.terraform.terragrunt.version"}
	if pin.Version == "" {
		pin = terragrunt.FindPin(tree, dir)
	}
	program, err := s.driver.terragrunt.Find(ctx, c.env, c.sourceDir, pin)
	if err != nil {
		return nil, err
	}
	return terragrunt.Open(terragrunt.Options{Program: program, Checkout: s.unit.SourceDir, Path: own, TempDir: s.unit.TempDir,
		Env: c.env, Log: s.unit.Log, Mask: c.options.Mask, Grace: c.options.Timeouts.Grace, Tool: relayedTool{s}})
}

// followTerragrunt selects the tool that Terragrunt would, unless the Unit, the run or a version file has chosen one. binary is
// terraform_binary, or "".
func (s *session) followTerragrunt(binary string) error {
	if s.toolChosen {
		return nil
	}
	current, _ := driver.Lookup(s.cli.env, "TG_TF_PATH")
	former, _ := driver.Lookup(s.cli.env, "TERRAGRUNT_TFPATH")
	name := cmp.Or(current, former, binary)
	found, err := driver.LookPath(s.cli.env, cmp.Or(name, string(tools.OpenTofu)))
	switch {
	case err == nil:
		s.cli.tool = tools.At(s.cli.env, platform.Absolute(s.cli.sourceDir, found))
	case name != "":
		return specError("/terraform/tool", "Terragrunt is configured to run "+name+", which was not found in PATH",
			"install it, or set terraform.tool and terraform.version to download a tool")
	}
	return nil
}

// enter moves the session to the directory and environment of a call.
func (c *cli) enter(call relay.Call) {
	c.dir = call.Dir
	c.env = call.Env
	c.extra = extraArguments{}
	c.readModule()
	c.maskVariables()
}

// extraArguments holds the part of Terragrunt's extra_arguments that is passed on the command line, not in TF_CLI_ARGS.
type extraArguments struct {
	// variables are the -var and -var-file flags of plan, apply or destroy.
	variables []string
	// other holds all arguments of any other command.
	other []string
	// lockTimeout reports that the arguments set -lock-timeout.
	lockTimeout bool
}

func (e extraArguments) varFiles() (files []string) {
	for _, flag := range e.variables {
		if file, ok := strings.CutPrefix(flag, "-var-file="); ok {
			files = append(files, file)
		}
	}
	return files
}

// useExtraArguments distributes Terragrunt's arguments for plan, apply or destroy over the steps that the driver runs in place of that
// command. For example, the variables of apply go to the plan step.
func (c *cli) useExtraArguments(command string, parsed terragrunt.Arguments) {
	c.extra.variables = parsed.Variables
	c.extra.lockTimeout = slices.ContainsFunc(parsed.Plan, func(flag string) bool { return strings.HasPrefix(flag, "-lock-timeout=") })
	add := func(step string, flags []string) {
		value, _ := driver.Lookup(c.env, "TF_CLI_ARGS_"+step)
		for _, flag := range flags {
			value += " " + wording.ShellWord(flag)
		}
		if len(flags) > 0 {
			c.env = append(c.env, "TF_CLI_ARGS_"+step+"="+value)
		}
	}
	if command == "destroy" {
		add("destroy", slices.Concat(parsed.Plan, parsed.Apply))
	} else {
		add("plan", parsed.Plan)
		add("apply", parsed.Apply)
	}
	c.maskVariables()
}

// copyPlan writes the saved plan, if there is one, to the file that a hook reads.
func (pl *planner) copyPlan(file string) error {
	if file == "" {
		return nil
	}
	data, err := os.ReadFile(pl.planFile)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.WriteFile(platform.Absolute(pl.cli.dir, file), data, privateFile)
	}
	if err != nil {
		return &driver.Error{Op: "write the plan for -out in extra_arguments", Err: err}
	}
	return nil
}

// A relayedTool runs the session's tool for dependencies and hooks.
type relayedTool struct{ s *session }

func (t relayedTool) Path() string { return t.s.cli.tool.Path }

// Init runs init through the driver, because the tool does not guard the shared provider cache against concurrent writes.
func (t relayedTool) Init(ctx context.Context, call relay.Call) (string, error) {
	temp, err := os.MkdirTemp(t.s.unit.TempDir, "dependency-")
	if err != nil {
		return err.Error(), err
	}
	c := &cli{options: t.s.cli.options, unit: driver.Unit{TempDir: temp, Log: io.Discard}, tool: t.s.cli.tool, dir: call.Dir, env: call.Env,
		module: &config.Module{}}
	parent, _, _ := strings.Cut(call.Dir, terragrunt.CacheDir)
	c.spec.Source.Revision = t.s.spec.Source.Revision
	c.spec.Source.Path = strings.TrimPrefix(parent, t.s.unit.SourceDir)
	return c.runInit(ctx, t.s.driver.providers.For(call.Env), call.Args[1:])
}
