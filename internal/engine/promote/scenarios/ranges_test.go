package scenarios

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var (
	anyCode      = regexp.MustCompile(`[a-z/]+:[0-9a-f]{16}\b`)
	printedRange = regexp.MustCompile(`name the range\s+(\S+)`)
)

// rangeSteps adds to the pickSteps. "fix REVISION [FLAG...]" ships a hotfix, with the approval codes that its plan must ask for.
// "fix-printed" does so for the range that the last command has advised.
func rangeSteps() map[string]enginetest.Step {
	steps := pickSteps()
	steps["fix"] = func(w *enginetest.World, arguments string) {
		command := releaseAll + " --hotfix " + arguments
		w.Do("promote -e prod --plan --hotfix " + arguments)
		codes := slices.Compact(slices.Sorted(slices.Values(anyCode.FindAllString(w.Output(), -1))))
		if len(codes) == 0 {
			w.Check(errors.New("the hotfix asks for no approval:\n" + w.Output()))
		}
		w.Do(command + " --approve " + strings.Join(codes, ",") + "; omits NOTHING")
	}
	steps["fix-printed"] = func(w *enginetest.World, _ string) {
		match := printedRange.FindStringSubmatch(w.Output())
		if match == nil {
			w.Check(errors.New("no range is advised:\n" + w.Output()))
			return
		}
		w.Do("fix " + match[1])
	}
	return steps
}

const (
	lastCommit = "HEAD^..HEAD"
	shipLast   = releaseAll + " --hotfix " + lastCommit
	planLast   = "promote -e prod --plan --hotfix " + lastCommit
	mergedFix  = "release app fixed; commit Fix; push; mark fix HEAD; "
	runsFix    = "live prod/app fixed linked=v1 shared=v1 zone="
)

