package desired

import "github.com/gitopsctr/gitopsctr/internal/api/resource"

// withExisting returns a Unit's metadata with the label that its spec.existing asks for (docs/spec/adoption.md). The label follows the
// document only until the first deployment, because any later change of the desired Unit would start a run.
func (r *resolver) withExisting(in *unitInput, m resource.Metadata) resource.Metadata {
	keepsDocument := len(in.waits) > 0 || in.refused != nil
	if in.doc.Unit == nil || keepsDocument || in.doc.Unit.Existing() == m.Existing() {
		return m
	}
	if receipt, err := r.State.LastReceipt(in.name); receipt != nil || err != nil { // the status reports an unreadable Receipt
		return m
	}
	return m.WithExisting(in.doc.Unit.Existing())
}
