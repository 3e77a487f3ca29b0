package helm

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func invalidQuoting(value string) error {
	return apierrors.NewInvalid(schema.GroupKind{Kind: "Object"}, "a", field.ErrorList{field.Invalid(field.NewPath("spec"), value, "malformed")})
}

// A brokenJournal records nothing.
type brokenJournal struct{ driver.Journal }

func (brokenJournal) BeginChange(_ context.Context, c driver.Change) error {
	return fmt.Errorf("cannot record %s", c.Step)
}

func TestDeploy(t *testing.T) {
	first := given(deployed(aOne, ""))
	withOld := manifestOf("ConfigMap", "name: a", "data: {x: one, old: set}")
	hook := hookOf("ServiceAccount", "hook", "pre-upgrade,pre-rollback", "")
	abandoned := lastRevision("", func(r *release.Release) {
		r.Info.Status, r.Info.LastDeployed = status.StatusPendingUpgrade, time.Now().Add(-time.Hour)
	})
	unrecorded := func(u *driver.Unit) { u.Journal = brokenJournal{} }
	reapplying := func(u *driver.Unit) { u.Mode.Reapply, u.Mode.Redeploy = true, true }
	runScenarios(t, deploying, map[string]scenario{
		"an installation":            {chart: aOne, want: []string{"live: a map[x:one]", "revisions: deployed.", "receipt: revision 1"}},
		"with its namespace":         {chart: aOne, fields: "namespace: team, createNamespace: true", want: []string{"wrote: apply Namespace team"}},
		"in a namespace that exists": {chart: aOne, fields: "createNamespace: true", want: []string{"!Namespace"}},
		"an upgrade":                 {given: given(deployed(aOne+bOne, "")), chart: aTwo, fields: "values: {a: b}", want: []string{"live: a map[x:two]", "!live: b", "revisions: superseded deployed.", "receipt: revision 2"}},
		"nothing to do":              {given: first, chart: aOne, fields: "timeoutSeconds: 61", unit: with(unrecorded), want: []string{"is up to date", "!wrote:", "receipt: revision 1"}},
		"a blocked plan":             {given: first, chart: aTwo, unit: with(blocked), want: []string{"error: blocked", "!wrote:", "revisions: deployed."}},
		"an unrecorded attempt":      {given: first, chart: aTwo, unit: with(unrecorded), want: []string{"error: cannot record helm upgrade", "!wrote:"}},
		"no reviewer":                {given: first, chart: aTwo, unit: with(func(u *driver.Unit) { u.Reviewer = driver.NoReviewer }), want: []string{"live: a map[x:two]"}},
		"no cluster":                 {given: given(unreachable), chart: aOne, want: []string{"error:"}},
		"a broken chart":             {chart: "{{ end }}", want: []string{"error:", "render the chart"}},
		"a rejected object":          {given: given(failing("apply ConfigMap", kubetest.ErrInvalid)), chart: aOne, want: []string{"error:", "helm install", "revisions: failed."}},
		"a failed installation":      {given: given(attempted(aOne + bOne)), chart: aTwo, want: []string{"HELM    install", "live: a map[x:two]", "!live: b"}},
		"a conflict":                 {given: given(deployed(aOne, ""), applied("other", aTwo)), chart: aOne + bOne, want: []string{"error:", "!wrote:", "revisions: deployed."}},
		"a forced conflict":          {given: given(deployed(aOne, ""), applied("other", aTwo)), chart: aOne + bOne, fields: "forceConflicts: true", want: []string{"live: a map[x:one]"}},
		"a repair":                   {given: given(deployed(aOne+hook, ""), removed("ConfigMap shop/a")), chart: aOne + hook, want: []string{"HELM    restore", "live: a", "!ServiceAccount", "receipt: revision 1"}},
		"a repair with new secrets": {given: given(deployed(aOne, ""), removed("ConfigMap shop/a")), chart: aOne,
			unit: with(func(u *driver.Unit) { u.SecretsChanged = true }), want: []string{"receipt: revision 2"}},
		"a redeployment": {given: given(deployed(aOne+hook, "")), chart: aOne + hook, unit: with(reapplying), want: []string{"HELM    upgrade", "wrote: apply ServiceAccount"}},
		"a reapply takes fields from Flux": {given: given(deployed(aOne, ""), applied("kustomize-controller", aOne)), chart: aOne, unit: with(reapplying),
			want: []string{"adopted from kustomize-controller"}},
		"a rollback": {given: given(deployed(aOne+hook, ""), deployed(aTwo, "")), chart: aOne + hook, unit: with(rolledBack),
			want: []string{"HELM    rollback", "live: a map[x:one]", "wrote: apply ServiceAccount"}},
		"a rollback over an edit": {given: given(deployed(aOne, ""), deployed(aTwo, ""), edited("kubectl-edit", configMap("a", "edited"))), chart: aOne, unit: with(rolledBack),
			want: []string{"takes back", "live: a map[x:one]"}},
		"a rollback to the revision of an earlier name": {given: given(deployedBy("dev/old", aOne, ""), deployed(aTwo, "")), chart: aOne, unit: with(rolledBack),
			want: []string{"revisions: superseded(old) superseded deployed."}},
		"a renamed Unit":         {given: given(deployedBy("dev/old", aOne, "")), chart: aOne, want: []string{"revisions: deployed.", "!wrote:"}},
		"a revision in progress": {given: given(deployed(aOne, ""), deployed(aTwo, ""), withStatus(status.StatusPendingUpgrade)), chart: aTwo, want: []string{"error:", "may still be working"}},
		"an abandoned revision":  {given: given(deployed(aOne, ""), deployed(aTwo, ""), abandoned), chart: aTwo, want: []string{"now recorded as failed", " deployed."}},

		"an object of a failed upgrade":    {given: given(deployed(aOne, ""), attempted(aOne+bOne)), chart: aOne, want: []string{"wrote: delete ConfigMap shop/b"}},
		"such an object, meant to be kept": {given: given(deployed(aOne, ""), attempted(aOne+annotated("ConfigMap", "b", "helm.sh/resource-policy: Keep"))), chart: aOne, want: []string{"live: b"}},
		"such an object of something else": {given: given(deployed(aOne, ""), attempted(aOne+bOne), removed("ConfigMap shop/b"), applied("kubectl", bOne)), chart: aOne, want: []string{"live: b", "!destroy"}},
		"a claim that a hook may delete": {given: given(deployed(aOne+hookOf(claimKind, "data", "pre-install", ""), ""), attempted(aOne)),
			chart: aOne + hookOf(claimKind, "data", "pre-upgrade", "hook-failed"), want: []string{"review: destroy PersistentVolumeClaim", "!wrote: delete"}},
		"a field of a failed upgrade, with Helm 3": {given: given(deployed(aOne, ""), attempted(withOld), clientSide), chart: aOne, want: []string{"live: a map[x:one]"}},
		"a field leaves, with Helm 3":              {given: given(deployed(withOld, ""), clientSide), chart: aTwo, fields: "forceConflicts: true", want: []string{"wrote: patch ConfigMap", "live: a map[x:two]"}},
		"a kept object":                            {given: given(deployed(aOne+annotated("ConfigMap", "b", keep), "")), chart: aOne, want: []string{"b: forget", "live: b"}},
		"kept by an operator":                      {given: given(deployed(aOne+bOne, ""), edited("kubectl", annotated("ConfigMap", "b", keep))), chart: aOne, want: []string{"b: forget", "live: b"}},
		"an object that is gone":                   {given: given(deployed(aOne+bOne, ""), removed("ConfigMap shop/b")), chart: aOne, want: []string{"!shop/b"}},
	})
}

