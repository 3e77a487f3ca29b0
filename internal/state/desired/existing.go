package desired

import "github.com/gitopsctr/gitopsctr/internal/api/resource"

// withExisting returns a Unit's metadata with the label for spec.existing. The label says that the Unit adopts existing resources,
// so that its first deployment needs a review. Once the Unit has a Receipt, the label is left as it is: changing it would change the
// desired document, and so start a needless run.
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
