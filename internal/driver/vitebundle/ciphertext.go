package vitebundle

import (
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkCiphertext refuses a build into which Vite has copied a value of a SOPS-encrypted .env file. dist is the build's
// output directory, and output its name.
func checkCiphertext(dist fs.FS, output string) error {
	return fs.WalkDir(dist, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !slices.Contains([]string{".js", ".mjs", ".html"}, path.Ext(name)) {
			return err
		}
		data, err := fs.ReadFile(dist, name)
		if err != nil {
			return err
		}
		if driver.HasBareCiphertext(data) {
			return &driver.Error{Op: "pack the bundle", Detail: path.Join(output, name) + " has SOPS ciphertext as a value",
				Fix: "a bundle is public, so set its VITE_ variables in spec.env or in a plain .env file"}
		}
		return nil
	})
}