func TestRangeOfFiles(t *testing.T) {
	hosttest.Long(t)
	const branch = "checkout urgent main; release app try; finish Try; "
	enginetest.Table{
		Steps: rangeSteps(),
		Given: aheadOfProd,
		Rows: []enginetest.Row{{
			Name:   "a merged fix needs an approval, and stays until the source runs it",
			Given:  mergedFix + "unchanged " + planLast + "; prints --hotfix ${fix~}..${fix}",
			Blocks: shipLast,
			Says:   `¶BRINGS app:…"Fix"¶`,
			Then:   "omits UNMERGED; omits DROPS; omits OMITS",
			Allows: "fix " + lastCommit + "; omits REPLACES; " + runsFix + "a; from-pick pick; show pick; prints Hotfix-From: ${fix~}..${fix}; checkout main; " +
				releaseAll + "; prints app would lose commits; " + runsFix + "a; release app v3; deploy dev; " +
				releaseAll + "; omits DROPS; omits ¶BRINGS app…Fix; live prod/app v3 linked=v1 shared=v2 zone=a",
		}, {
			Name:     "a branch from main is corrected, and then squashed",
			Given:    branch + "fix main..urgent; checkout urgent; release app fixed; finish Correct; fix main..urgent; " + runsFix + "a",
			Succeeds: releaseAll,
			Says:     "app would lose commits",
			Then:     mergedFix + "deploy dev; " + releaseAll + "; live prod/app fixed linked=v1 shared=v2 zone=a",
		}, {
			Name: "a squash into a file with an unreleased edit drops nothing",
			Given: `write modules/app/text a\nb\nc\n; deploy dev; ` + releaseAll + `; write modules/app/text new\nb\nc\n; push; checkout urgent main; ` +
				`write modules/app/text new\nb\nfixed\n; finish Fix; ` + releaseAll + ` --hotfix main..urgent
				write modules/app/text new\nb\nfixed\n; commit Squashed; deploy dev`,
			Succeeds: releaseAll,
			Then:     "omits DROPS; ran prod/app",
		}, {
			Name: "an earlier commit that adds the same line elsewhere is not the fix",
			Given: `write modules/app/text a\nb\n; deploy dev; ` + releaseAll + `; write modules/app/text retry\na\nb\n; deploy dev
				write modules/app/text retry\na\nb\nretry\n; commit Fix; push; ` + shipLast,
			LeavesOut: releaseAll,
			Says:      `app would lose commits…"Fix"`,
			Allows:    "deploy dev; " + releaseAll + "; omits DROPS; ran prod/app",
		}, {
			Name:    "it needs an unreleased commit",
			Given:   "release app v2; commit Needed; mark needed HEAD; release shop fixed; " + mergedFix,
			Refuses: shipLast,
			Says:    `the range does not apply to the version of modules/app/release that prod runs, which lacks…"Needed"`,
			Allows:  "fix ${needed}^..HEAD; " + runsFix + "a",
		}, {
			Name:    "it adds a file to a module that only unreleased code calls",
			Given:   `write modules/new/main.tf locals {}; write modules/app/new.tf module "new" { source = "../new" }; push; write modules/new/fix.tf locals {}; ` + mergedFix,
			Refuses: shipLast,
			Says:    "does not apply to the version of modules/new/fix.tf",
			Allows:  "fix HEAD~2..HEAD; " + runsFix + "a",
		}, {
			Name:    "it is empty, also if only the remote has the merge",
			Given:   branch + "branch main urgent",
			Refuses: releaseAll + " --hotfix main..urgent",
			Says:    "the range main..urgent is empty",
			Allows:  "fix urgent^..urgent; live prod/app try linked=v1 shared=v1 zone=a",
		}, {
			Name:    "it needs the policy",
			Given:   "set prod spec.policy {}; push; " + mergedFix,
			Refuses: shipLast,
			Says:    "must be proven to ship a range",
			Allows:  releaseAll + " --hotfix HEAD; live prod/app fixed linked=v1 shared=v2 zone=a",
		}, {
			Name:     "an older fix follows a newer one, and a released one changes nothing",
			Given:    mergedFix + "release linked fixed; push; fix " + lastCommit + "; fix ${fix}^..${fix}; live prod/app fixed linked=fixed shared=v1 zone=a",
			Succeeds: "deploy dev",
			Then:     releaseAll + "; " + shipLast + "; prints the range changes nothing; ran none",
		}, {
			Name:     "a plain revision advises its range, unless it starts from the running commit",
			Given:    branch + "checkout near v1; release app near; finish; promote -e prod --plan --hotfix near; omits name the range",
			Succeeds: "promote -e prod --plan --hotfix urgent",
			Then:     "fix-printed; live prod/app try linked=v1 shared=v1 zone=a",
		}, {
			Name:   "it replaces a blocked plain revision",
			Given:  mergedFix + "! " + releaseAll + " --hotfix HEAD",
			Blocks: shipLast,
			Says:   "REPLACES",
			Allows: "fix " + lastCommit + "; " + runsFix + "a; live prod/shop/api v1 linked=v1 shared=v1 zone=a",
		}, {
			Name:   "a plain revision replaces a blocked range",
			Given:  mergedFix + "! " + shipLast,
			Blocks: releaseAll + " --hotfix HEAD",
			Says:   "REPLACES",
			Allows: "fix HEAD; live prod/app fixed linked=v1 shared=v2 zone=a",
		}, {
			Name:     "a later setting passes its edit of an own file",
			Given:    `release shop v2; write modules/app/queue.tf locals {}; vars zone = "a"\nqueue = "new"\n; push; vars zone = "b"\nqueue = "new"\n; ` + mergedFix + "fix " + lastCommit + `; vars zone = "c"\nqueue = "new"\n; push`,
			Succeeds: settingsAll,
			Then:     "omits ¶OMITS…Fix; " + runsFix + "c",
		}, {
			Name:     "a change gate repeats it",
			Given:    "gate prod; " + mergedFix,
			Succeeds: "promote -e prod --yes --hotfix " + lastCommit,
			Then:     "release app v3; push; accept prod; ! converge -e prod --yes; converge -e prod --yes --approve ${code}; " + runsFix + "a",
		}, {
			Name:    "a reviewed plan has both commits",
			Given:   mergedFix + "plan-promotion --hotfix " + lastCommit,
			Refuses: "promote -e prod --reviewed plan.json --hotfix HEAD",
			Exit:    2,
			Says:    "another specification revision",
			Allows:  "promote -e prod --reviewed plan.json --yes; ! converge -e prod --yes; converge -e prod --yes --approve ${code}; " + runsFix + "a",
		}},
	}.Run(t)
}

