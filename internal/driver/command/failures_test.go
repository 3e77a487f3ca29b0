package command

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func warningsAbout(t *testing.T, name, script string) []*driver.Error {
	t.Helper()
	d, u := fixture(t, "{}", name, script)
	return d.Analyze(driver.Subject{Spec: u.Spec}).Warnings
}

// Each script hides the failure of false. After the advised edit, it fails and has no warning.
func TestAdviceRevealsAHiddenFailure(t *testing.T) {
	t.Parallel()
	edit := func(script, fix string) string {
		fix, _, _ = strings.Cut(fix, ";")
		if line, ok := strings.CutPrefix(fix, "start it with the line "); ok {
			return line + "\n" + script
		}
		if strings.HasPrefix(fix, "change sh to bash") {
			script = strings.Replace(script, "sh", "bash", 1)
		}
		_, line, _ := strings.Cut(strings.TrimSuffix(fix, " after the #! line"), "add the line ")
		return strings.Replace(script, "\n", "\n"+line+"\n", 1)
	}
	for script, want := range map[string]string{
		"#!/usr/bin/env bash\nfalse\necho done":                   "add the line set -e after",
		"#!/bin/sh -x\nfalse; true":                               "add the line set -e after",
		"#!/bin/bash --norc\n# set -e\nfalse\necho 'a; set -e '":  "add the line set -e after",
		"#!/bin/bash\nset -uo pipefail\nA=\"$(false)\"\necho $A":  "add the line set -e after",
		"#!/bin/bash\nfor f in a b; do\n  grep -q b <<<$f\ndone":  "add the line set -e after",
		"#!/bin/bash\nfalse <<EOF\nset -e\nEOF\necho done":        "add the line set -e after",
		"#!/bin/sh\nif true; then false; else :; fi\necho done":   "add the line set -e after",
		"#!/bin/sh\ncase a in a) false ;; b) ;; esac\necho done":  "add the line set -e after",
		"#!/bin/sh\ntest -f none || {\nfalse\necho done\n}":       "add the line set -e after",
		"#!/bin/sh\nf() { false; echo done; }\nf":                 "add the line set -e after",
		"#!/bin/bash -e\nif true; then false; fi | tee log":       "add the line set -o pipefail after",
		"#!/bin/bash -e\nfalse 2>&1 |\n  tee log":                 "add the line set -o pipefail after",
		"#!/bin/bash -e\nfor f in a; do false; done |& tee log":   "add the line set -o pipefail after",
		"#!/bin/bash\nfalse | tee log\necho done":                 "add the line set -eo pipefail after",
		"if ! false | tee log; then exit 1; fi":                   "start it with the line #!/bin/bash -eo pipefail",
		"#!/bin/sh -e\nfalse | tee log":                           "change sh to bash, and add the line set -o pipefail after",
		"echo start && false 2>&1|tee -a log # without pipefail ": "start it with the line #!/bin/bash -eo pipefail",
	} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			warnings := warningsAbout(t, "apply", script)
			if len(warnings) != 1 || !strings.HasPrefix(warnings[0].Fix, want) || !strings.HasSuffix(warnings[0].Fix, "again") {
				t.Fatalf("want one warning with the remedy %q, got %v", want, warnings)
			}
			edited := edit(script, warnings[0].Fix)
			for text, fails := range map[string]bool{script: false, edited: true} {
				d, u := fixture(t, "{}", "apply", text)
				if _, err := d.Reconcile(t.Context(), u); (err != nil) != fails || fails && !strings.Contains(err.Error(), "exit status 1") {
					t.Errorf("%q: want a failure: %t, got %v", text, fails, err)
				}
			}
			if warnings := warningsAbout(t, "apply", edited); len(warnings) > 0 {
				t.Errorf("%q: want no warning, got %v", edited, warnings)
			}
		})
	}
}

func TestScriptsThatHideNoFailure(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"./migrate\n./seed",
		"#!/bin/bash -eu\n./migrate\n./seed",
		"#!/usr/bin/env -S bash -o errexit\n./migrate\n./seed",
		"#!/bin/bash\nset -x -Eeuo pipefail\n./migrate | tee log\n./seed",
		"#!/bin/bash\nset +e\n./optional\n./migrate",
		"#!/bin/bash\ntrap 'exit 1' ERR\n./migrate\n./seed",
		"#!/bin/bash\n\n# Don't seed; only migrate.\n./migrate \\\n  --to 'a;\nb' # up\n",
		"#!/bin/bash\ncd db &&\n  ./migrate",
		"#!/bin/bash\nexport A=1\nB=\"a b\"\necho start\nif [[ -n $A ]]; then\n  ./migrate\nfi",
		"#!/bin/bash\nA=(a b)\nif [ $A ]; then ./up; else if [ $B ]; then ./down; fi; fi",
		"#!/bin/bash\n./migrate || exit 1\n./seed",
		"#!/bin/bash\n./migrate || { ./undo; echo failed; exit 1; }\n./seed",
		"#!/bin/bash\ncase $A in\nup) ./up ;;\n*) ./down ;;\nesac",
		"#!/bin/bash\n./migrate\nif [ $? != 0 ]; then exit 1; fi\n./seed",
		"#!/bin/bash\n./migrate\ncode=$?\necho done\nexit $code",
		"#!/bin/bash\npsql <<-'SQL'\n\tselect 1;\n\tselect 2;\n\tSQL",
		"#!/usr/bin/env python3\nmigrate()\nseed()",
		"echo \"$KEY\" | sudo tee key && ./migrate",
		"cat <<EOF | tee config\na | tee b\nEOF",
		"./migrate | grep 'a | tee b'",
		"#!/bin/bash\n./migrate | tee log\nexit ${PIPESTATUS[0]}",
	} {
		if warnings := warningsAbout(t, "apply", script); len(warnings) > 0 {
			t.Errorf("%q: want no warning, got %v", script, warnings)
		}
	}
}

// The commands plan and verify translate exit codes, so they often continue after a failure on purpose.
func TestOnlyCommandsWithEffectsAreCheckedForHiddenFailures(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]int{"apply": 1, "destroy": 1, "plan": 0, "verify": 0} {
		if got := warningsAbout(t, name, "#!/bin/bash\n./first\n./second"); len(got) != want {
			t.Errorf("%s: want %d warnings, got %v", name, want, got)
		}
	}
}

func TestFailuresAreFoundInScriptsThatTheParserRejects(t *testing.T) {
	t.Parallel()
	for _, script := range []string{
		"./migrate ${{ inputs.to }} | tee log",
		"#!/bin/zsh\nfor f in *.sql(N.); do\n  ./migrate ${(U)f}\ndone\n./seed",
		"#!/bin/bash\n./migrate\necho 'done",
	} {
		if warnings := warningsAbout(t, "apply", script); len(warnings) != 1 {
			t.Errorf("%q: want one warning, got %v", script, warnings)
		}
	}
}
