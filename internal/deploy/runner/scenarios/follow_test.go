//go:build linux

package scenarios

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const convergeDev = "converge -e dev --yes"

var followSteps = map[string]enginetest.Step{
	// script ENV DIR COMMAND writes the Command app, which prints "app has run" after that command.
	"script": func(w *enginetest.World, args string) {
		words := strings.SplitN(args, " ", 3)
		w.Write("deployment/environments/"+words[0]+"/units/app.yaml", fmt.Sprintf(
			"{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: app}, spec: {source: {path: %s}, "+
				"commands: {apply: '%s && echo app has run'}}}", words[1], words[2]))
	},
	// decrypt FILE pushes, and then gives the file other content in the worktree, as a job does that unlocks a Git filter.
	"decrypt": func(w *enginetest.World, file string) {
		w.Do("push")
		gittest.Run(w.T, w.Dir, "config", "filter.crypt.smudge", "tr a-z A-Z")
		w.Check(os.WriteFile(filepath.Join(w.Dir, file), []byte("PLAIN"), 0o644))
	},
}

func TestScriptThatReadsEverythingFollowsEverything(t *testing.T) {
	hosttest.Long(t)
	const pack = "tar -c .. | cksum"
	const runs, stays = "; deploy dev; prints app has run", "; push; unchanged " + convergeDev
	const forgets = "script dev job true; set dev/app spec.source.inputs [notes]; deploy dev; "
	const notice = "from now on an edit of any file runs it again"
	enginetest.Table{
		Programs: true,
		Steps:    followSteps,
		Given:    "write job/notes none; write src/a.txt a; write src/b.txt b; script dev job " + pack + "; deploy dev; prints " + notice,
		Rows: []enginetest.Row{{
			Name:     "an edit, a new file and a removal",
			Given:    "write src/a.txt a2; push; plan -e dev; prints src/a.txt changed; omits WARN",
			Succeeds: convergeDev,
			Then:     "prints app has run; omits WARN; write .htaccess deny" + runs + "; remove src/b.txt" + runs,
		}, {
			Name:     "documents and metadata do not count",
			Given:    "write README.md text; command dev/other; remove modules/other; push",
			Succeeds: convergeDev,
			Then:     "omits app has run",
		}, {
			Name:     "source.inputs ends it",
			Given:    "set dev/app spec.source.inputs [notes]; push",
			Succeeds: convergeDev,
			Then:     "prints its inputs cannot be checked; write src/a.txt a2" + stays,
		}, {
			Name:     "a run that ends early does not end it",
			Given:    "script dev job true; deploy dev; write top.txt new; deploy dev; write top.txt newer; push",
			Succeeds: convergeDev,
			Then:     "prints app has run",
		}, {
			Name:     "a scan in prepare hides no read of the script",
			Given:    forgets + "script dev job cat ../src/a.txt; set dev/app spec.prepare [" + pack + "]; push",
			Succeeds: convergeDev,
			Then:     "prints its inputs cannot be checked; write src/b.txt b2" + stays + "; write src/a.txt a2" + runs,
		}, {
			Name:     "a file that prepare has replaced",
			Given:    forgets + "script dev job " + pack + "; set dev/app spec.prepare [echo b2 > ../src/b.txt]; push",
			Succeeds: convergeDev,
			Then:     "prints " + notice + "; write top.txt new" + runs,
		}, {
			Name:     "a rollback",
			Given:    "write src/a.txt a2; deploy dev",
			Succeeds: "rollback -e dev --unit app --to previous --reason errors --converge --yes",
			Then:     "prints app has run; write src/a.txt a3; push; " + convergeDev + " --lift-hold; prints app has run",
		}, {
			Name:     "a change gate",
			Given:    "set dev spec.changeGate pullRequest; remove src/b.txt; push; apply -e dev --authored; accept dev",
			Succeeds: convergeDev,
			Then:     "prints app has run",
		}, {
			Name:     "a promotion",
			Given:    "script prod job " + pack + "; push; promote -e prod --converge --yes; write top.txt new; deploy dev",
			Succeeds: "promote -e prod --converge --yes",
			Then:     "prints app has run",
		}},
	}.Run(t)
}

func TestScriptGetsTheFirstMigrationOfAnotherService(t *testing.T) {
	hosttest.Long(t)
	const added = "; deploy dev; write services/pay/db/1.sql pay; push"
	enginetest.Table{
		Programs: true,
		Steps:    followSteps,
		Given:    "write job/notes none; write services/orders/db/1.sql orders; write services/pay/db/notes.txt none",
		Rows: []enginetest.Row{{
			Name:     "a search of both services",
			Given:    "script dev job find ../services/orders/db ../services/pay/db -name *.sql | xargs cat" + added,
			Succeeds: convergeDev,
			Then:     "prints app has run",
		}, {
			Name:     "the files that Git lists",
			Given:    `script dev job git ls-files "../services/*.sql" | xargs cat` + added,
			Succeeds: convergeDev,
			Then:     "prints app has run",
		}, {
			Name:     "one file, and the commit from Git",
			Given:    "script dev job git rev-parse HEAD && cat ../services/orders/db/1.sql" + added,
			Succeeds: convergeDev,
			Then:     "omits app has run",
		}},
	}.Run(t)
}