func TestOwners(t *testing.T) {
	const taking, other = "takeOwnership: true", "releaseName: other, takeOwnership: true"
	both := deployed(aOne+bOne, "")
	takenOver := deployedBy("dev/other", bTwo, other)
	moving := afterPreview(edited("helm", annotated("ConfigMap", "b", "meta.helm.sh/release-name: other")))
	web := func(replicas, x string) string {
		return manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: "+replicas+", x: "+x+"}")
	}
	autoscaler := manifestOf("autoscaling/v2 HorizontalPodAutoscaler", "name: web", "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}")
	byManifests := given(both, removed("ConfigMap shop/b"), applied("gitopsctr-dev-other", bTwo))
	runScenarios(t, deploying, map[string]scenario{
		"the release of another environment": {given: given(deployedBy("prod/app", aOne, "")), chart: aTwo, want: []string{"error:", "belongs to Unit app of environment prod"}},
		"taken from it":                      {given: given(deployedBy("prod/app", aOne, "")), chart: aTwo, fields: taking, want: []string{"live: a map[x:two]"}},
		"uninstalled there":                  {given: given(deployedBy("prod/app", aOne, ""), withStatus(status.StatusUninstalled)), chart: aTwo, want: []string{"HELM    install"}},
		"a peer declares the release":        {chart: aOne, unit: with(peer(t, "")), want: []string{"error:", "Unit other declares it too"}},
		"but this Unit has it":               {given: given(both), chart: aTwo, unit: with(peer(t, "")), want: []string{"live: a map[x:two]"}},
		"a peer with another name":           {chart: aOne, unit: with(peer(t, "releaseName: other")), want: []string{"live: a"}},
		"a peer in another namespace":        {given: given(deployedBy("dev/other", aOne, "")), chart: aOne, unit: with(peer(t, "namespace: other")), want: []string{"revisions: deployed."}},
		"a peer in another cluster":          {chart: aOne, unit: with(peer(t, "cluster: {kubeContext: other}")), want: []string{"live: a"}},
		"a peer with another kubeconfig":     {chart: aOne, unit: with(peer(t, "env: {KUBECONFIG: other}")), want: []string{"live: a"}},
		"a peer that is being deleted": {chart: aOne, want: []string{"live: a"},
			unit: with(owning(driver.Ownership{Peers: []driver.Neighbor{{Name: "other", Spec: specOf(t, ""), Deleting: true}}}))},
		"a peer with another name for the cluster": {given: given(deployedBy("dev/other", aOne, "")), chart: aOne, unit: with(peer(t, "cluster: {kubeContext: other}")),
			want: []string{"error:", "belongs to Unit other"}},

		"a foreign object":             {given: given(applied("kubectl", aOne)), chart: aTwo, want: []string{"error:", "does not belong to the release shop/web", "!but to", "!wrote:"}},
		"a foreign object is taken":    {given: given(applied("other", aOne)), chart: aTwo, fields: taking, want: []string{"a: update (adopted", "live: a map[x:two]"}},
		"an object of a release":       {given: given(installedByHand(aOne, "releaseName: old")), chart: aTwo, want: []string{"error:", "which no Unit has", "set releaseName to old"}},
		"the same, in an upgrade":      {given: given(deployed(aOne, ""), installedByHand(bOne, "releaseName: old")), chart: aOne + bOne, want: []string{"error:", "which no Unit has", "!set releaseName"}},
		"an object of another Unit":    {given: given(takenOver), chart: bOne, want: []string{"error:", "of Unit other"}},
		"the fields of a Unit":         {given: given(applied("gitopsctr-dev-old", manifestOf("ConfigMap", "name: a", "data: {x: one, old: set}"))), chart: aOne, fields: taking, want: []string{"-  old: set"}},
		"moved, and still declared":    {given: given(both, takenOver), chart: aTwo + bOne, want: []string{"b stays as it is", "live: b map[x:two]"}},
		"moved, and removed":           {given: given(both, takenOver), chart: aOne, want: []string{"b: move", "has taken it over", "live: b"}},
		"moved, and back":              {given: given(both, takenOver, lastRevision(other, func(r *release.Release) { r.Manifest = aOne })), chart: aTwo + bOne, fields: "forceConflicts: true", want: []string{"live: b map[x:one]"}},
		"moved to manifests":           {given: byManifests, chart: aTwo + bOne, want: []string{"b stays as it is", "live: b map[x:two]"}},
		"taken back from manifests":    {given: byManifests, chart: aTwo + bOne, fields: taking, want: []string{"!stays as it is", "live: b map[x:one]"}},
		"not taken back by a rollback": {given: byManifests, chart: aTwo + bOne, fields: taking, unit: with(rolledBack), want: []string{"b stays as it is"}},
		"also part of another release": {given: given(deployedBy("dev/other", "", other), lastRevision(other, func(r *release.Release) { r.Manifest = bOne }), both), chart: aOne,
			want: []string{"it is also part of the release shop/other", "live: b"}},
		"declared by another Unit":           {given: given(both), chart: aOne, unit: with(declaredElsewhere("b")), want: []string{"b: move", "live: b"}},
		"kept, and declared by another Unit": {given: given(deployed(aOne+annotated("ConfigMap", "b", keep), "")), chart: aOne, unit: with(declaredElsewhere("b")), want: []string{"b: forget"}},
		"moved after the preview":            {given: given(both, moving), chart: aTwo, want: []string{"review: destroy ConfigMap shop/b", "live: b"}},
		"left by a failed upgrade, and moved after the preview": {given: given(deployed(aOne, ""), attempted(aOne+bOne), moving), chart: aTwo,
			want: []string{"review: destroy ConfigMap shop/b", "live: b"}},
		"edited after the preview": {given: given(both, afterPreview(applied("other", configMap("a", "other")))), chart: aTwo + bOne, want: []string{"error:", "take them back with forceConflicts"}},
		"an autoscaler has the replicas": {given: given(deployed(web("1", "one"), ""), applied("admin", autoscaler), edited("kube-controller-manager", web("3", "one"))), chart: web("1", "two"),
			want: []string{"left to a controller", "wrote: apply Deployment"}},
	})
}

