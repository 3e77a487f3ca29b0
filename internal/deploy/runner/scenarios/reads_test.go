//go:build linux

package scenarios

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The Commands of this file share the directory job, and print "deploys" with the content of files that they do not list.

const readsRecord = ".gitopsctr/deployments/units/app.json"

var readsSteps = map[string]enginetest.Step{
	// reader ENV/NAME FILES adds such a Command.
	"reader": func(w *enginetest.World, args string) {
		unit, files, _ := strings.Cut(args, " ")
		environment, name, _ := strings.Cut(unit, "/")
		w.Write(fmt.Sprintf("deployment/environments/%s/units/%s.yaml", environment, name), fmt.Sprintf(
			"{apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: %s}, spec: {source: {path: job}, "+
				"commands: {apply: 'cd .. && [ ! -e job/skip ] || exit 0; echo deploys $(cat %s)'}}}", name, files))
	},
	// unrecord ENV leaves app without reads, as an earlier release did.
	"unrecord": enginetest.Macro("checkout observed/$1; remove " + readsRecord + "; push; checkout main"),
}

const readers = `write job/notes none; write shared/app.txt v1; write shared/other.txt o1
	set dev spec.policy {services: named, afterFailure: retry}; set prod spec.policy {services: named}
	reader dev/app shared/app.txt; reader dev/other shared/other.txt; deploy dev`

func TestFilesThatARunReadAreInputs(t *testing.T) {
	enginetest.Table{
		Programs: true,
		Steps:    readsSteps,
		Given:    readers + "; omits WARN",
		Rows: []enginetest.Row{{
			Name:     "an edit runs only its reader",
			Given:    "write shared/app.txt v2; push; plan -e dev; prints shared/app.txt changed",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys v2; omits deploys o1; write shared/third.txt t1; push; unchanged converge -e dev --yes",
		}, {
			Name:     "a deletion",
			Given:    "remove shared/app.txt; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints No such file; show observed/dev:" + readsRecord + `; stdout "reads": {}`,
		}, {
			Name:     "a new file beside all that were read",
			Given:    "write sql/1/up.sql s1; write sql/notes.txt n; reader dev/db sql/*/*.sql; deploy dev; write sql/2/up.sql s2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys s1 s2; write sql/more.txt n; push; unchanged converge -e dev --yes",
		}, {
			Name: "a script that reads only the newest file",
			Given: `write sql/1.sql s1; reader dev/db $(ls sql/*.sql|tail -1); deploy dev
				write sql/2.sql s2; deploy dev; prints deploys s2; write sql/3.sql s3; push`,
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys s3",
		}, {
			Name:     "a run that skips a file keeps it",
			Given:    "write job/skip yes; deploy dev; omits deploys v1; write shared/app.txt v2; push",
			Succeeds: "converge -e dev --yes",
			// The file has changed without being read, so it no longer counts.
			Then: "prints shared/app.txt changed; write shared/app.txt v3; push; unchanged converge -e dev --yes",
		}, {
			Name:     "inputs: [] keeps the warning",
			Given:    "set dev/app spec.source.inputs []; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints extraInputs: [shared/app.txt]; write shared/app.txt v2; push; unchanged converge -e dev --yes",
		}, {
			Name:     "a rename with an edit is not carried",
			Given:    "rename dev/app shop; write shared/app.txt v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys v2",
		}, {
			Name:     "a rename keeps the reads",
			Given:    "rename dev/app shop; deploy dev; omits deploys v1; write shared/app.txt v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys v2",
		}, {
			Name:     "a Unit without reads stays until it runs",
			Given:    "unrecord dev; write shared/app.txt v2; push; unchanged converge -e dev --yes; reconcile -e dev --unit app --reapply --yes",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys v2",
		}, {
			Name:     "an edit is a release, and its rollback holds",
			Given:    "write shared/app.txt v2; deploy dev; write shared/app.txt v3; deploy dev",
			Succeeds: "rollback -e dev --unit app --to previous --reason errors --converge --yes",
			Then: `prints deploys v2; write shared/other.txt o2; deploy dev; prints deploys o2; omits deploys v3
				write shared/app.txt v4; push; converge -e dev --yes --lift-hold; prints deploys v4`,
		}, {
			Name: "a skipped rollback keeps the reads",
			Given: `set dev/app spec.rollbackPolicy skip; deploy dev; write shared/app.txt v2; deploy dev
				rollback -e dev --unit app --to previous --reason errors --converge --yes; omits deploys v1; write shared/app.txt v3; push`,
			Succeeds: "converge -e dev --yes --lift-hold",
			Then:     "prints deploys v3",
		}, {
			Name:     "a change gate proposes the edit and verifies it",
			Given:    "set dev spec.changeGate pullRequest; write shared/app.txt v2; push; apply -e dev --authored; accept dev",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys v2; omits deploys o1",
		}, {
			Name: "a gated proposal leaves out the edit of a held Unit",
			Given: `write shared/app.txt v2; deploy dev; rollback -e dev --unit app --to previous --reason errors --converge --yes
				set dev spec.changeGate pullRequest; write shared/other.txt o2; push; apply -e dev --authored; accept dev`,
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys o2; omits deploys v2",
		}, {
			Name: "a review covers the file",
			Given: `set dev spec.policy.reviewedPlan require; write shared/app.txt v2; push; plan -e dev --out plan.json
				write shared/app.txt v3; push`,
			Blocks: "converge -e dev --yes --reviewed plan.json",
			Says:   "unreviewed value for…app.txt",
			Then:   "omits deploys v3",
			Allows: "plan -e dev --out plan.json; converge -e dev --yes --reviewed plan.json; prints deploys v3",
		}},
	}.Run(t)
}

