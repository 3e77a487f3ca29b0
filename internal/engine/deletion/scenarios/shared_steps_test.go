package scenarios

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// sharedSteps serve the tables of several files.
var sharedSteps = map[string]enginetest.Step{
	// ship deploys dev, and promotes it to prod.
	"ship": enginetest.Macro("deploy dev; promote -e prod --converge --yes $1"),
	// accept checks the last candidate of an environment, and merges it.
	"accept": enginetest.Macro("checkout candidate; check-candidate --head ${HEAD} --base ${desired/$1}; checkout main; merge $1"),
	// gate gives an environment a change gate.
	"gate": enginetest.Macro("set $1 spec.changeGate pullRequest; push"),
	// command adds a Command Unit that does nothing.
	"command": enginetest.Macro(`unit $1; set $1 kind Command; set $1 spec {commands: {apply: "true"}}`),
	// job runs the Action, which must succeed. Its page follows its log.
	"job": func(w *enginetest.World, inputs string) {
		if exit := w.Job(strings.Fields(inputs)...); exit != 0 {
			w.T.Fatalf("the job has exit code %d:\n%s", exit, w.Output())
		}
		w.Stdout += w.Summary()
	},
	// failed-job runs the Action, which must fail. Its page follows its log.
	"failed-job": func(w *enginetest.World, inputs string) {
		if w.Job(strings.Fields(inputs)...) == 0 {
			w.T.Fatalf("the job has succeeded:\n%s", w.Output())
		}
		w.Stdout += w.Summary()
	},
	// cat prints a file that a command has written.
	"cat": func(w *enginetest.World, file string) { w.Stdout, w.Stderr = w.Read(file), "" },
	// run-printed NAME [FLAG...] runs the last printed command of that name.
	"run-printed": func(w *enginetest.World, args string) {
		name, flags, _ := strings.Cut(args, " ")
		commands := regexp.MustCompile(`gitopsctr (`+name+` [^();\n]*)`).FindAllStringSubmatch(w.Output(), -1)
		if commands == nil {
			w.T.Fatalf("no command %s is printed:\n%s", name, w.Output())
		}
		w.Do(commands[len(commands)-1][1] + " " + flags)
	},
	// keep-codes saves the printed approval codes of a whole teardown, and with-codes runs a step with them in place of CODES.
	"keep-codes": func(w *enginetest.World, _ string) {
		codes := regexp.MustCompile(`whole teardown.* set to (\S+:\w+)`).FindStringSubmatch(w.Output())
		if codes == nil {
			w.T.Fatalf("no codes are printed:\n%s", w.Output())
		}
		w.Write("codes", codes[1])
	},
	"with-codes": func(w *enginetest.World, step string) { w.Do(strings.ReplaceAll(step, "CODES", w.Read("codes"))) },
	"wrap":       wrap,
}
