package checkouts

import (
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The branch old and the tag v2 have no leases. Another run holds a lease on the branch that main names.
func TestOldCheckoutUsesTheLeasesInForce(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; unit prod/app; deploy dev; promote -e prod --converge --yes
			release app v2; deploy dev; tag v2; branch old main; lock prod/app; checkout old`,
		Steps: map[string]enginetest.Step{"follow-advice": func(w *enginetest.World, _ string) {
			w.Do(regexp.MustCompile(`recover\S* .*--token \S+( --confirm-stopped)?`).FindString(w.Output()))
		}},
		Rows: []enginetest.Row{{
			Name:   "converge",
			Blocks: "converge -e prod --yes --fail-on waiting",
			Says:   "leased by",
			Allows: "status -e prod --verbose; follow-advice; converge -e prod --yes; live prod/app v2",
		}, {
			Name:   "get",
			Skips:  "get units -e prod",
			Prints: "leased by",
			Allows: "! recover state -e prod --unit app --confirm-dealt-with; prints is leased by; unlock prod/app; get units -e prod; omits leased by",
		}, {
			Name:    "a hotfix of the tag, from a current checkout",
			Given:   "checkout main",
			Refuses: "promote -e prod --hotfix ${v2} --converge --yes",
			Says:    "leased by",
			Allows:  "unlock prod/app; promote -e prod --hotfix ${v2} --converge --yes; live prod/app v2",
		}, {
			Name:    "a pull request that turns leases off",
			Given:   "checkout topic main; set project spec.effectLease null; push; plan -e prod",
			Refuses: "apply -e prod --authored",
			Says:    "leased by",
			Allows:  "branch main topic; converge -e prod --yes; live prod/app v2",
		}},
	}.Run(t)
}

func TestChoiceOfTheLeaseBranch(t *testing.T) {
	t.Setenv("PATH", "")
	leases := func(ref string) string {
		if ref == "" {
			return "; set project spec.effectLease null; push; "
		}
		return "; set project spec.effectLease {store: {branch: {ref: '" + ref + "'}}}; push; "
	}
	base := enginetest.New(t)
	base.Do("unit dev/app; push; mark start main; branch docs main")
	for _, test := range []struct{ name, main, source, own, want string }{
		{"the default branch comes first", "a", "b", "c", "a"},
		{"then the source branch", "", "b", "c", "b"},
		{"then the checkout", "", "", "c", "c"},
		{"an invalid template is skipped", "a/{unit}", "", "c", "c"},
		{"a state branch is skipped", "gitopsctr/desired/prod", "", "c", "c"},
		{"a branch with other files is skipped", "docs", "", "c", "c"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			w := base.Fork(t)
			w.Do(leases(test.main) + "checkout source start" + leases(test.source) + "checkout own start" + leases(test.own))
			w.Job("environment=dev", "source-branch=source")
			w.Do("live dev/app v1; show " + test.want + "; prints lease")
		})
	}
}
