package scenarios

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var advisedBranch = regexp.MustCompile(`(?s)git switch --create (\S+) (\w+).*?--worktree -- (.*?) &&.*?gitopsctr (promote [^\n]*)`)

// pasteHotfix makes the first branch that the last command has advised, and promotes it. The script setting_while_ahead runs the Git commands.
func pasteHotfix(w *enginetest.World, _ string) {
	match := advisedBranch.FindStringSubmatch(w.Output())
	if match == nil {
		w.Check(errors.New("no branch is advised"))
		return
	}
	branch, start, files, promotion := match[1], match[2], match[3], match[4]
	w.Remote.SetBranch(branch, regexp.MustCompile(start+`\w{28}`).FindString(w.Output()))
	w.Do("checkout " + branch)
	for file := range strings.FieldsSeq(strings.ReplaceAll(files, ":/", "")) {
		w.Write(file, w.At("main").Files[file])
	}
	w.Do("commit Setting; push; checkout main; " + promotion + " --yes")
}

func TestSettingWhileTheSourceIsAhead(t *testing.T) {
	hosttest.Long(t)
	const (
		settings = "promote -e prod --settings --converge --yes"
		release  = "promote -e prod --converge --yes"
		edit     = "zone prod/app b; deploy dev"
		hotfixed = edit + "; ! " + settings + "; paste; "
		waits    = "the edit of modules/app/prod.tfvars waits…unreleased changes to modules/shared/release"
		scaled   = "live prod/app v1 linked=v1 shared=v1 zone=b"
	)
	steps := adviceSteps()
	steps["paste"] = pasteHotfix
	enginetest.Table{
		Steps: steps,
		Given: `set prod spec.policy {promote: proven}; both unit app; both stack shop; share app; share shop
			zone dev/app a; zone prod/app a; zone dev/shop a; zone prod/shop a
			set dev/app spec.terraform.varFiles [dev.tfvars]; set prod/app spec.terraform.varFiles [prod.tfvars]
			set template spec.unitTemplates.api.spec.terraform.varFiles ["${{ environment }}.tfvars"]
			set template spec.unitTemplates.web.spec.terraform.varFiles ["${{ environment }}.tfvars"]
			deploy dev; ` + release + "; release shared v2; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a hotfix without a code, and then the release",
			Given:   edit,
			Refuses: settings,
			Says:    waits,
			Allows: "paste; omits UNMERGED; ran prod/app; " + scaled + "; status -e prod; omits prod.tfvars; " +
				release + "; omits DROPS; omits RESTORES; live prod/app v1 linked=v1 shared=v2 zone=b",
		}, {
			Name:    "a variable in place of the edit",
			Given:   edit,
			Refuses: settings,
			Says:    "¶to deploy a value in one step",
			Allows: `zone prod/app a; var prod/app size 2; push; follow which override the file, and then
				live prod/app v1 linked=v1 shared=v1 size=2 zone=a`,
		}, {
			Name:    "Units of one commit share the branch",
			Given:   "zone prod/shop c; " + edit,
			Refuses: settings,
			Says:    "--unit app,shop/api,shop/web",
			Allows:  "paste; " + scaled + "; live prod/shop/web v1 input=v1 linked=v1 shared=v1 zone=c",
		}, {
			Name:    "a second edit, beside a service with another commit",
			Given:   hotfixed + "zone prod/app c; zone prod/shop c; push",
			Refuses: settings,
			Says:    "--unit app --hotfix…--unit shop/api,shop/web --hotfix",
			Allows: `paste; live prod/app v1 linked=v1 shared=v1 zone=c; status -e prod --service app; omits git switch
				status -e prod --service shop; paste; live prod/shop/api v1 linked=v1 shared=v1 zone=c`,
		}, {
			Name:    "the document has changed too",
			Given:   "var prod/app size 2; " + edit,
			Refuses: settings,
			Says:    waits,
			Allows:  "paste; " + scaled + "; status -e prod; follow to deploy only the settings; live prod/app v1 linked=v1 shared=v1 size=2 zone=b",
		}, {
			Name:     "an earlier setting of the document stays",
			Given:    "var prod/app size 2; push; " + settings + "; " + edit + "; ! " + settings,
			Succeeds: "paste",
			Then:     "live prod/app v1 linked=v1 shared=v1 size=2 zone=b",
		}, {
			Name:    "the same merge has changed shared files",
			Given:   "release app v2; " + edit,
			Refuses: settings,
			Says:    "waits…may depend on…modules/app/release",
			Allows:  "omits git switch; follow to release both, once the source runs them; live prod/app v2 linked=v1 shared=v2 zone=b",
		}, {
			Name:     "a release with a later edit drops nothing",
			Given:    hotfixed + "zone prod/app c; deploy dev",
			Succeeds: release,
			Then:     "omits DROPS; live prod/app v1 linked=v1 shared=v2 zone=c",
		}, {
			Name:      "a source that lags would undo it",
			Given:     "release shared v3; push; zone prod/app b; push; ! " + settings + "; paste",
			LeavesOut: release,
			Says:      `app would lose commits…"Setting"`,
			Allows:    scaled + "; " + release + ` --service app; prints DROPS…"Setting"; live prod/app v1 linked=v1 shared=v2 zone=a`,
		}, {
			Name:     "status, when a promotion brings nothing",
			Given:    "release shared v3; push; zone prod/app b; push; " + release,
			Succeeds: "status -e prod",
			Then: "prints " + waits + "; page operation=status environment=prod; prints ¶git switch --create; " +
				"status -e prod; paste; live prod/app v1 linked=v1 shared=v2 zone=b",
		}, {
			Name:     "the plan of a branch has no commands",
			Given:    "checkout topic HEAD; zone prod/app b; push",
			Succeeds: "plan -e prod",
			Then:     "prints " + waits + "; omits git switch; page operation=plan environment=prod; prints waits",
		}},
	}.Run(t)
}
