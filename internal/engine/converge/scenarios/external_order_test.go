package scenarios

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An inventoryRenderer lists the objects of a release such as "v1+worker" in its payload's inventory.
type inventoryRenderer struct {
	driver.Driver
	driver.Materializer
}

func (r inventoryRenderer) Materialize(ctx context.Context, request driver.Rendering) (driver.Payload, error) {
	payload, err := r.Materializer.Materialize(ctx, request)
	if err != nil {
		return payload, err
	}
	var objects []map[string]string
	for _, release := range payload.Files {
		for _, name := range strings.Split(string(release), "+")[1:] {
			objects = append(objects, map[string]string{"apiVersion": "apps/v1", "kind": "Deployment", "namespace": "shop", "name": name})
		}
	}
	if len(objects) > 0 {
		payload.Metadata = payload.Metadata.With("inventory", document.From(objects))
	}
	return payload, nil
}

// An adopter is a driver whose unpublished documents count as receivers of objects. A build calls no method of its Adopter.
type adopter struct {
	argoCD
	driver.Adopter
}

func orderSteps() map[string]enginetest.Step {
	steps := maps.Clone(externalSteps)
	steps["inventories"] = func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) {
			const kind = "KubernetesManifests"
			renderer := inventoryRenderer{c.Drivers[kind], c.Drivers.Materializer(kind)}
			c.Drivers[kind] = adopter{argoCD: argoCD{renderer, renderer, true}}
		}
	}
	// published ENV/UNIT RELEASE asserts the manifests that a controller finds on the desired branch, or "none".
	steps["published"] = func(w *enginetest.World, args string) {
		unit, want, _ := strings.Cut(args, " ")
		env, name, _ := strings.Cut(unit, "/")
		got := "none"
		for file, text := range w.At("desired/" + env).Files {
			if path.Dir(file) == "materialized/"+name {
				got = text
			}
		}
		if got != want {
			w.T.Fatalf("the published release of %s: want %s, got %s", unit, want, got)
		}
	}
	return steps
}

const (
	releaseBoth  = "release migrate v2; release web v2; push"
	convergeDev  = "converge -e dev --yes"
	deployBranch = convergeDev + " --authored=false"
	failsFirst   = "break dev/migrate; " + releaseBoth + "; ! " + convergeDev + "; mend dev/migrate"
)

