package terraform

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

var _ driver.ToolRunner = (*Driver)(nil)

// RunTool implements gitopsctr exec. It runs a subcommand, such as "state list", in the Unit's initialized module, with its backend,
// workspace and variables. It returns the exit code of the subcommand.
func (d *Driver) RunTool(ctx context.Context, u driver.Unit, in driver.Invocation) (int, error) {
	if len(in.Args) == 0 || in.Args[0] == "" || strings.HasPrefix(in.Args[0], "-") {
		return 0, &driver.Error{Op: "exec", Detail: "the arguments must start with a subcommand", Fix: `for example "state list"`}
	}
	command := in.Args[0]
	if command == "terraform" || command == "tofu" || command == "terragrunt" {
		return 0, &driver.Error{Op: "exec", Detail: "it runs the Unit's own tool, so the arguments must start with a subcommand",
			Fix: "leave out " + command}
	}
	if command == "apply" || command == "destroy" {
		return 0, &driver.Error{Op: "exec", Detail: command + " would change the infrastructure without a record on the observed branch",
			Fix: "use the command reconcile, which can also replace a resource, or delete", Remedies: remedy.ForUnit(remedy.Reapply)}
	}
	// The tool's failure is passed on as an error, so that Terragrunt skips its after hooks.
	ended, err := operate(ctx, d, u, operation{[]string{command}, inspecting}, func(s *session, ctx context.Context) (toolEnd, error) {
		err := s.runTool(ctx, in)
		if warning := lockFileWarning(in.Args, s.cli.tool.Name, u.Spec); err == nil && warning != "" {
			_, _ = fmt.Fprintln(in.Stderr, warning) // a closed stream must not fail a command that has succeeded
		}
		return toolEnd{err}, err
	})
	if code, exited := driver.ExitCode(ended.err); exited && driver.LeftoverOf(ended.err) == nil {
		return code, nil
	}
	return 0, err
}

// A toolEnd holds the error of the operator's command, so that RunTool can distinguish it from an error of init or of a hook.
type toolEnd struct{ err error }

func (s *session) runTool(ctx context.Context, in driver.Invocation) error {
	command, args := in.Args[0], in.Args[1:]
	if s.state.Type == "local" && filepath.IsLocal(s.state.Workspace) {
		// State commands write their backup here whatever workspace_dir says, and fail if the directory is missing.
		if err := os.MkdirAll(filepath.Join(s.cli.dir, "terraform.tfstate.d", s.state.Workspace), privateDir); err != nil {
			return &driver.Error{Op: "exec", Err: err}
		}
	}
	// Our flags go after a nested subcommand, such as the "list" of "state list", and before the user's other arguments. nested is
	// the number of arguments that stay in front of them.
	nested := 0
	hasSubcommands := command == "state" || command == "providers"
	if hasSubcommands && len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		nested = 1
	}
	// The output of "state pull" is not redacted, because the user may push it back, which would corrupt the state.
	in.RawStdout = command == "state" && nested == 1 && args[0] == "pull"
	if !in.RawStdout && !in.Terminal && command != "force-unlock" {
		s.cli.maskStateSecrets(ctx)
	}
	if printsOneOutput(in.Args) { // a script would take the stars for the value
		in.Stdout, in.RawStdout = cmp.Or(in.Verbatim, in.Stdout), true
	}
	st := step{name: command, args: slices.Concat(args[:nested], s.cli.extra.other, s.cli.variableFlags(command, args[:nested]...), args[nested:]), effects: true}
	before := recoveryFiles(s.cli.dir)
	return s.cli.saveRecoveryFiles(st, before, s.cli.command(st).Invoke(ctx, in))
}

// printsOneOutput reports whether the arguments of a tool ask for one output by name, in a format for scripts.
func printsOneOutput(args []string) bool {
	isFlag := func(arg string, names ...string) bool {
		return strings.HasPrefix(arg, "-") && slices.Contains(names, strings.TrimSuffix(strings.TrimLeft(arg, "-"), "=true"))
	}
	if args[0] != "output" || !slices.ContainsFunc(args, func(arg string) bool { return isFlag(arg, "raw", "json") }) {
		return false
	}
	name := args[len(args)-1] // the tool takes an empty one for all outputs
	isValueOfFlag := isFlag(args[len(args)-2], "state", "var", "var-file")
	return name != "" && !strings.HasPrefix(name, "-") && !isValueOfFlag
}

// lockFileWarning returns a warning if the arguments of a tool are meant to change the lock file of a Unit's module, or "". Its command
// omits their other options, which may hold secrets.
func lockFileWarning(args []string, tool string, spec *document.Node) string {
	upgrades := func(arg string) bool {
		return slices.Contains([]string{"upgrade", "upgrade=true"}, strings.TrimLeft(arg, "-"))
	}
	var command string
	switch {
	case args[0] == "init" && slices.ContainsFunc(args, upgrades):
		command = "init -backend=false -upgrade"
	case args[0] == "init":
		command = "init -backend=false"
	case args[0] == "providers" && slices.Index(args, "lock") == 1:
		command = "providers lock"
	default:
		return ""
	}
	if !spec.Path("terraform", "terragrunt").IsNull() {
		tool = "terragrunt run --"
	}
	return fmt.Sprintf("Warning: %s is not written back, because this checkout is temporary.\n"+
		"Run this in %s of your clone, with any other options, and commit the file: %s %s", tools.LockFile, resource.AppliedPath(spec), tool, command)
}
