package tools

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestCheckTakeover(t *testing.T) {
	t.Parallel()
	receipt := func(tool string) driver.Previous { return driver.Previous{Result: document.NewMap(), Tool: tool} }
	for _, test := range []struct {
		name, runs, lockOf string
		previous           driver.Previous
		want               string
	}{
		{name: "a new Unit without a lock file", runs: "tofu"},
		{name: "with its own lock file", runs: "tofu", lockOf: "opentofu"},
		{name: "with that of a private registry", runs: "tofu", lockOf: "example"},
		{name: "with Terraform's", runs: "tofu", lockOf: "terraform", want: "Terraform wrote the lock file of this module, and OpenTofu"},
		{name: "with OpenTofu's", runs: "terraform", lockOf: "opentofu", want: "OpenTofu wrote the lock file of this module, and Terraform"},
		{name: "a Receipt of Terraform", runs: "tofu", previous: receipt("terraform 1.11.4"), want: "Terraform last deployed this Unit"},
		{name: "a Receipt of OpenTofu", runs: "terraform", lockOf: "opentofu", previous: receipt("tofu 1.13.0"), want: "OpenTofu last deployed this Unit"},
		{name: "a switch by the lock file", runs: "tofu", lockOf: "opentofu", previous: receipt("terraform 1.11.4")},
		{name: "its own Receipt beside an old lock file", runs: "tofu", lockOf: "terraform", previous: receipt("tofu 1.13.0")},
		{name: "a Receipt that names no tool", runs: "tofu", lockOf: "terraform", previous: receipt("")},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			module := t.TempDir()
			if test.lockOf != "" {
				lock := `provider "registry.` + test.lockOf + `.test/acme/x" {}`
				if err := os.WriteFile(filepath.Join(module, LockFile), []byte(lock), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			got := ""
			if err := At(nil, test.runs).CheckTakeover(module, test.previous); err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
				t.Errorf("want the error %q, got %q", test.want, got)
			}
		})
	}
}

func TestOpenTofuUnderTheNameTerraformTakesNothingOver(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	link := filepath.Join(dir, "terraform")
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "tofu"), nil, 0o600), os.Symlink("tofu", link)); err != nil {
		t.Fatal(err)
	}
	if err := At(nil, link).CheckTakeover(dir, driver.Previous{Result: document.NewMap(), Tool: "tofu 1.13.0"}); err != nil {
		t.Errorf("want no error, got %v", err)
	}
}
