package scenarios

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var copyOfDocuments = regexp.MustCompile(`git checkout (\w+) -- ([\w/]+)`)

// pickSteps adds some steps. "from-pick BRANCH [ENV]" starts a branch at the commit that app runs, by default in prod. "vars TEXT" writes
// the var file of prod.
// "copy-documents" does what the printed git checkout does, which must name main.
func pickSteps() map[string]enginetest.Step {
	steps := adviceSteps()
	steps["vars"] = enginetest.Macro("write modules/app/prod.tfvars $1")
	steps["from-pick"] = func(w *enginetest.World, arguments string) {
		branch, environment, _ := strings.Cut(arguments, " ")
		w.Do("get unit app -o jsonpath=.spec.source.revision -e " + cmp.Or(environment, "prod"))
		w.Remote.SetBranch(branch, strings.TrimSpace(w.Stdout))
		w.Do("checkout " + branch)
	}
	steps["copy-documents"] = func(w *enginetest.World, _ string) {
		match := copyOfDocuments.FindStringSubmatch(w.Output())
		if match == nil || !strings.HasPrefix(w.Revision("main"), match[1]) {
			w.Check(errors.New("no command copies the documents of main"))
			return
		}
		for file, text := range w.At("main").Files {
			if strings.HasPrefix(file, match[2]+"/") {
				w.Write(file, text)
			}
		}
	}
	return steps
}

// In these tables, dev runs v2 of the module "shared", and prod runs v1.
const (
	aheadOfProd = `set prod spec.policy {promote: proven}; both unit app; both stack shop; share app; share shop
		zone dev/app a; zone prod/app a; zone dev/shop a; zone prod/shop a
		set dev/app spec.terraform.varFiles [dev.tfvars]; set prod/app spec.terraform.varFiles [prod.tfvars]
		set template spec.unitTemplates.api.spec.terraform.varFiles ["${{ environment }}.tfvars"]
		set template spec.unitTemplates.web.spec.terraform.varFiles ["${{ environment }}.tfvars"]
		commit First; tag v1; deploy dev; ` + releaseAll + "; release shared v2; tag v2; deploy dev"
	releaseAll  = "promote -e prod --converge --yes"
	settingsAll = "promote -e prod --settings --converge --yes"
	editZone    = "zone prod/app b; commit Move; push"
	pickedZone  = editZone + "; " + settingsAll + "; "
	// withFeature adds a variable to prod's file, in one commit with its code.
	withFeature = `release app v2; vars zone = "a"\nqueue = "new"\n; commit Queue; push; `
	runsOldCode = "live prod/app v1 linked=v1 shared=v1 zone="
	runsNewCode = "live prod/app v1 linked=v1 shared=v2 zone="
)

