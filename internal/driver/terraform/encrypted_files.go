package terraform

import (
	"context"
	"errors"
	"os"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// plaintexts lists the SOPS-encrypted files of the private checkout that were replaced by their decrypted content. They are replaced
// in place, so that the tool reads them under their own names and with their usual precedence.
type plaintexts struct {
	checkout string
	files    []string
}

// decryptFiles decrypts the Unit's var files and backend files. With optionalVariables, a var file that cannot be decrypted is
// emptied instead. The caller must call remove on the result.
func decryptFiles(ctx context.Context, u driver.Unit, s spec, optionalVariables bool) (p plaintexts, err error) {
	p.checkout = u.Checkout.Dir
	dir, err := realModulePath(u.Checkout.Dir, s.Source.Path)
	if err != nil {
		return p, nil //nolint:nilerr // the session reports a missing module
	}
	root, err := os.OpenRoot(u.Checkout.Dir)
	if err != nil {
		return p, err
	}
	defer func() {
		if err = errors.Join(err, root.Close()); err != nil {
			p.remove()
		}
	}()
	for _, name := range slices.Concat(config.AutoVarFiles(root.FS(), dir), s.Terraform.VarFiles, s.Terraform.BackendFiles) {
		file := path.Join(dir, name)
		data, unreadable := root.ReadFile(file) // the session reports a missing file
		if unreadable != nil || !driver.HasCiphertext(data) {
			continue
		}
		plain, err := decryptSettings(ctx, u, name, data)
		if err != nil && optionalVariables && !slices.Contains(s.Terraform.BackendFiles, name) {
			plain = noSettings(name)
			err = nil
		}
		if err != nil {
			return p, err
		}
		p.files = append(p.files, file)
		// The file may be a symbolic link. Remove it first, so that the plaintext does not overwrite the link's target.
		if err := errors.Join(root.Remove(file), root.WriteFile(file, plain, privateFile)); err != nil {
			return p, err
		}
	}
	return p, nil
}

func decryptSettings(ctx context.Context, u driver.Unit, name string, data []byte) ([]byte, error) {
	if format := driver.SopsFormatOf(name, data); format == driver.SopsYAML || format == driver.SopsINI {
		return nil, &driver.Error{Op: "decrypt " + name, Detail: "it is a SOPS file in " + string(format) + " format, which Terraform cannot read",
			Fix: "encrypt a .tfvars or .tfvars.json file, or read single values with fromSops"}
	}
	return u.Decrypt(ctx, name, data)
}

// noSettings returns the content of an empty var file with the given name.
func noSettings(name string) []byte {
	if path.Ext(name) == ".json" {
		return []byte("{}")
	}
	return nil
}

// remove deletes the decrypted files. It ignores errors, because a remaining file is deleted with the run's temporary directory.
func (p plaintexts) remove() {
	if len(p.files) == 0 {
		return
	}
	root, err := os.OpenRoot(p.checkout)
	if err != nil {
		return
	}
	for _, file := range p.files {
		_ = root.Remove(file)
	}
	_ = root.Close()
}