func TestDefinitions(t *testing.T) {
	const written = "wrote: apply " + definitionAddress
	crds := func(versions ...string) files { return files{"crds/databases.yaml": definition(versions...)} }
	installed := given(deployed(aOne, "", crds("v1")))
	gone := given(deployed(aOne+database, "", crds("v1")), removed(definitionAddress))
	runScenarios(t, deploying, map[string]scenario{
		"installed":                    {chart: database, files: crds("v1"), want: []string{written, "wrote: apply Database"}},
		"seen by the templates":        {chart: `{{ if .Capabilities.APIVersions.Has "example.test/v1/Database" }}` + "\n" + aOne + "{{ end }}", files: crds("v1"), want: []string{"a: create"}},
		"skipped":                      {chart: aOne, fields: "crds: skip", files: crds("v1"), want: []string{"!" + written}},
		"installed already":            {given: given(applied("admin", definition("v1"))), chart: aOne, files: crds("v1", "v2"), want: []string{"!" + written}},
		"not upgraded":                 {given: installed, chart: aOne, files: crds("v1", "v2"), want: []string{"!" + written}},
		"not added by an upgrade":      {given: given(deployed(aOne, "")), chart: aOne, files: crds("v1"), want: []string{"!" + written}},
		"upgraded":                     {given: given(deployed(aOne, ""), applied("admin", definition("v1"))), chart: aOne, fields: "crds: upgrade", files: crds("v1", "v2"), want: []string{written}},
		"unchanged":                    {given: installed, chart: aTwo, fields: "crds: upgrade", files: crds("v1"), want: []string{"!" + written}},
		"not downgraded by a rollback": {given: installed, chart: aTwo, fields: "crds: upgrade", files: crds("v0"), unit: with(rolledBack), want: []string{"!" + written}},
		"not downgraded by an installation": {given: given(applied("admin", definition("v1", "v2"))), chart: aOne, fields: "crds: upgrade", files: crds("v1"),
			want: []string{"stays as it is", "!" + written}},
		"managed by something else": {given: given(applied("admin", definition("v1"))), chart: aOne, fields: "crds: upgrade", files: crds("v1", "v2"), want: []string{"error:", "set crds to skip"}},
		"restored":                  {given: gone, chart: aOne + database, files: crds("v1"), want: []string{"HELM    upgrade", written}},
		"gone with its objects":     {given: gone, chart: aOne, want: []string{"revisions: superseded deployed.", "!" + written}},
		"of a disabled dependency": {chart: aOne, fields: "values: {base: {enabled: false}}", want: []string{"!" + written}, files: files{
			"Chart.yaml":                      "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: base, version: 1.0.0, condition: base.enabled}]}",
			"charts/base/Chart.yaml":          "{apiVersion: v2, name: base, version: 1.0.0}",
			"charts/base/crds/databases.yaml": definition("v1")}},
	})
}

