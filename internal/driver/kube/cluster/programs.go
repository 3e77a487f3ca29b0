package cluster

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Programs returns the job's requirements for reaching a cluster: a credential plugin, or the kubeconfig in the home directory.
// cluster is the part of a spec that has the kubeContext or server field.
func Programs(cluster *document.Node) (programs driver.Programs) {
	context := cluster.Get("kubeContext")
	programs.Kubeconfig = !context.IsNull() && context.Str() != "in-cluster"
	programs.KubeContext = context.Str()
	if command := cluster.Path("exec", "command").Str(); command != "" && command != "aws" { // EKS tokens are built in
		programs.Named = []driver.Program{{Name: command}}
	}
	return programs
}
