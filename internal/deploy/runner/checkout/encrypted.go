package checkout

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// EncryptedReads implements driver.Source.
func (c *Checkout) EncryptedReads() (files map[string][]byte, observed bool) {
	files, observed = map[string][]byte{}, c.files.RecordsReads()
	mayMissReads := !observed || c.files.MayMissCopies()
	for _, name := range c.files.EncryptedFiles() {
		mayBeUsed := (mayMissReads && c.inputs.Covers(name)) || (observed && c.wasUsed(name))
		if !mayBeUsed {
			continue
		}
		data, _ := c.index.FileSystem().ReadFile(name) // the checkout was written from it
		if driver.SopsFormatOf(name, data) != "" {
			files[name] = data
		}
	}
	return files, observed
}

// wasUsed reports whether a committed file was read in place or in a copy, in any period, or was replaced, as by "sops --in-place".
func (c *Checkout) wasUsed(file string) bool {
	if c.files.WasUsed(file) || slices.ContainsFunc(c.periods, func(p period) bool { return p.read[file] }) {
		return true
	}
	for name, duplicate := range c.copies {
		if duplicate.original == file && duplicate.wasRead(name) {
			return true
		}
	}
	return false
}
