package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The image img also copies the files of the directory "copied". prod builds it too, or takes dev's, and rolls back one release.
func TestCopiedFileAsTheFixOfARollback(t *testing.T) {
	const (
		promote   = "promote -e prod"
		unrelated = "write copied/README second; deploy dev"
		leftOut   = "it would get the release that prod rolled back"
	)
	steps := map[string]enginetest.Step{
		"take-back": enginetest.Macro("deploy dev; roll-out; rollback -e prod --to previous --reason errors --converge --yes; lift-hold -e prod"),
	}
	for name, prod := range map[string]string{
		"built":    "image prod/img app",
		"promoted": "var prod/app image {fromPromotion: {}}",
	} {
		t.Run(name, func(t *testing.T) {
			enginetest.Table{
				Steps: steps,
				Given: `set prod spec.policy.promote proven; write copied/README first; write copied/lib good
					unit dev/app; image dev/img app; unit prod/app; ` + prod + "; deploy dev; roll-out",
				Rows: []enginetest.Row{{
					Name: "an unrelated file is none", Given: "release img bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
					Allows: "release img fixed; deploy dev; " + promote + "; omits RETURNS; deploy prod; live prod/app v1 image=fixed",
				}, {
					Name:  "nor is one that was taken back beside the image's own",
					Given: "release img bad; write copied/README bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
					Allows: promote + " --unit app; prints RETURNS; deploy prod; live prod/app v1 image=bad" +
						"; write copied/README third; deploy dev; " + promote + "; omits RETURNS",
				}, {
					Name: "one that was taken back alone is", Given: "write copied/lib bad; take-back; " + unrelated, Refuses: promote, Says: leftOut,
					Allows: "write copied/lib fixed; deploy dev; " + promote + "; omits RETURNS; prints PUBLISHED",
				}},
			}.Run(t)
		})
	}
}

func TestLiftWarnsOfARebuiltImage(t *testing.T) {
	enginetest.Table{
		Given: `write copied/README first; image dev/img; deploy dev; release img bad; deploy dev
			rollback -e dev --to previous --reason errors --converge --yes; write copied/README second`,
		Rows: []enginetest.Row{
			{Name: "with an unrelated edit", Given: "push", Succeeds: "lift-hold -e dev", Says: "brings back the release that dev rolled back"},
			{Name: "but not with its fix", Given: "release img fixed; push", Succeeds: "lift-hold -e dev", Then: "stderr LIFTED; omits brings back"},
		},
	}.Run(t)
}
