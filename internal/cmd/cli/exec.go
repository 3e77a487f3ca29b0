package cli

import (
	"context"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

func newExec(o *globalOptions) *cobra.Command {
	var r reconcile.ExecRequest
	c := &cobra.Command{
		Use:   "exec UNIT -- SUBCOMMAND [ARG...]",
		Short: "Run a terraform or tofu command for one Unit",
		Long: `Exec checks out a Unit at its desired revision, initializes its backend and
workspace, and runs its tool with the resolved variables. It holds the Unit's
lease meanwhile, and exits with the tool's exit code. It also runs for a Unit
that needs state recovery, which stays blocked.

The checkout is temporary, so give files as absolute paths. Nothing is written
back: run "init -upgrade", "providers lock" and "fmt" in your clone instead.

Output is redacted unless it goes to a terminal, or comes from "state pull",
"output -raw NAME" or "output -json NAME". The subcommands apply and destroy are
refused: use reconcile and delete.`,
		Example: `  gitopsctr exec -e dev app -- state list
  gitopsctr exec -e dev app -- import terraform_data.cache cache-1
  gitopsctr exec -e dev app -- state mv terraform_data.cache terraform_data.old`,
		Args: func(c *cobra.Command, args []string) error {
			if c.ArgsLenAtDash() != 1 || len(args) < 2 {
				return syntaxError(c, "exec needs one Unit, then -- and a subcommand of its tool, as in: gitopsctr exec -e ENVIRONMENT UNIT -- state list")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if o.structured() {
				return syntaxError(c, "exec prints the tool's own output; remove --output")
			}
			r.Unit = args[0]
			r.Args = args[1:]
			r.Stdin = o.io.In
			r.Stdout = o.io.Out
			r.Verbatim = sanitize.Raw(o.io.Out)
			r.Stderr = o.io.Err
			stdin, isFile := o.io.In.(*os.File)
			r.Interactive = isFile && term.IsTerminal(int(stdin.Fd()))
			stdoutIsTerminal, _ := streamKind(o.io.Out)
			stderrIsTerminal, _ := streamKind(o.io.Err)
			printsToTerminal := stdoutIsTerminal && stderrIsTerminal
			r.Terminal = r.Interactive && printsToTerminal && o.io.Getenv("CI") == ""
			o.quiet = o.quiet || !o.verbose // the screen belongs to the tool
			var code int
			err := o.run(c, nil, func(ctx context.Context, e *engine.Engine) (_ operation.Outcome, err error) {
				code, err = e.Exec(ctx, r)
				return operation.Outcome{}, err
			})
			if err != nil {
				return err
			}
			if code != 0 {
				return &exitError{code}
			}
			return nil
		},
	}
	o.bind(c, params.Verify, params.TargetFields(&r.Target)) // it takes the same tool flags
	return c
}