func TestPlanWarnsAboutOutdatedDefinitions(t *testing.T) {
	const warning = "Helm does not upgrade the crds/ directory"
	old, next := files{"crds/databases.yaml": definition("v1")}, files{"crds/databases.yaml": definition("v1", "v2")}
	installed := given(deployed(aOne, "", old))
	runScenarios(t, planning, map[string]scenario{
		"outdated":        {given: installed, chart: aOne, files: next, want: []string{warning}},
		"missing":         {given: given(deployed(aOne, "")), chart: aOne, files: next, want: []string{warning}},
		"current":         {given: installed, chart: aTwo, files: old, want: []string{"!WARN"}},
		"with a choice":   {given: installed, chart: aOne, fields: "crds: install", files: next, want: []string{"!WARN"}},
		"an installation": {chart: database, files: next, want: []string{"!WARN"}},
	})
}

func TestTeardown(t *testing.T) {
	const stays = "uninstalled: false"
	first := given(deployed(aOne, ""))
	claim := manifestOf(claimKind, "name: data", "")
	runScenarios(t, destroying, map[string]scenario{
		"an uninstallation": {given: first, want: []string{"uninstalled: true", "!live: a", "revisions:.", "review: destroy Release", "!review: destroy ConfigMap", "!loses:"}},
		"with a claim":      {given: given(deployed(aOne+claim, "")), want: []string{"loses: Release shop/web (helm.sh) [PersistentVolumeClaim shop/data]"}},
		"with a kept claim": {given: given(deployed(annotated(claimKind, "data", "helm.sh/resource-policy: Keep"), "")), want: []string{"!loses:", "!wrote:"}},
		"with a delete hook that recreates a Secret": {given: given(deployed(aOne+hookOf("Secret", "key", "pre-install,pre-delete", ""), "")),
			want: []string{"[Secret shop/key]"}},
		"blocked":                   {given: first, unit: with(blocked), want: []string{"error: blocked", "live: a"}},
		"orphaned":                  {given: first, fields: "deletionPolicy: orphan", want: []string{stays, "live: a"}},
		"manual":                    {given: first, fields: "deletionPolicy: manual", want: []string{"error: " + driver.ErrUnsupported.Error(), "live: a"}},
		"no cluster":                {given: given(deployed(aOne, ""), unreachable), want: []string{"error:"}},
		"gone":                      {want: []string{stays, "!WARN"}},
		"in another cluster":        {given: given(inAnotherCluster), want: []string{"error:", "not the cluster in which it was deployed"}},
		"never deployed":            {given: given(installedByHand(aOne, "")), want: []string{stays, "never deployed it", "live: a"}},
		"of another Unit":           {given: given(deployedBy("dev/other", aOne, "")), want: []string{stays, "belongs to Unit other", "live: a"}},
		"continued":                 {given: first, unit: with(peer(t, "")), want: []string{stays, "Unit other continues it", "live: a"}},
		"perhaps continued":         {given: first, unit: with(peer(t, "namespace: ''")), want: []string{"error:", "may continue", "live: a"}},
		"a peer in another cluster": {given: first, unit: with(peer(t, "cluster: {kubeContext: other}")), want: []string{"uninstalled: true"}},
		"a revision in progress":    {given: given(deployed(aOne, ""), withStatus(status.StatusPendingUpgrade)), want: []string{"error:", "may still be working", "live: a"}},
		"declared by another Unit":  {given: first, unit: with(declaredElsewhere("a")), want: []string{"uninstalled: true", "live: a"}},
	})
}

