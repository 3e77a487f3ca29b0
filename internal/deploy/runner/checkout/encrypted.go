package checkout

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// encryptedReads finds the SOPS files among the files that a call has used. It is asked after each script, and examines each file once.
type encryptedReads struct {
	checkout *Checkout
	examined map[string]bool
	found    map[string][]byte
}

// list implements driver.Checkout.EncryptedReads.
func (e *encryptedReads) list() (files map[string][]byte, observed bool) {
	used, observed := e.checkout.usedSoFar()
	for _, name := range used {
		if e.examined[name] {
			continue
		}
		e.examined[name] = true
		data, _ := e.checkout.index.FileSystem().ReadFile(name) // it is empty for a submodule
		if driver.SopsFormatOf(name, data) != "" {
			e.found[name] = data
		}
	}
	return maps.Clone(e.found), observed
}

// usedSoFar returns the committed files that were read in place or in a copy, in any period. It adds those that were replaced, as by
// "sops --in-place", whose access times are lost. Without access times, it returns the inputs.
func (c *Checkout) usedSoFar() (files []string, observed bool) {
	files, observed = c.files.Reads()
	if !observed {
		for file := range c.index.Below(".") {
			if c.inputs.Covers(file.Path) {
				files = append(files, file.Path)
			}
		}
		return files, false
	}
	for _, p := range c.periods {
		files = slices.AppendSeq(files, maps.Keys(p.read))
	}
	for name, duplicate := range c.copies {
		if duplicate.wasRead(name) {
			files = append(files, duplicate.original)
		}
	}
	return append(files, c.files.Replaced()...), true
}
