package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// Programs implements driver.ProgramLister.
func (*Driver) Programs(s driver.Subject) driver.Programs {
	return cluster.Programs(s.Spec.Get("cluster"))
}
