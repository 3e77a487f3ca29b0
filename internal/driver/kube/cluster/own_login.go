package cluster

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// OwnLogin returns the cluster field of a spec, at pointer, if it has a server and credentials. It returns nil if the Unit uses a
// context of the job's kubeconfig.
func OwnLogin(spec *document.Node, pointer string) *document.Node {
	access, _ := spec.At(pointer) // nil if absent
	if !access.Has("server") {
		return nil
	}
	return access
}