func TestTemplateCountsTheReadsOfItsUnits(t *testing.T) {
	const stack = "{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: $1}, spec: {template: service}}"
	enginetest.Table{
		Programs: true,
		Steps: map[string]enginetest.Step{
			"service": enginetest.Macro("write $1/version $1-v1; write deployment/environments/dev/stacks/$1.yaml " + stack +
				"; copy dev/$1 deployment/environments/prod/stacks/$1.yaml"),
		},
		Given: `write job/notes none; service a; service b
			write template {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: service}, spec: {interpolate: true, parameters: [], ` +
			`unitTemplates: {run: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {source: {path: job}, ` +
			`env: {STACK: "${{ stack }}"}, commands: {apply: 'echo deploys $(cat ../$STACK/version)'}}}}}}
			deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "only the Stack that read the file runs",
			Given:    "write b/version b-v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys b-v2; omits deploys a-v1; write b/notes none; push; unchanged converge -e dev --yes",
		}, {
			Name:     "behind a change gate",
			Given:    "set dev spec.changeGate pullRequest; write b/version b-v2; push; apply -e dev --authored; accept dev",
			Succeeds: "converge -e dev --yes",
			Then:     "prints deploys b-v2; omits deploys a-v1",
		}, {
			Name: "in a proven promotion to a target without reads",
			Given: `set prod spec.policy.promote proven; push; promote -e prod --converge --yes
				checkout observed/prod; remove .gitopsctr/deployments/units/b/run.json; push; checkout main; write b/version b-v2; deploy dev`,
			Succeeds: "promote -e prod --converge --yes",
			Then:     "prints deploys b-v2; omits deploys a-v1",
		}},
	}.Run(t)
}

func TestPromotionsFollowReads(t *testing.T) {
	hosttest.Long(t)
	const promote = "promote -e prod --converge --yes"
	const approve = "converge -e prod --yes --approve ${code}; prints deploys fixed"
	const proven = "set prod spec.policy.promote proven; push; " + promote + "; "
	enginetest.Table{
		Programs: true,
		Steps:    readsSteps,
		Given:    readers + "; reader prod/app shared/app.txt; reader prod/other shared/other.txt; tag released; " + promote,
		Rows: []enginetest.Row{{
			Name:     "a target without reads uses those of its counterpart",
			Given:    "unrecord prod; write shared/app.txt v2; deploy dev",
			Succeeds: promote,
			Then:     "prints deploys v2; omits deploys o1",
		}, {
			Name:     "a target that has read nothing does not",
			Given:    "unrecord prod; reader prod/app job/notes; push; " + promote + "; prints deploys none; write shared/app.txt v2; deploy dev",
			Succeeds: promote,
			Then:     "omits deploys none",
		}, {
			Name:     "a proven promotion brings only the edit that ran",
			Given:    proven + "write shared/app.txt v2; deploy dev; write shared/app.txt v3; push",
			Succeeds: promote,
			Then:     "prints deploys v2; omits deploys o1",
		}, {
			Name: "a gated promotion is verified",
			Given: proven + `unrecord prod; set prod spec.changeGate pullRequest; write shared/app.txt v2; deploy dev
				promote -e prod --yes; accept prod`,
			Succeeds: "converge -e prod --yes",
			Then:     "prints deploys v2; omits deploys o1",
		}, {
			Name: "a hotfix of the file",
			Given: proven + `write shared/other.txt o2; deploy dev
				checkout fix released; write shared/app.txt fixed; push; checkout main`,
			Blocks: promote + " --unit app --hotfix fix",
			Says:   "dev has not run shared/app.txt",
			Allows: approve + "; omits deploys o2; " + promote + "; prints app would lose commits; omits deploys v1",
		}, {
			Name: "a gated hotfix",
			Given: proven + `set prod spec.changeGate pullRequest; push; checkout fix released; write shared/app.txt fixed; push; checkout main
				promote -e prod --yes --unit app --hotfix fix; accept prod`,
			Blocks: "converge -e prod --yes",
			Says:   "dev has not run shared/app.txt",
			Allows: approve,
		}, {
			Name:   "a hotfix for a target without reads",
			Given:  proven + "unrecord prod; checkout fix released; write shared/app.txt fixed; push; checkout main",
			Blocks: promote + " --unit app --hotfix fix",
			Says:   "dev has not run shared/app.txt",
			Allows: approve,
		}},
	}.Run(t)
}
