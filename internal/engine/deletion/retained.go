package deletion

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// retainedAlready reports whether a request to finish a deletion without a driver is for a Unit that is gone, after a teardown that
// destroyed nothing. Scripts for releases in which such a Unit waited send that request after their converge.
func retainedAlready(view *environment.View, r Request) bool {
	if !r.KeepResources && !r.TornDownByHand {
		return false
	}
	if u := view.State.Unit(r.Name); u != nil && u.Metadata.UID == r.UID {
		return false
	}
	for _, f := range view.Observed.Files(resource.TeardownsPath + "/" + r.Name + "/") {
		data, err := view.Observed.ReadFile(f.Path)
		if err != nil {
			continue // the request is then refused as for any unknown Unit
		}
		evidence, err := resource.DecodeTeardownEvidence(f.Path, data)
		if err == nil && evidence.QualifiedName == r.Name && (r.UID == "" || r.UID == evidence.UID) && evidence.Details.Has("artifactsRetained") {
			return true
		}
	}
	return false
}