func TestExternalManifestsWaitForTheirDependencies(t *testing.T) {
	const gated = "gate dev; "
	enginetest.Table{
		Steps: orderSteps(),
		Given: "unit dev/migrate; manifests dev/web; set dev/web spec.dependsOn [migrate]; deploy dev; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name: "one run releases both", Given: releaseBoth,
			Succeeds: convergeDev, Then: "live dev/migrate v2; published dev/web v2; files desired/dev; omits delayed",
		}, {
			Name: "a failed migration", Given: "break dev/migrate; " + releaseBoth,
			Blocks: convergeDev, Says: "migrate", Then: "published dev/web v1; status -e dev; prints web…migrate",
			Allows: "mend dev/migrate; " + convergeDev + "; published dev/web v2",
		}, {
			Name: "a new Unit", Given: "manifests dev/api; set dev/api spec.dependsOn [migrate]; " + failsFirst + "; published dev/api none",
			Succeeds: deployBranch, Then: "published dev/api v1; unchanged " + convergeDev,
		}, {
			Name: "a dependency of a dependency",
			Given: "unit dev/seed; set dev/seed spec.dependsOn [migrate]; set dev/web spec.dependsOn [seed]; deploy dev; " +
				failsFirst + "; published dev/web v1",
			Succeeds: convergeDev, Then: "published dev/web v2",
		}, {
			Name: "a dependency without Receipts", Given: "manifests dev/base; set dev/web spec.dependsOn [base]; release web v2; push",
			Succeeds: "apply -e dev --authored", Then: "published dev/base v1; published dev/web v2",
		}, {
			Name: "the same manifests", Given: "release migrate v2; set dev/web spec.timeout 5m; push",
			Succeeds: "apply -e dev --authored", Then: "files desired/dev; omits transition-blocks",
		}, {
			Name:     "a run without documents also releases the dependents",
			Given:    "unit dev/smoke; set dev/smoke spec.rerunAfter [web]; " + releaseBoth + "; apply -e dev --authored; published dev/web v1",
			Succeeds: deployBranch, Then: "ran dev/migrate dev/smoke; published dev/web v2; unchanged " + convergeDev,
		}, {
			Name: "it publishes what was applied last", Given: failsFirst + "; release web v3; push; apply -e dev --authored; release web v4; push",
			Succeeds: deployBranch, Then: "published dev/web v3",
		}, {
			Name: "it publishes nothing that was reverted", Given: failsFirst + "; release web v1; push; apply -e dev --authored",
			Succeeds: deployBranch, Then: "published dev/web v1",
		}, {
			Name: "a rollback of the migration ends the release", Given: failsFirst,
			Succeeds: "rollback -e dev --unit migrate --to ${good} --reason test --converge --yes",
			Then:     deployBranch + "; live dev/migrate v1; published dev/web v1",
		}, {
			Name: "so does that of another service", Given: "set dev spec.policy.serviceUnits {db: [migrate]}; " + failsFirst,
			Succeeds: "rollback -e dev --service db --to ${good} --reason test --converge --yes",
			Then:     deployBranch + "; live dev/migrate v1; published dev/web v1",
		}, {
			Name:     "a rollback waits for no dependency",
			Given:    "release web v2; deploy dev; release migrate v2; break dev/migrate; push; ! " + convergeDev,
			Succeeds: "rollback -e dev --unit web --to ${good} --reason test", Then: "published dev/web v1",
		}, {
			Name: "a change gate needs a second merge", Given: gated + releaseBoth + "; " + convergeDev + "; accept dev; published dev/web v1",
			Succeeds: convergeDev, Then: "published dev/web v1; accept dev; published dev/web v2",
		}, {
			Name: "which a run without documents proposes too", Given: gated + releaseBoth + "; " + convergeDev + "; accept dev",
			Succeeds: deployBranch, Then: "published dev/web v1; accept dev; published dev/web v2",
		}, {
			Name:     "a chain needs one",
			Given:    "set dev spec.policy.gateCovers chain; " + gated + releaseBoth + "; " + convergeDev + "; accept dev; published dev/web v1",
			Succeeds: convergeDev, Then: "published dev/web v2",
		}},
	}.Run(t)
}

func TestExternalManifestsWaitInStacksAndPromotions(t *testing.T) {
	const (
		stack = `stack dev/shop; set template spec.unitTemplates.web {apiVersion: unit.gitopsctr.io/v1, kind: KubernetesManifests, dependsOn: [api],` +
			` spec: {source: {path: modules/shop}, materialize: {type: plain}, delivery: {mode: external}}}; deploy dev; release shop v2; push`
		prod = `unit dev/migrate; unit prod/migrate; manifests dev/web; manifests prod/web; set prod/web spec.dependsOn [migrate]
			set dev spec.promotionPolicy.minimumEvidence materialized; set prod spec.policy.promote proven; ship; `
		promote = "promote -e prod --converge --yes"
	)
	enginetest.Table{
		Steps: orderSteps(),
		Rows: []enginetest.Row{{
			Name: "the order of a template", Given: stack + "; break dev/shop/api",
			Blocks: convergeDev, Says: "shop/api", Then: "published dev/shop/web v1",
			Allows: "mend dev/shop/api; " + deployBranch + "; published dev/shop/web v2",
		}, {
			Name: "a promotion", Given: prod + releaseBoth + "; deploy dev; break prod/migrate",
			Blocks: promote, Says: "migrate", Then: "published prod/web v1",
			Allows: "mend prod/migrate; converge -e prod --yes; published prod/web v2",
		}, {
			Name: "a hotfix", Given: prod + releaseBoth,
			Blocks: promote + " --hotfix main --unit web --unit migrate", Says: "unproven", Then: "published prod/web v1",
			Allows: "converge -e prod --yes --approve ${code}; published prod/web v2",
		}, {
			Name: "a proposed promotion", Given: prod + "gate prod; " + releaseBoth + "; deploy dev; promote -e prod; accept prod; published prod/web v1",
			Succeeds: "converge -e prod --yes", Then: "accept prod; published prod/web v2",
		}},
	}.Run(t)
}