func TestSettingWhileTheSourceIsAhead(t *testing.T) {
	hosttest.Long(t)
	const waits = "the edit of modules/app/prod.tfvars waits, because "
	enginetest.Table{
		Steps: pickSteps(),
		Given: aheadOfProd,
		Rows: []enginetest.Row{{
			Name:     "it is picked, and the release drops nothing",
			Given:    editZone + "; mark edit HEAD; unchanged promote -e prod --settings --plan; unchanged status -e prod; prints --settings",
			Succeeds: settingsAll,
			Says:     `¶BRINGS app:…"Move"`,
			Then: "omits UNMERGED; omits ¶OMITS…Move; ran prod/app; " + runsOldCode + "b; " + settingsAll + "; ran none; " +
				"status -e prod; omits prod.tfvars; from-pick fix; show fix; prints Move Settings-From: ${edit}; checkout main; " +
				releaseAll + "; omits DROPS; omits RESTORES; " + runsNewCode + "b",
		}, {
			Name:     "with a document, and the Units of a Stack whose template is ahead too",
			Given:    "set template spec.unitTemplates.web.spec.terraform.variables.size 9; deploy dev; zone prod/shop c; var prod/app size 2; " + editZone,
			Succeeds: settingsAll,
			Then:     "live prod/app v1 linked=v1 shared=v1 size=2 zone=b; live prod/shop/web v1 input=v1 linked=v1 shared=v1 zone=c",
		}, {
			Name:     "a change gate repeats the picks",
			Given:    "gate prod; zone prod/shop c; " + editZone,
			Succeeds: "promote -e prod --settings --yes",
			Then:     "accept prod; converge -e prod --yes; " + runsOldCode + "b; live prod/shop/api v1 linked=v1 shared=v1 zone=c",
		}, {
			Name:     "a reviewed plan repeats the picks",
			Given:    editZone + "; plan-promotion --settings; zone prod/app c; push",
			Succeeds: "publish-plan",
			Then:     runsOldCode + "b",
		}, {
			Name:    "it came with code",
			Given:   "release app v2; " + editZone,
			Refuses: settingsAll,
			Says:    waits + `it may depend on unreleased changes to modules/app/release:…"Move"…as a hotfix`,
			Allows:  "deploy dev; ! " + settingsAll + "; follow to release both, once the source runs them; live prod/app v2 linked=v1 shared=v2 zone=b",
		}, {
			Name:     "it came with documentation",
			Given:    "write modules/app/README.md Now in b; " + editZone,
			Succeeds: settingsAll,
			Then:     runsOldCode + "b",
		}, {
			Name:    "it removes a name that the unreleased code mentions",
			Given:   "write modules/app/notes.tf # zone is now region; push; vars region = 1; push",
			Refuses: settingsAll,
			Says:    waits + "it may depend on unreleased changes to modules/app/notes.tf",
			Allows:  editZone + "; ! " + settingsAll + "; zone prod/app a; push; " + pickedZone + runsOldCode + "b",
		}, {
			Name:    "the variable of a new feature is left out",
			Given:   withFeature,
			Refuses: settingsAll,
			Says:    waits + `…"Queue"`,
			Allows: `vars zone = "b"\nqueue = "new"\n; commit Move; push; ` + settingsAll + `; prints ¶OMITS app:…"Queue"; omits ¶OMITS…Move; ` +
				runsOldCode + "b; " + settingsAll + `; ran none; vars zone = "c"\nqueue = "new"\n; push; ` + settingsAll + "; " + runsOldCode + "c; " +
				"from-pick fix; show fix:modules/app/prod.tfvars; omits queue; checkout main; " + releaseAll + "; omits DROPS; " + runsNewCode + "c",
		}, {
			Name:     "a document is deployed beside that variable, also by a second run",
			Given:    withFeature + "var prod/app size 2; push",
			Succeeds: settingsAll,
			Then:     settingsAll + "; live prod/app v1 linked=v1 shared=v1 size=2 zone=a",
		}, {
			Name: "a root of its own passes an argument that only the unreleased module has",
			Given: `write modules/own/call.tf module "shared" {\n  source = "../shared"\n}; release own v1; copy modules/app/main.tf modules/own/main.tf
				set prod/app spec.source {path: modules/own}; set prod/app spec.terraform.varFiles []; deploy dev; ` + releaseAll + `
				write modules/shared/queue.tf variable "queue" {}; deploy dev
				write modules/own/call.tf module "shared" {\n  source = "../shared"\n  queue = 1\n}; commit Queue; push`,
			Refuses: settingsAll,
			Says:    `the edit of modules/own/call.tf waits, because it may depend on unreleased changes to modules/shared/queue.tf:…"Queue"`,
			Allows:  "release own v2; push; " + settingsAll + "; live prod/app v2; from-pick fix; show fix:modules/own/call.tf; omits queue",
		}, {
			Name:    "a later edit changes that variable",
			Given:   withFeature + `vars zone = "b"\nqueue = "other"\n; commit Both; push`,
			Refuses: settingsAll,
			Says:    waits + `it does not apply to the version that prod runs:…"Both"`,
			Allows:  "checkout fix v1; zone prod/app b; finish; " + releaseAll + " --hotfix fix; " + runsOldCode + "b",
		}, {
			Name:    "a hotfix starts from the pick",
			Given:   pickedZone + "checkout old v1; release app fixed; finish",
			Refuses: "promote -e prod --hotfix old --yes",
			Says:    "did not start from the version that prod runs",
			Allows: "from-pick fix; zone prod/app h; finish; " + releaseAll + " --hotfix fix; prints UNMERGED; omits ¶UNMERGED…Move; " + runsOldCode + "h; " +
				settingsAll + "; ran none; " +
				"zone prod/app c; push; ! " + settingsAll + "; prints did not start from the version",
		}, {
			Name:   "it approves no hotfix of the code, and keeps one",
			Given:  "checkout fix v1; release app fixed; finish; ! " + releaseAll + " --hotfix fix; " + editZone,
			Blocks: settingsAll,
			Says:   "has not run",
			Allows: "converge -e prod --yes --approve ${code}; zone prod/app c; push; " + settingsAll + "; live prod/app fixed linked=v1 shared=v1 zone=c; " +
				releaseAll + "; prints would lose commits",
		}, {
			Name:     "a rollback returns to a pick, and away from one",
			Given:    pickedZone + releaseAll,
			Succeeds: "rollback -e prod --service app --to previous --reason errors --converge --yes",
			Then: runsOldCode + "b; zone prod/app c; push; " + settingsAll + " --service app --lift-hold; " + runsOldCode + "c; " +
				"rollback -e prod --service app --to previous --reason slow --converge --yes; " + runsOldCode + "b",
		}},
	}.Run(t)
}

