package tools

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestVersionFileMustPinOneExactVersion(t *testing.T) {
	t.Parallel()
	type files = map[string]string
	both := files{"app/.terraform-version": "1.11.4", "app/.opentofu-version": "1.9.0"}
	for name, test := range map[string]struct {
		files                  files
		product                Product
		want, warning, failure string
	}{
		"an exact version":            {files: files{"app/.terraform-version": "v1.11.4 # pinned\n"}, want: "1.11.4"},
		"a range":                     {files: files{"app/.terraform-version": "~> 1.11"}, failure: `app/.terraform-version asks for Terraform "~> 1.11", which is not an exact version`},
		"a range in a parent":         {files: files{".terraform-version": "latest"}, warning: `"latest", which is not an exact version`},
		"both tools":                  {files: both, failure: "both app/.terraform-version and app/.opentofu-version are given"},
		"both tools, and a choice":    {files: both, product: OpenTofu, want: "1.9.0"},
		"both tools in a shared file": {files: files{"app/.tool-versions": "terraform 1.11.4\nopentofu 1.9.0"}, warning: "app/.tool-versions lists both tools"},
	} {
		tree := fstest.MapFS{}
		for name, text := range test.files {
			tree[name] = &fstest.MapFile{Data: []byte(text)}
		}
		pin, err := FindVersionFile(tree, "app", test.product)
		if (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want the error %q, got %v", name, test.failure, err)
		}
		if pin.Version != test.want || (pin.Ignored == nil) != (test.warning == "") || !strings.Contains(fmt.Sprint(pin.Ignored), test.warning) {
			t.Errorf("%s: want the version %q and the warning %q, got %+v", name, test.want, test.warning, pin)
		}
	}
}

// pretendInstaller downloads nothing.
type pretendInstaller struct{}

func (pretendInstaller) Install(_ context.Context, product Product, version string) (string, error) {
	return "downloaded " + string(product) + " " + version, nil
}

func TestAnotherVersionThanThePinnedOneNeverRuns(t *testing.T) {
	t.Parallel()
	bin := t.TempDir()
	inPath := filepath.Join(bin, "terraform")
	gittest.Program(t, inPath, "#!/bin/sh\necho '{\"terraform_version\": \"1.11.4\"}'\n")
	env := []string{"PATH=" + bin}
	for name, test := range map[string]struct {
		pin           Pin
		installer     Installer
		want, failure string
	}{
		"the version in PATH": {pin: Pin{Product: Terraform, Version: "1.11.4"}, want: inPath},
		"a download":          {pin: Pin{Product: Terraform, Version: "1.12.0"}, installer: pretendInstaller{}, want: "downloaded terraform 1.12.0"},
		"no downloads":        {pin: Pin{Product: Terraform, Version: "1.12.0"}, failure: "asks for version 1.12.0; PATH has 1.11.4, and downloads are disabled"},
		"the other tool":      {pin: Pin{Product: OpenTofu, Version: "1.11.4"}, failure: "PATH has none, and downloads are disabled"},
	} {
		got, err := NewFinder(Options{Env: env, Installer: test.installer}).Find(t.Context(), env, bin, test.pin)
		if got.Path != test.want || (err != nil) != (test.failure != "") || !strings.Contains(fmt.Sprint(err), test.failure) {
			t.Errorf("%s: want %q and the error %q, got %q and %v", name, test.want, test.failure, got.Path, err)
		}
	}
}
