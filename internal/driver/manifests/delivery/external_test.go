package delivery

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// A lossWatcher is a reviewer that notes whether a plan deletes data, and the marker that prevents that.
type lossWatcher struct {
	drivertest.NoLosses
	losesData bool
	marker    string
}

func (w *lossWatcher) Review(_ context.Context, p driver.Proposal) error {
	w.losesData = slices.ContainsFunc(p.Resources, func(r changeset.Resource) bool { return r.IsLoss() && r.HoldsData })
	w.marker = p.PruneMarker
	return nil
}

func TestMarkersAgainstExternalPruning(t *testing.T) {
	t.Parallel()
	const claim, flux = "PersistentVolumeClaim", "kustomize.toolkit.fluxcd.io/prune: disabled"
	for _, c := range []struct {
		mode, kind, annotation string
		losesData              bool
	}{
		{"external", claim, "", true},
		{"external", claim, "helm.sh/resource-policy: keep", true},
		{"external", claim, "argocd.argoproj.io/sync-options: Delete=false", true},
		{"external", claim, "argocd.argoproj.io/sync-options: Prune=false", false},
		{"external", claim, flux, false},
		{"external, observer: {type: argocd}", claim, flux, true},
		{"external", "Service", "", false},
	} {
		spec, err := document.Decode("spec.yaml", []byte("delivery: {mode: "+c.mode+"}"))
		if err != nil {
			t.Fatal(err)
		}
		removed := "apiVersion: v1\nkind: " + c.kind + "\nmetadata: {name: uploads, annotations: {" + c.annotation + "}}"
		var got lossWatcher
		u := drivertest.Unit(driver.Unit{Spec: spec, Log: io.Discard, Published: map[string][]byte{"all.yaml": []byte(removed)}, Reviewer: &got})
		d, err := New(u, Options{Clusters: &cluster.Connector{}})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := d.PlanOffline(t.Context()); err != nil || got.losesData != c.losesData {
			t.Errorf("%+v: got %v and %v", c, got.losesData, err)
		}
		namesArgoCD := strings.Contains(got.marker, "Prune=false") && strings.Contains(got.marker, "IgnoreExtraneous")
		if !namesArgoCD || strings.Contains(got.marker, flux) == spec.Get("delivery").Has("observer") {
			t.Errorf("%+v: got the marker %q", c, got.marker)
		}
	}
}