func TestRootFollowsTheNamesOfAFileset(t *testing.T) {
	const stays = "; push; unchanged " + convergeDev
	enginetest.Table{
		Given: `unit dev/db; write modules/db/more.tf variable "dir" {}\noutput "users" { value = fileset(var.dir, "*.yaml") }
			var dev/db dir ../../users; write users/notes.txt none; deploy dev; omits WARN`,
		Rows: []enginetest.Row{{
			Name:     "a first match, its edit and its removal",
			Given:    "write users/ada.yaml {}; push",
			Succeeds: convergeDev,
			Says:     "users/ada.yaml changed",
			Then:     "ran dev/db; write users/ada.yaml {a: b}" + stays + "; remove users/ada.yaml; deploy dev; ran dev/db",
		}, {
			Name:     "other files",
			Given:    "write users/old/bo.yaml {}; write users/more.txt none; push",
			Succeeds: convergeDev,
			Then:     "ran none",
		}, {
			Name:     "a new var file that source.inputs leaves out",
			Given:    `set dev/db spec.source.inputs ["*.tf"]; deploy dev; write modules/db/unused.tfvars a = 1` + stays + "; write modules/db/a.auto.tfvars dir = 1; push",
			Succeeds: convergeDev,
			Says:     "a.auto.tfvars changed",
			Then:     "ran dev/db",
		}, {
			Name:     "inputs: [] follows nothing",
			Given:    "set dev/db spec.source.inputs []; push",
			Succeeds: convergeDev,
			Then:     "write users/ada.yaml {}" + stays,
		}},
	}.Run(t)
}

func TestScriptGetsNoCiphertextOfAnUnlockedFile(t *testing.T) {
	hosttest.Long(t)
	const before, after = "the script may read files that Git converts", "the script has read files that Git converts"
	const passes = "; " + convergeDev + "; prints app has run"
	enginetest.Table{
		Programs: true,
		Steps:    followSteps,
		Given: `write .gitattributes *.env filter=crypt; write job/notes none; write job/old.env cipher; write other/old.env cipher
			set dev spec.policy.afterFailure retry; script dev job true; deploy dev`,
		Rows: []enginetest.Row{{
			Name:   "a new input, and prepare",
			Given:  "write job/new.env cipher; decrypt job/new.env; ! plan -e dev; prints " + before,
			Blocks: convergeDev,
			Says:   before + "…job/new.env (filter=crypt)…spec.prepare…source.inputs",
			Allows: "set dev/app spec.prepare [echo PLAIN > new.env]; decrypt job/new.env" + passes,
		}, {
			Name:   "an input that gets the filter, and source.inputs",
			Given:  `write .gitattributes notes filter=crypt; write job/notes cipher; decrypt job/notes`,
			Blocks: convergeDev,
			Says:   before,
			Allows: "set dev/app spec.source.inputs [old.env]; decrypt job/notes" + passes,
		}, {
			Name:     "an input that the last deployment had",
			Given:    "write job/old.env newer; decrypt job/old.env",
			Succeeds: convergeDev,
			Then:     "prints app has run; prints Git converts job/old.env",
		}, {
			Name:     "a new environment with a script that another one deploys",
			Given:    "script prod job true; decrypt job/old.env",
			Succeeds: "promote -e prod --converge --yes",
			Then:     "prints app has run",
		}, {
			Name: "a rollback",
			Given: `write job/new.env cipher; deploy dev; remove job/new.env; deploy dev
				write job/new.env cipher; decrypt job/new.env`,
			Succeeds: "rollback -e dev --unit app --to previous --reason errors --converge --yes",
			Then:     "prints app has run",
		}, {
			Name:   "a file outside the inputs that the script starts to read",
			Given:  "script dev job cat ../other/*; decrypt other/old.env",
			Blocks: convergeDev,
			Says:   after + "…other/old.env",
			Allows: "set dev/app spec.prepare [echo PLAIN > ../other/old.env]; decrypt other/old.env" + passes,
		}, {
			Name:   "at the root, a file that the script names",
			Given:  "write run.sh cat job/new.env; script dev . sh run.sh; write job/new.env cipher; decrypt job/new.env",
			Blocks: convergeDev,
			Says:   before,
			Allows: "write run.sh git describe --always --dirty; decrypt job/new.env" + passes,
		}, {
			Name:   "at the root, a file that the script reads",
			Given:  "script dev . cat job/*; write job/new.env cipher; decrypt job/new.env",
			Blocks: convergeDev,
			Says:   after + "…job/new.env",
			Allows: "script dev . true; set dev/app spec.prepare [cat job/* > plain]; decrypt job/new.env" + passes,
		}},
	}.Run(t)
}
