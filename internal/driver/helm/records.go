package helm

import (
	"context"
	"fmt"
	"maps"
	"slices"

	status "helm.sh/helm/v4/pkg/release/common"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm/helmclient"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
)

// This file finds the release that a new Unit was meant to take over, if Helm's records and the Unit's namespace disagree. With
// targetNamespace, Flux stores the records of a release apart from its objects. Helm's actions need both in one namespace.

// checkRecords refuses to take a release whose objects are in another namespace than its records. That would
// deploy a second copy of the objects, and leave the running ones alone.
func (g *ownerGuard) checkRecords() error {
	current := g.history.current()
	if current == nil || current.Namespace == g.spec.Namespace || !g.takesRelease(g.unit) {
		return nil
	}
	return &driver.Error{Op: "take over " + g.spec.String(), Pointer: "/namespace",
		Detail: "only its records are in " + g.spec.Namespace + ", and its objects are in " + current.Namespace,
		Fix:    g.spec.takeoverRemedy(g.spec.Namespace, current.Namespace)}
}

// otherNamespaces warns before an installation if a release of the same name has its records in another namespace.
func (a advisor) otherNamespaces(ctx context.Context) (warnings []string) {
	if a.cluster == nil || a.preview.step != install {
		return nil
	}
	releases, err := a.unownedReleases(ctx)
	if err != nil { // many jobs may not list the Secrets of all namespaces
		releases = a.fluxReleases()
	}
	for _, records := range slices.Sorted(maps.Keys(releases)) {
		warnings = append(warnings, fmt.Sprintf("this installs a new release in %s, although a release named %s exists in %s; "+
			"to take that one over, %s",
			a.spec.Namespace, a.spec.ReleaseName, records, a.spec.takeoverRemedy(records, releases[records])))
	}
	return warnings
}

// unownedReleases returns the other releases of the same name, as a map from the namespace of the records to that of the objects. The
// releases of other Units do not count, because environments often share a cluster.
func (a advisor) unownedReleases(ctx context.Context) (map[string]string, error) {
	records, err := a.cluster.SecretMetadata(ctx, "owner=helm,name="+a.spec.ReleaseName+",status notin (superseded,uninstalled)")
	if err != nil {
		return nil, err
	}
	releases := map[string]string{}
	for _, record := range records {
		releases[record.Namespace] = record.Namespace
	}
	for _, record := range records {
		if record.Labels[deployers.UnitLabel] != "" || record.Namespace == a.spec.Namespace {
			delete(releases, record.Namespace)
		}
	}
	const shown = 5
	for i, namespace := range slices.Sorted(maps.Keys(releases)) {
		other := deployers.Release{Namespace: namespace, Name: a.spec.ReleaseName}
		revisions, err := a.helm.Revisions(helmclient.Query{Release: other, Status: status.StatusDeployed})
		if err == nil && len(revisions) > 0 {
			releases[namespace] = revisions[0].Namespace
		}
		if i >= shown && releases[namespace] != a.spec.Namespace {
			delete(releases, namespace)
		}
	}
	return releases, nil
}

// fluxReleases is like unownedReleases, but asks the running objects. Flux labels them with the namespace of its HelmRelease, where it
// stores the records by default.
func (a advisor) fluxReleases() map[string]string {
	releases := map[string]string{}
	for _, live := range a.preview.running {
		records := live.GetLabels()["helm.toolkit.fluxcd.io/namespace"]
		if records != "" && records != a.spec.Namespace && a.spec.owns(live) {
			releases[records] = a.spec.Namespace
		}
	}
	return releases
}

// takeoverRemedy returns the steps after which the Unit continues a release, given the namespaces of its records and of its objects.
// The command deletes the records only after it has copied all of them.
func (s spec) takeoverRemedy(records, objects string) string {
	var steps []string
	if objects != s.Namespace {
		steps = append(steps, "set namespace to "+objects)
	}
	if records != objects {
		cluster := s.contextFlag("--context")
		secrets := fmt.Sprintf("secret%s --namespace %s --selector owner=helm,name=%s", cluster, records, s.ReleaseName)
		steps = append(steps, "stop Flux", fmt.Sprintf("move Helm's records to the objects with kubectl get %s --output yaml | sed '/^ *namespace: /d' | "+
			"kubectl create%s --namespace %s --filename - && kubectl delete %[1]s", secrets, cluster, wording.ShellWord(objects)))
	}
	return wording.All(steps)
}