func TestPlanTeardown(t *testing.T) {
	const unlisted = "its objects could not be listed"
	first := given(deployed(aOne, ""))
	runScenarios(t, planningTeardown, map[string]scenario{
		"an uninstallation":    {given: first, want: []string{"a: destroy", "!wrote:", "!" + unlisted}},
		"a replaced object":    {given: given(deployed(aOne, ""), removed("ConfigMap shop/a"), applied("kubectl", aOne)), want: []string{"!a: destroy"}},
		"kept only when live":  {given: given(deployed(aOne, ""), edited("kubectl", annotated("ConfigMap", "a", keep))), want: []string{"a: destroy"}},
		"orphaned":             {given: first, fields: "deletionPolicy: orphan", want: []string{"(helm.sh): forget", "!destroy"}},
		"manual":               {fields: "deletionPolicy: manual", want: []string{"error: " + driver.ErrUnsupported.Error()}},
		"gone":                 {want: []string{"plan: no changes"}},
		"no cluster":           {given: given(unreachable), want: []string{unlisted, "loses: Release"}},
		"perhaps continued":    {given: first, unit: with(peer(t, "namespace: ''")), want: []string{unlisted, "may continue"}},
		"an unreadable object": {given: given(deployed(aOne, ""), failing("get ConfigMap", errors.New("down"))), want: []string{"error:", "!review:"}},
	})
}

func TestDeclares(t *testing.T) {
	runScenarios(t, func(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
		inventory, err := d.Declares(ctx, u)
		return fmt.Sprint(inventory.Entries), err
	}, map[string]scenario{
		"objects without hooks": {chart: aOne + hookOf("Pod", "hook", "pre-install", ""), want: []string{"v1|ConfigMap|shop|a", "!hook"}},
		"an unknown chart":      {fields: "chart: {repository: 'https://charts.example.test', name: shop, version: gitopsctr-known-after-apply}", want: []string{"error: its chart is known only"}},
		"no cluster":            {given: given(unreachable), chart: aOne, want: []string{"error:"}},
		"a broken chart":        {chart: "{{ end }}", want: []string{"error:"}},
	})
}
