package cluster

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Programs returns what the job needs to reach a cluster, given the mapping that has its kubeContext or its server.
func Programs(cluster *document.Node) (programs driver.Programs) {
	context := cluster.Get("kubeContext")
	programs.ReadsHome = !context.IsNull() && context.Str() != "in-cluster"
	if command := cluster.Path("exec", "command").Str(); command != "" && command != "aws" { // EKS tokens are built in
		programs.Named = []driver.Program{{Name: command}}
	}
	return programs
}
