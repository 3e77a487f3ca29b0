package config

import (
	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsimple"
)

// A LockedProvider is an entry of a dependency lock file.
type LockedProvider struct {
	Address string   `hcl:"address,label"`
	Version string   `hcl:"version"`
	Hashes  []string `hcl:"hashes,optional"`
	Rest    hcl.Body `hcl:",remain"`
}

// ReadLockFile returns the providers of a lock file, or none if it is missing or invalid. The tool reports an invalid one.
func ReadLockFile(path string) []LockedProvider {
	var lock struct {
		Providers []LockedProvider `hcl:"provider,block"`
		Rest      hcl.Body         `hcl:",remain"`
	}
	if err := hclsimple.DecodeFile(path, nil, &lock); err != nil {
		return nil
	}
	return lock.Providers
}
