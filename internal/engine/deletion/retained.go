package deletion

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// retainedAlready reports whether a --keep-resources or --torn-down-by-hand request names a Unit that is already
// deleted and whose artifacts were retained. In older releases such a Unit waited for that request, so existing
// scripts still send it after their converge, and it must not fail.
func retainedAlready(view *environment.View, r Request) bool {
	if !r.KeepResources && !r.TornDownByHand {
		return false
	}
	if u := view.State.Unit(r.Name); u != nil && u.Metadata.UID == r.UID {
		return false
	}
	for _, f := range view.Observed.Files(resource.TeardownsPath + "/" + r.Name + "/") {
		evidence, err := document.Read(view.Observed, f.Path, resource.DecodeTeardownEvidence)
		if err != nil {
			continue // the request is then refused as for any unknown Unit
		}
		sameUnit := evidence.QualifiedName == r.Name && (r.UID == "" || r.UID == evidence.UID)
		if sameUnit && evidence.Details.Has("artifactsRetained") {
			return true
		}
	}
	return false
}
