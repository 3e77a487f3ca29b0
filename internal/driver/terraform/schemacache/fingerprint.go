package schemacache

import (
	"crypto/sha256"
	"fmt"
	"os"
)

// A Fingerprint identifies the files that init verifies against each other: a module's configuration, its lock file and its provider
// packages. A tool that reattaches does not repeat these checks. If other programs run between init and Open, as Terragrunt's hooks
// do, the caller must therefore compare fingerprints. The zero value matches no module.
type Fingerprint [sha256.Size]byte

// Fingerprint returns the present fingerprint of the module, or the zero value if its files cannot be read.
func (m Module) Fingerprint() Fingerprint {
	lock, err := os.ReadFile(m.lockFile())
	if err != nil {
		return Fingerprint{}
	}
	text := fmt.Appendf(nil, "%x\n", sha256.Sum256(lock))
	for _, p := range installedProviders(m) {
		text = fmt.Appendf(text, "%q %x\n", p.executable, p.stamp)
	}
	if m.eachSource(func(source []byte) { text = fmt.Appendf(text, "%x\n", sha256.Sum256(source)) }) != nil {
		return Fingerprint{}
	}
	return sha256.Sum256(text)
}

// Matches reports whether a module still has the fingerprint.
func (f Fingerprint) Matches(m Module) bool { return f != Fingerprint{} && f == m.Fingerprint() }