func TestRangeOfDocuments(t *testing.T) {
	hosttest.Long(t)
	const (
		variables = "set template spec.unitTemplates."
		feature   = variables + "web.spec.terraform.variables.disk 9; deploy dev; "
		fixAPI    = variables + "api.spec.terraform.variables.size 2; commit Fix; push; "
		apiRuns   = "live prod/shop/api v1 linked=v1 shared=v1 size="
	)
	enginetest.Table{
		Steps: rangeSteps(),
		Given: aheadOfProd,
		Rows: []enginetest.Row{{
			Name:     "an edit arrives without the one before it, which a setting then brings",
			Given:    "var prod/app disk 9; push; set prod/app spec.source.inputs ['**/*']; commit Fix; push",
			Succeeds: shipLast,
			Says:     `the documents of…"Fix"¶`,
			Then:     runsOldCode + "a; " + settingsAll + "; omits DROPS; live prod/app v1 disk=9 linked=v1 shared=v1 zone=a",
		}, {
			Name:   "only the affected Unit of a template needs an approval, and a second fix follows",
			Given:  feature + fixAPI,
			Blocks: shipLast,
			Says:   "shop/api: dev has not run deployment/stack-templates/service.yaml",
			Then:   "omits shop/web: dev has not run",
			Allows: "fix " + lastCommit + "; " + variables + "web.spec.terraform.variables.size 3; push; fix " + lastCommit + "; " + apiRuns + "2 zone=a; " +
				"live prod/shop/web v1 input=v1 linked=v1 shared=v1 size=3 zone=a; deploy dev; " + releaseAll +
				"; omits DROPS; live prod/shop/web v1 disk=9 input=v1 linked=v1 shared=v2 size=3 zone=a",
		}, {
			Name:    "a template's edit needs an unreleased one",
			Given:   variables + "api.spec.terraform.variables.size 1; commit Needed; push; " + fixAPI,
			Refuses: shipLast,
			Says:    `does not apply to the version of deployment/stack-templates/service.yaml that prod runs, which lacks…"Needed"`,
			Allows:  "fix HEAD~2..HEAD; " + apiRuns + "2 zone=a",
		}, {
			Name: "the branch of a template is corrected, and a release keeps it until it is merged",
			Given: feature + "checkout urgent main; " + variables + "api.spec.terraform.variables.size 1; finish Try; fix main..urgent; checkout urgent; " +
				variables + "api.spec.terraform.variables.size 2; finish Correct; fix main..urgent",
			LeavesOut: releaseAll,
			Says:      "would lose commits",
			Then:      apiRuns + "2 zone=a",
			Allows:    fixAPI + "deploy dev; " + releaseAll + "; live prod/shop/api v1 linked=v1 shared=v2 size=2 zone=a",
		}, {
			Name:      "a release of an older template keeps a plain hotfix",
			Given:     fixAPI + "fix HEAD --service shop",
			LeavesOut: releaseAll,
			Says:      `shop/api would lose commits that dev does not run…"Fix"`,
			Then:      "live prod/shop/api v1 linked=v1 shared=v2 size=2 zone=a; promote -e prod --service shop --plan; prints DROPS",
			Allows:    "deploy dev; " + releaseAll + "; omits DROPS; omits left out",
		}, {
			Name:     "it edits a service that is not released",
			Given:    "both unit mail; deploy dev; var prod/mail size 2; release mail fixed; " + mergedFix + "fix " + lastCommit,
			Succeeds: "status -e prod",
			Then:     runsFix + "a; live prod/mail none",
		}, {
			Name:    "it edits a Unit whose rename is not released",
			Given:   "both rename app site; deploy dev; var prod/site size 2; push",
			Refuses: shipLast,
			Says:    "prod still runs site as app",
			Allows:  "deploy dev; " + releaseAll + "; live prod/app v1 linked=v1 shared=v2 size=2 zone=a",
		}},
	}.Run(t)
}
