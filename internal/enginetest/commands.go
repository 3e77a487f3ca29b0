package enginetest

import (
	"regexp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

func (w *World) deploy(args string) {
	w.push("")
	w.succeeds("converge --yes -e " + args)
}

// deliver plans a promotion to prod, publishes that plan and deploys it. It keeps the output of all three commands.
func (w *World) deliver(flags string, deploymentExit int) {
	var stdout, stderr string
	run := func(want int, command string) {
		w.expectExit(want, command)
		stdout, stderr = stdout+w.Stdout, stderr+w.Stderr
	}
	run(cli.ExitOK, "promote -e prod --plan --out plan.json "+flags)
	run(cli.ExitOK, "promote -e prod --reviewed plan.json")
	run(deploymentExit, "converge -e prod --yes")
	w.Stdout, w.Stderr = stdout, stderr
}

func (w *World) runPrinted(args string) {
	name, flags := firstWord(args)
	commands := regexp.MustCompile(`gitopsctr (`+name+` [^();\n]*)`).FindAllStringSubmatch(w.Output(), -1)
	if commands == nil {
		w.fatalf("no command %s is printed", name)
	}
	w.succeeds(commands[len(commands)-1][1] + " " + flags)
}
