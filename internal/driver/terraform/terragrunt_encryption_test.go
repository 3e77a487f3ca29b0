package terraform_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

const (
	passphrase = "the passphrase of this test"
	// keyOfPassphrase is the key provider and the method m for the variable passphrase. OpenTofu runs its key provider several times in
	// each command, and pbkdf2 is slow by design.
	keyOfPassphrase = `
    key_provider "external" "k" {
      command = ["sh", "-c", "echo \"$1\"; cat >/dev/null; echo \"$2\"", "sh",
        jsonencode({ magic = "OpenTofu-External-Key-Provider", version = 1 }),
        jsonencode({ keys = { for use in ["encryption_key", "decryption_key"] : use => base64encode(md5(var.passphrase)) } })]
    }
    method "aes_gcm" "m" { keys = key_provider.external.k }
`
	// encryptedModule takes the passphrase of its state from a variable.
	encryptedModule = `variable "passphrase" {}
terraform {
  encryption {` + keyOfPassphrase + `
    state { method = method.aes_gcm.m }
  }
}
`
	passphraseInput = "inputs = { passphrase = get_env(\"PASSPHRASE\") }\n"
)

// The unit reads db and vault, and db reads vault too. The module of vault encrypts its state, and a generate block that of db.
func TestTerragruntReadsEncryptedDependencies(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	tofu := needProgram(t, "tofu")
	const onVault = "dependency \"vault\" { config_path = \"../vault\" }\n"
	f := newTerragruntFixture(t, onVault+dependencyOn("../db", `mock_outputs = { id = "mock-id" }`)+
		`inputs = { v = "${dependency.d.outputs.id} ${dependency.vault.outputs.id}" }`)
	root := filepath.Dir(f.Module)
	remoteState := func(name string) string {
		return strings.ReplaceAll(readFile(t, filepath.Join(root, "net", "terragrunt.hcl")), "net.tfstate", name+".tfstate")
	}
	f.write(map[string]string{
		"../vault/terragrunt.hcl": remoteState("vault") + passphraseInput,
		"../vault/main.tf": backendBlock + encryptedModule + "output \"id\" { value = \"vault-id\" }\n" +
			"output \"token\" {\n  value = \"the-secret-token\"\n  sensitive = true\n}\n",
		"../db/terragrunt.hcl": remoteState("db") + onVault + strings.Replace(passphraseInput, "{", "{ vault = dependency.vault.outputs.id,", 1) +
			fmt.Sprintf("generate \"encryption\" {\npath = \"encryption.tf\"\nif_exists = \"overwrite\"\ncontents = %q\n}\n", encryptedModule),
		"../db/main.tf": backendBlock + "variable \"vault\" {}\noutput \"id\" { value = \"db-of-${var.vault}\" }\n",
	})
	// reconcile deploys one directory, in a checkout in which no other has been initialized.
	reconcile := func(dir, passphrase string) error {
		for _, name := range []string{"vault", "db", filepath.Base(f.Module)} {
			if err := os.RemoveAll(filepath.Join(root, name, tgrun.CacheDir)); err != nil {
				t.Fatal(err)
			}
		}
		d := newDriver(t, func(o *terraform.Options) { o.Tool, o.Env = tofu, append(o.Env, "PASSPHRASE="+passphrase) })
		u := f.with(terragruntSpec)
		u.Spec = u.Spec.WithAt("/source/path", document.NewString(dir))
		_, err := d.Reconcile(t.Context(), u)
		return err
	}
	for _, dir := range []string{"vault", "db", filepath.Base(f.Module)} {
		if err := reconcile(dir, passphrase); err != nil {
			t.Fatalf("%s: %v\n%s", dir, err, f.Log)
		}
	}
	if !strings.Contains(f.stateText(), "db-of-vault-id vault-id") || strings.Contains(f.Log.String(), "the-secret-token") {
		t.Errorf("want both outputs in the state, and no secret in the log:\n%s\n%s", f.stateText(), f.Log)
	}

	if err := reconcile("db", "another long passphrase"); err == nil || !strings.Contains(err.Error(), "decryption failed") {
		t.Errorf("want OpenTofu's error for a wrong passphrase, got %v", err)
	}
}
