package app

import "github.com/KimMachineGun/automemlimit/memlimit"

// BoundMemory sets Go's soft memory limit to 90% of the container's limit, unless GOMEMLIMIT is set.
func BoundMemory() {
	_, _ = memlimit.Set() // outside a container there is no limit to read
}
