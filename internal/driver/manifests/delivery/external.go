package delivery

import (
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// warnOfExternalPruning names the objects with data that leave the manifests of an external delivery. No policy can guard them, because
// the other controller prunes them as soon as the manifests are published.
func (d *Delivery) warnOfExternalPruning(changes []diff.Change) error {
	p, err := d.proposal(changes)
	if err != nil {
		return err
	}
	var lost []string
	for i, c := range changes {
		if c.Action == diff.Destroy && p.Resources[i].HoldsData && !d.survivesExternalPruning(c) {
			lost = append(lost, p.Resources[i].Address)
		}
	}
	if len(lost) > 0 {
		d.out.Warn("publishing can delete the data of %s, without an approval; to keep an object, first deploy it with the annotation "+
			"argocd.argoproj.io/sync-options: Prune=false or kustomize.toolkit.fluxcd.io/prune: disabled", abridge(lost))
	}
	return nil
}

// survivesExternalPruning reports whether a removed object is protected from the controller, which is known only with an observer.
func (d *Delivery) survivesExternalPruning(c diff.Change) bool {
	return manifest.ArgoCDKeeps(c.Before) || (d.spec.Delivery.Observer == nil && manifest.FluxKeeps(c.Before))
}
