package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestPromotionRequest(t *testing.T) {
	enginetest.Table{
		Worktree: true,
		// add makes the next commit include a file that a command has written.
		Steps: map[string]enginetest.Step{"add": func(w *enginetest.World, file string) { w.Write(file, w.Read(file)) }},
		Given: `unit dev/app; unit prod/app; tag v1; deploy dev; copy dev deployment/environments/qa/environment.yaml
			set qa metadata.name qa; push`,
		Rows: []enginetest.Row{{
			Name:    "an environment as its own source",
			Refuses: "promote -e dev --from-environment dev",
			Says:    "environment dev cannot be promoted to itself",
			Allows:  "promote -e prod --from-environment dev --converge --yes; live prod/app v1",
		}, {
			Name:    "no source among several",
			Given:   "set prod spec.promotion.allowedSources [dev, qa]; push",
			Refuses: "promote -e prod",
			Exit:    cli.ExitUsage,
			Says:    "name the source with --from-environment…prod allows: dev, qa",
			Allows:  "promote -e prod --from-environment dev",
		}, {
			Name:    "an environment without sources",
			Given:   "unset prod spec.promotion; push",
			Refuses: "promote -e prod",
			Exit:    cli.ExitUsage,
			Says:    "spec.promotion.allowedSources",
			Then:    "omits --from-environment",
			Allows:  "set prod spec.promotion {allowedSources: [dev]}; push; promote -e prod --converge --yes; live prod/app v1",
		}, {
			Name:    "the source in place of the target",
			Refuses: "promote -e dev",
			Exit:    cli.ExitUsage,
			Says:    "--environment names the target; to promote from dev, set it to prod",
			Allows:  "promote -e prod",
		}, {
			Name:    "a source that is not allowed",
			Given:   "set prod spec.promotion.allowedSources [qa]; push",
			Refuses: "promote -e prod --from-environment dev",
			Says:    "/spec/promotion/allowedSources: environment prod may not be promoted from dev…allowed: qa",
			Allows:  "set prod spec.promotion.allowedSources [qa, dev]; push; promote -e prod --from-environment dev",
		}, {
			Name:    "a source that only the worktree allows",
			Given:   "unset prod spec.promotion; push; set prod spec.promotion.allowedSources [dev]",
			Refuses: "promote -e prod --from-environment dev",
			Says:    "environment prod may not be promoted from dev…allowed: none",
			Allows:  "push; promote -e prod --from-environment dev",
		}, {
			Name:    "a source that only the checkout allows",
			Given:   "set prod spec.promotion.allowedSources [qa]; push; checkout main main~",
			Refuses: "promote -e prod --from-environment dev",
			Says:    "may not be promoted from dev…allowed on main: qa",
			Allows:  "promote -e prod --from-environment dev --dry-run; prints this promotion will be refused",
		}, {
			Name:    "standard input",
			Refuses: "promote -e prod -f -",
			Says:    "reads its documents from the specification revision, not from standard input",
			Allows:  "promote -e prod -f deployment/environments/prod/units",
		}, {
			Name:    "an unknown hotfix",
			Refuses: "promote -e prod --hotfix nowhere",
			Says:    `specification revision: revision "nowhere" does not name a commit in the clone`,
			Allows:  "promote -e prod --hotfix v1",
		}, {
			Name:    "a target without documents",
			Given:   "remove prod/app; push",
			Refuses: "promote -e prod",
			Exit:    cli.ExitUsage,
			Says:    "prod has no documents at commit",
			Allows:  "unit prod/app; push; promote -e prod",
		}, {
			Name:    "a target without documents, and a source with a Stack",
			Given:   "remove prod/app; set prod spec.policy {promote: proven}; stack dev/shop; deploy dev",
			Refuses: "promote -e prod --service shop",
			Exit:    cli.ExitUsage,
			Says:    "prod has no documents at commit…gitopsctr create stack NAME -e prod --template TEMPLATE",
			Allows: `create stack shop -e prod --template service; add deployment/environments/prod/stacks/shop.yaml; push
				promote -e prod --service shop; deploy prod; live prod/shop/api v1`,
		}, {
			Name:    "a document in desired form",
			Given:   "set prod/app metadata.uid d1-app; set prod/app spec.source.revision '${v1}'; push",
			Refuses: "promote -e prod",
			Says:    "/metadata/uid: a promotion takes authored documents, and this one is in desired form…remove metadata.uid",
			Allows:  "unit prod/app; push; promote -e prod",
		}, {
			Name:    "a candidate ref without a gate",
			Refuses: "promote -e prod --candidate-ref review --dry-run",
			Says:    "--candidate-ref is given, but environment prod has no change gate",
			Allows:  "set prod spec.changeGate pullRequest; push; promote -e prod --candidate-ref review --dry-run",
		}, {
			Name:    "a branch of the source as the candidate ref",
			Given:   "set prod spec.changeGate pullRequest; push",
			Refuses: "promote -e prod --candidate-ref gitopsctr/desired/dev --dry-run",
			Says:    `the candidate ref of prod is "gitopsctr/desired/dev", the desired ref of dev: a proposal needs a branch of its own`,
			Allows:  "promote -e prod --candidate-ref review",
		}, {
			Name:    "a branch of the target that only the checkout names",
			Given:   "checkout topic main; set prod spec.refs.desired copy; push",
			Refuses: "promote -e prod --converge --yes",
			Says:    "copy…main",
			Allows:  "omits PLAN; checkout main; promote -e prod --converge --yes",
		}, {
			Name:    "a branch of the source that only the checkout names",
			Given:   "branch copy desired/dev; checkout topic main; set dev spec.refs.desired copy; push",
			Refuses: "promote -e prod",
			Says:    "copy…main",
			Allows:  "checkout main; promote -e prod",
		}, {
			Name:    "a source that is not clean",
			Given:   "release app v2; push; apply -e dev --authored",
			Refuses: "promote -e prod",
			Says:    "environment dev is not clean at…app (ready: …run converge for dev first, or set policy.promote: proven in the target",
			Allows:  "deploy dev; promote -e prod",
		}, {
			Name:    "unproven files on request",
			Given:   "release app v2; push",
			Refuses: "promote -e prod --require-proven-source",
			Says:    "dev has not",
			Allows:  "deploy dev; promote -e prod --require-proven-source",
		}, {
			Name:    "unproven files in a dry run",
			Given:   "release app v2; push",
			Refuses: "promote -e prod --require-proven-source --dry-run",
			Says:    "dev has not",
			Allows:  "promote -e prod --dry-run; prints UNPROVEN",
		}, {
			Name:    "unproven files in a plan",
			Given:   "release app v2; push",
			Refuses: "promote -e prod --require-proven-source --plan",
			Says:    "dev has not",
			Allows:  "promote -e prod --plan; prints UNPROVEN",
		}, {
			Name:    "a plan of manifests that cannot be rendered",
			Given:   "manifests prod/web; release web invalid; push",
			Refuses: "promote -e prod --plan -o json",
			Says:    "the release is invalid",
			Allows:  "! promote -e prod --plan; prints the release is invalid; release web v1; push; promote -e prod --plan -o json",
		}, {
			Name:    "a selection without the policy",
			Refuses: "promote -e prod --unit app",
			Says:    "must be proven to promote single Units or Stacks",
			Allows:  "set prod spec.policy.promote proven; push; promote -e prod --unit app",
		}, {
			Name:    "a named release without the policy",
			Given:   "release app v2; deploy dev",
			Refuses: "promote -e prod --release v1",
			Says:    "must be proven to release v1",
			Allows:  "promote -e prod --release v1 --hotfix v1 --converge --yes; live prod/app v1",
		}, {
			Name:    "settings before the first promotion",
			Given:   "set prod spec.policy.promote proven; push",
			Refuses: "promote -e prod --settings",
			Says:    "have not been promoted from dev yet",
			Allows:  "promote -e prod; promote -e prod --settings",
		}, {
			Name: "settings from another source",
			Given: `set prod spec {promotion: {allowedSources: [dev, qa]}, policy: {promote: proven}}; push
				promote -e prod --from-environment dev`,
			Refuses: "promote -e prod --settings --from-environment qa",
			Says:    "were last promoted from dev, not from qa",
			Allows:  "promote -e prod --settings",
		}},
	}.Run(t)
}

// A gate repeats a promotion from its record, with the checks of the source.
func TestRecordedPromotion(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; unit prod/app; set prod spec.changeGate pullRequest; deploy dev; promote -e prod
			checkout edited candidate`,
		Rows: []enginetest.Row{{
			Name:    "other branches",
			Given:   "replace promotion.yaml desired/dev desired/other; amend",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/prod}",
			Says:    "the recorded branches are not those of dev",
			Allows:  "checkout candidate; check-candidate --head ${HEAD} --base ${desired/prod}",
		}, {
			Name:    "Receipts from before the deployment",
			Given:   "replace promotion.yaml ${observed/dev} ${observed/dev~}; amend",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/prod}",
			Says:    "environment dev is not clean",
			Allows:  "checkout candidate; check-candidate --head ${HEAD} --base ${desired/prod}",
		}, {
			Name:    "a source that is no longer allowed",
			Given:   "checkout main; unset prod spec.promotion; push; checkout candidate",
			Refuses: "check-candidate --head ${HEAD} --base ${desired/prod}",
			Says:    "prod may not be promoted from dev",
			Allows:  "branch main main~; check-candidate --head ${HEAD} --base ${desired/prod}",
		}},
	}.Run(t)
}
