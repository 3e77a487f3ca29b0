package helm

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm/helmclient"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// This file handles the crds/ directory of a chart. Its CustomResourceDefinitions are not part of the release, and other releases
// may use them too. The driver applies them itself, before Helm runs, as far as spec.crds allows.

// appliesCRDs reports whether a step applies the chart's crds/ directory. The upgrade that deploys a rollback does not, because
// that could downgrade the definitions.
func (s spec) appliesCRDs(next step, rolledBack bool) bool {
	if next == install {
		return s.CRDs != skipCRDs
	}
	return next == upgrade && s.CRDs == upgradeCRDs && !rolledBack
}

// crdsOf returns the objects in the crds/ directories of a chart and of the dependencies that the values enable. loaded is a copy
// of the chart c, and is not modified.
func (rd *renderer) crdsOf(c *loadedChart, loaded *helmchart.Chart, v tree) (crds []object, err error) {
	if rd.spec.CRDs == skipCRDs || len(loaded.CRDObjects()) == 0 {
		return nil, nil
	}
	if len(loaded.Dependencies()) > 0 {
		// Remove the disabled dependencies from a fresh copy. The dry run will do the same to loaded, which works only once.
		if loaded, err = c.load(); err != nil {
			return nil, err
		}
		if err := chartutil.ProcessDependencies(loaded, values{tree: v}.copy()); err != nil {
			return nil, err
		}
	}
	for _, file := range loaded.CRDObjects() {
		objects, err := rd.parser.objectsOf(string(file.File.Data))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file.Filename, err)
		}
		for _, obj := range objects { // dependencies often repeat each other, and the last one wins
			crds = append(slices.DeleteFunc(crds, func(other object) bool { return other.ID == obj.ID }), obj)
		}
	}
	return crds, nil
}

// servedBy returns the entries that definitions add to .Capabilities.APIVersions.
func servedBy(crds []object) (versions []string) {
	for _, crd := range crds {
		kind := manifest.DefinedKind(crd.Content)
		for _, version := range manifest.ServedVersions(crd.Content) {
			versions = append(versions, kind.Group+"/"+version, kind.Group+"/"+version+"/"+kind.Kind)
		}
	}
	return versions
}

// replacesDefinition reports whether the step applies an object of crds/ over the live one. That needs the setting "crds: upgrade"
// and a definition that differs. An installation leaves a definition that would only lose fields, because it is probably newer and
// in use by another release; the result then has a warning.
func (c *objectComparer) replacesDefinition(e effect) (bool, []transcript.Warning) {
	versions := func(crd *unstructured.Unstructured) any { return manifest.ValueAt(crd.Object, "/spec/versions") }
	next := e.next.Content
	if c.spec.CRDs != upgradeCRDs || c.rolledBack {
		return false, nil
	}
	if managed.Contains(e.live.Object, next.Object) && reflect.DeepEqual(versions(e.live), versions(next)) {
		return false, nil
	}
	if added, lost := diff.DefinedFields(e.live, next); c.step == install && len(lost) > 0 && len(added) == 0 {
		warning := transcript.Warningf("%s stays as it is, because the chart's definition lacks %s", e.ID, wording.Some(lost, 5))
		return false, []transcript.Warning{warning}
	}
	return true, nil
}

// crdWarnings returns the warning about the CRDs in crds/ that differ from the cluster and that the step does not apply, if any. A Unit
// that sets crds has made its choice and gets no warning.
func (p *preview) crdWarnings(ctx context.Context) []string {
	if p.release.spec.CRDs != "" {
		return nil
	}
	var outdated []string
	for _, crd := range p.rendering.crds {
		if p.leavesOutdated(ctx, crd) {
			outdated = append(outdated, crd.Name)
		}
	}
	if len(outdated) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Helm does not upgrade the crds/ directory, which differs from the cluster for %s; "+
		"set crds to upgrade to apply it, or to install to keep the definitions", wording.Some(outdated, 5))}
}

// leavesOutdated reports whether an object of crds/ differs from the cluster, and the step does not apply it.
func (p *preview) leavesOutdated(ctx context.Context, crd object) bool {
	if slices.ContainsFunc(p.effects, func(e effect) bool { return e.ID == crd.ID }) {
		return false
	}
	live, err := p.release.cluster.Get(ctx, crd.ID)
	if err != nil { // advice is not worth failing a plan
		return false
	}
	return live == nil || !managed.Contains(live.Object["spec"], crd.Content.Object["spec"])
}

// crdRemedy returns the remedy for a failed object if the step leaves the definition of its kind outdated, and otherwise "".
func (p *preview) crdRemedy(ctx context.Context, failed manifest.ID) string {
	for _, crd := range p.rendering.crds {
		definesIt := manifest.DefinedKind(crd.Content) == failed.Key().GroupKind
		if p.release.spec.CRDs != upgradeCRDs && definesIt && p.leavesOutdated(ctx, crd) {
			return "set crds: upgrade in the Unit, because the cluster's definition of " + failed.Kind +
				" differs from the one in the chart's crds/ directory"
		}
	}
	return ""
}

// applyCRDs applies the planned objects of crds/, and waits until the cluster serves their types. It replaces Helm's own handling,
// which overwrites the CRDs of other releases at an installation and applies none at an upgrade.
func (d *deployer) applyCRDs(ctx context.Context) error {
	var bodies []*unstructured.Unstructured
	for _, e := range d.preview.effects {
		if !e.shared || e.ID == d.spec.namespaceID() {
			continue
		}
		live, err := d.cluster.Get(ctx, e.ID)
		switch {
		case err != nil:
			return err
		case live == nil:
			bodies = append(bodies, e.next.Body())
		case e.live == nil: // another Unit has created it since the preview, so it stays as it is
		default:
			bodies = append(bodies, d.preview.writer.prepareShared(ctx, e.next.Body(), live).body)
		}
	}
	if len(bodies) == 0 {
		return nil
	}
	client := d.helm.Objects
	crds, err := helmclient.Build(client, bodies...)
	if err != nil {
		return err
	}
	if _, err := client.Create(crds, kube.ClientCreateOptionServerSideApply(true, true)); err != nil {
		return err
	}
	for _, body := range bodies {
		if id := manifest.IDOf(body); id.IsCRD() {
			d.waiting()
			if err := d.cluster.AwaitType(ctx, id, d.spec.timeout()); err != nil {
				return err
			}
		}
	}
	return nil
}