func TestReleaseWhileTheBranchIsAhead(t *testing.T) {
	hosttest.Long(t)
	const addEU = `environment eu; set eu spec.promotion {allowedSources: [prod]}; set eu spec.policy {promote: proven}; unit eu/app
		set eu/app spec.terraform.varFiles [eu.tfvars]; zone eu/app e; push`
	enginetest.Table{
		Steps: pickSteps(),
		Given: aheadOfProd + "; release shared v3; push",
		Rows: []enginetest.Row{{
			Name:     "it keeps a pick, and brings no other edit",
			Given:    pickedZone + "zone prod/app c; commit Later; push",
			Succeeds: releaseAll,
			Says:     `¶OMITS app:…"Later"`,
			Then:     "omits DROPS; omits ¶BRINGS…Move; " + runsNewCode + "b; " + releaseAll + "; ran none; " + settingsAll + "; " + runsNewCode + "c",
		}, {
			Name:     "it keeps a merged hotfix of the file",
			Given:    "checkout fix v1; zone prod/app b; finish; " + releaseAll + " --hotfix fix; " + editZone,
			Succeeds: releaseAll,
			Then:     "omits DROPS; " + runsNewCode + "b",
		}, {
			Name: "it keeps a pick and a merged hotfix, without the variable of a newer feature",
			Given: withFeature + `vars zone = "b"\nqueue = "new"\n; push; ` + settingsAll + "; from-pick fix; zone prod/app h; finish; " +
				releaseAll + ` --hotfix fix; vars zone = "h"\nqueue = "new"\n; push`,
			Succeeds: releaseAll,
			Then:     "omits DROPS; " + runsNewCode + "h; from-pick next; show next:modules/app/prod.tfvars; omits queue",
		}, {
			Name:     "it drops a pick that was reverted",
			Given:    pickedZone + "zone prod/app a; push",
			Succeeds: releaseAll,
			Then:     "omits DROPS; " + runsNewCode + "a",
		}, {
			Name:     "but not if the revert came with newer code",
			Given:    pickedZone + "release shared v4; zone prod/app a; push",
			Succeeds: releaseAll,
			Then:     runsNewCode + "b",
		}, {
			Name:   "picks do not hide that it is older",
			Given:  releaseAll + "; " + editZone + "; " + settingsAll,
			Skips:  releaseAll + " --release v1",
			Says:   "already has the newer commit",
			Allows: releaseAll + " --release v1 --allow-older-source; " + runsOldCode + "b",
		}, {
			Name:     "a new environment gets its file, from a source that runs a pick",
			Given:    pickedZone + addEU,
			Succeeds: "promote -e eu --converge --yes",
			Then: "omits UNMERGED; live eu/app v1 linked=v1 shared=v1 zone=e; zone eu/app f; push; " + releaseAll + `
				promote -e eu --converge --yes; omits DROPS; live eu/app v1 linked=v1 shared=v2 zone=e
				promote -e eu --settings --converge --yes; live eu/app v1 linked=v1 shared=v2 zone=f`,
		}, {
			Name:    "a hotfix of a new environment needs its documents, which are newer than its code",
			Given:   addEU + "; promote -e eu --converge --yes; from-pick fix eu; zone eu/app h; finish",
			Refuses: "promote -e eu --hotfix fix --converge --yes",
			Says:    "has no documents of eu",
			Allows: "! promote -e eu --hotfix fix --yes; checkout fix; copy-documents; finish; promote -e eu --hotfix fix --converge --yes; " +
				"live eu/app v1 linked=v1 shared=v1 zone=h",
		}},
	}.Run(t)
}