func TestAMovedObjectStaysPublished(t *testing.T) {
	const (
		move     = "release web v2; release jobs v2+worker; release migrate v2; push"
		unmoved  = "published dev/web v1+worker; published dev/jobs v1"
		moved    = "published dev/web v2; published dev/jobs v2+worker"
		readsOne = "unset dev/jobs spec.dependsOn; set dev/jobs spec.materialize {type: helm, releaseName: jobs, namespace: shop, " +
			"values: {schema: {fromReceipt: {unit: migrate, pointer: /outputs/release}}}}; "
	)
	enginetest.Table{
		Steps: orderSteps(),
		Given: "inventories; unit dev/migrate; manifests dev/web; manifests dev/jobs; set dev/jobs spec.dependsOn [migrate]; release web v1+worker; deploy dev",
		Rows: []enginetest.Row{{
			Name: "the receiver waits for a dependency", Given: "break dev/migrate; " + move,
			Blocks: convergeDev, Says: "migrate", Then: unmoved + "; status -e dev; prints Deployment worker moves to jobs",
			Allows: "mend dev/migrate; " + deployBranch + "; " + moved,
		}, {
			Name: "the receiver waits for a value", Given: readsOne + "break dev/migrate; " + move,
			Blocks: convergeDev, Says: "migrate", Then: unmoved,
			Allows: "mend dev/migrate; " + deployBranch + "; " + unmoved + "; " + convergeDev + "; " + moved,
		}, {
			Name: "a run for the giver alone", Given: move + "; apply -e dev --authored",
			Succeeds: convergeDev + " --unit web", Then: unmoved,
		}, {
			Name: "an object that no Unit takes", Given: "release web v2; release jobs v2; release migrate v2; push",
			Succeeds: "apply -e dev --authored", Then: "published dev/web v2; published dev/jobs v1",
		}, {
			Name: "the receiver depends on an observed giver", Given: "observe; inventories; set dev/jobs spec.dependsOn [migrate, web]; " + move,
			Succeeds: convergeDev, Then: moved,
		}, {
			Name: "its migration depends on the giver", Given: "set dev/migrate spec.dependsOn [web]; " + move,
			Blocks: convergeDev, Says: "Deployment worker moves to jobs, which waits for the deployment of this Unit", Then: unmoved,
			Allows: "release web v2+worker; deploy dev; release web v2; deploy dev; " + moved,
		}},
	}.Run(t)
}

// An approver's page lists the effects of a prediction, which must include a Unit that waits for no producer of its own.
func TestThePredictionHasTheGiverOfAnObject(t *testing.T) {
	w := enginetest.New(t)
	orderSteps()["inventories"](w, "")
	w.Do(`unit dev/migrate; manifests dev/web; manifests dev/jobs; set dev/jobs spec.dependsOn [migrate]; release web v1+worker; deploy dev
		release web v2; release jobs v2+worker; release migrate v2; push`)
	var request converge.Request
	request.Environment, request.Authored, request.SourceRevision = "dev", true, "HEAD"
	outcome, err := w.Engine().PredictConverge(t.Context(), request, nil)
	w.Check(err)
	deploysGiver := func(e report.Effect) bool { return e.Unit == "web" && e.Action == report.EffectDeployWhenReady }
	if !slices.ContainsFunc(outcome.Effects.Units, deploysGiver) {
		t.Errorf("want a later deployment of web, got %+v", outcome.Effects.Units)
	}
}
