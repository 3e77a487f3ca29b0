package scripts

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// condition evaluates the scripts' own conditions. In CI a tool counts as installed, so a missing one fails its script.
func condition(name string) (bool, error) {
	if tool, ok := strings.CutPrefix(name, "tool:"); ok {
		_, err := exec.LookPath(tool)
		return err == nil || hosttest.InCI(), nil
	}
	if name == "bash-completion" {
		_, err := os.Stat("/usr/share/bash-completion/bash_completion")
		return err == nil || hosttest.InCI(), nil
	}
	return false, fmt.Errorf("unknown condition %q", name)
}

// sedInPlace is the program "sed-in-place SCRIPT FILE...". The -i options of GNU and BSD sed are incompatible.
func sedInPlace() {
	for _, file := range os.Args[2:] {
		sed := exec.Command("sed", os.Args[1], file)
		sed.Stderr = os.Stderr
		edited, err := sed.Output()
		if err == nil {
			err = os.WriteFile(file, edited, 0o644)
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

// cmdAwaitGroup waits for the end of the process group whose ID is in a file.
func cmdAwaitGroup(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: await-group FILE")
	}
	group, err := strconv.Atoi(strings.TrimSpace(ts.ReadFile(args[0])))
	ts.Check(err)
	ts.Check(hosttest.AwaitExit(5*time.Minute, func(p hosttest.Process) bool { return p.Group == group }))
}
