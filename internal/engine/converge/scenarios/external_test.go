package scenarios

import (
	"context"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// An argoCD simulates an observer.
type argoCD struct {
	driver.Driver
	driver.Materializer
	healthy bool
}

func (argoCD) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true}
}

func (a argoCD) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return a.Compare(ctx, u)
}

func (a argoCD) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if err := u.BeginChange(ctx, driver.Change{Step: "wait"}); err != nil {
		return driver.Result{}, err
	}
	if !a.healthy {
		return driver.Result{}, &driver.Error{Op: "wait", Detail: "it is degraded"}
	}
	result, err := document.Decode("result.yaml",
		[]byte("observed: {application: web, desiredRevision: '"+u.DesiredRevision+"', syncStatus: Synced, healthStatus: Healthy}"))
	return driver.Result{Result: result}, err
}

func (a argoCD) Verify(context.Context, driver.Unit) (driver.Drift, error) {
	return driver.Drift{Drifted: !a.healthy, Changes: driver.Changes{Update: 1}}, nil
}

var externalSteps = map[string]enginetest.Step{
	"argo": func(w *enginetest.World, health string) {
		w.Configure = func(c *engine.Config) {
			const kind = "KubernetesManifests"
			c.Drivers[kind] = argoCD{c.Drivers[kind], c.Drivers.Materializer(kind), health == "healthy"}
		}
	},
	"observe": enginetest.Macro("argo healthy; set dev/web spec.delivery.observer " +
		"{type: argocd, access: api, application: web, applicationNamespace: argocd, argocdContext: ci}; deploy dev"),
	// job runs the Action for a push, with further inputs, and adds its page to its log.
	"job": func(w *enginetest.World, inputs string) {
		w.EventJob(map[string]any{}, map[string]string{"GITHUB_EVENT_NAME": "push", "GITHUB_RUN_ATTEMPT": "1"},
			append([]string{"environment=dev"}, strings.Fields(inputs)...)...)
		w.Check(reporttest.CheckVocabulary(w.Summary()))
		w.Stdout += w.Summary()
	},
}

func TestPagesOfAnExternalDelivery(t *testing.T) {
	const (
		release  = "release web v2; push"
		both     = "release migrate v2; " + release
		waits    = "`modules/web` | waits | waits for migrate |"
		rollback = "job operation=rollback rollback-revision=previous reason=crashes converge=true"
		promote  = "job environment= to-environment=prod operation=promote from-environment=dev converge=true"
		prod     = "manifests prod/web; set dev spec.promotionPolicy.minimumEvidence materialized; "
	)
	enginetest.Table{
		Steps: externalSteps,
		Given: "unit dev/migrate; manifests dev/web; set dev/web spec.dependsOn [migrate]; deploy dev",
		Rows: []enginetest.Row{{
			Name: "a release", Given: release,
			Succeeds: "job", Prints: "succeeded: 1 Unit was published…| published |", Then: "job; prints nothing to do",
		}, {
			Name: "its row follows that of its dependency", Given: "manifests dev/api; set dev/api spec.dependsOn [migrate]; " + both,
			Succeeds: "job", Prints: "`modules/migrate` | updated…`modules/api` | published",
		}, {
			Name: "JSON keeps its outcome", Given: release,
			Succeeds: "converge -e dev --yes --output json", Prints: `"web"…"outcome": "unchanged"`,
		}, {
			Name: "another Unit's release", Given: "release migrate v2; break dev/migrate; push",
			Succeeds: "job", Prints: "1 Unit is unchanged", Then: "omits | published",
		}, {
			Name: "a proposal", Given: "set dev spec.changeGate pullRequest; " + release,
			Succeeds: "job", Prints: "1 Unit waits", Then: "omits | published",
		}, {
			Name: "a rollback", Given: release + "; job",
			Succeeds: rollback, Prints: "1 Unit was published",
		}, {
			Name: "a promotion", Given: prod + "push",
			Succeeds: promote, Prints: "1 Unit was published",
		}, {
			Name: "a proposed promotion", Given: prod + "set prod spec.changeGate pullRequest; push",
			Succeeds: promote, Prints: "needs a review", Then: "omits | published",
		}, {
			Name: "a failed migration", Given: "break dev/migrate; " + both,
			Succeeds: "job", Prints: waits, Then: "omits | published",
		}, {
			Name: "a failed migration, with an observer", Given: "observe; break dev/migrate; " + both,
			Succeeds: "job", Prints: waits, Then: "omits | published; job; prints " + waits,
		}, {
			Name: "an observed release", Given: "observe; " + release,
			Succeeds: "job", Prints: "SUCCEEDED: web (deployed,…1 Unit was deployed…| deployed |",
		}, {
			Name: "a release that is not observed yet", Given: "observe; " + release,
			Succeeds: "job operation=apply authored=true", Prints: "1 Unit was published, but is not checked yet",
		}, {
			Name: "a push observes a failed release again", Given: "set dev spec.policy {afterFailure: wait}; observe; argo degraded; " + release,
			Succeeds: "job", Prints: "failed: `web`", Then: "omits do not try; argo healthy; job; prints 1 Unit was deployed",
		}, {
			Name: "the rollback of a failed release is observed", Given: "observe; argo degraded; " + release + "; job",
			Succeeds: rollback, Prints: "Rollback of `dev` failed: `web`",
		}, {
			Name: "drift", Given: "observe; argo degraded",
			Succeeds: "job operation=verify", Prints: "| only wait for a sync |…sync its Application in Argo CD", Then: "omits --reapply",
		}, {
			Name: "the plan of both Units", Given: both,
			Succeeds: "job operation=plan", Prints: "would change: migrate…web", Then: "omits waits",
		}},
	}.Run(t)
}
