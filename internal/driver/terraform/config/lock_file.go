package config

import (
	"os"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsimple"
	"github.com/zclconf/go-cty/cty"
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
	content, _ := os.ReadFile(path) // empty for a missing file
	return ParseLockFile(content)
}

// ParseLockFile is ReadLockFile for the content of a file.
func ParseLockFile(content []byte) []LockedProvider {
	var lock struct {
		Providers []LockedProvider `hcl:"provider,block"`
		Rest      hcl.Body         `hcl:",remain"`
	}
	if err := hclsimple.Decode("lock.hcl", content, nil, &lock); err != nil {
		return nil
	}
	return lock.Providers
}

// LockFileWithHash returns the text of a lock file in which the providers with the given addresses have one more checksum.
// Sorted checksums stay sorted, because init would otherwise rewrite the file and report a change.
func LockFileWithHash(path, hash string, addresses []string) (string, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	file, diagnostics := editableFile.Parse(data, path, hcl.InitialPos)
	if diagnostics.HasErrors() {
		return "", diagnostics
	}
	for _, entry := range ParseLockFile(data) {
		block := file.Body().FirstMatchingBlock("provider", []string{entry.Address})
		if block == nil || !slices.Contains(addresses, entry.Address) {
			continue
		}
		position, _ := slices.BinarySearch(entry.Hashes, hash)
		var hashes []cty.Value
		for _, text := range slices.Insert(entry.Hashes, position, hash) {
			hashes = append(hashes, cty.StringVal(text))
		}
		block.Body().SetAttributeValue("hashes", cty.ListVal(hashes))
	}
	return string(file.Bytes()), nil
}
