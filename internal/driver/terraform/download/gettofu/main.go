// Gettofu downloads and verifies OpenTofu as the Terraform driver does. hack/test.sh runs it on a machine without Terraform.
//
//	gettofu [-mirror URL] [-key FILE] VERSION OUTPUT
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/download"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

func main() {
	mirror := flag.String("mirror", "", "site that serves api.json and vVERSION/ARTIFACT, in place of OpenTofu's")
	keyFile := flag.String("key", "", "file with the armored key that signs the mirror's checksums, in place of OpenTofu's")
	flag.Parse()
	if flag.NArg() != 2 {
		fmt.Fprintln(os.Stderr, "usage: gettofu [-mirror URL] [-key FILE] VERSION OUTPUT")
		os.Exit(2)
	}
	if err := run(*mirror, *keyFile, flag.Arg(0), flag.Arg(1)); err != nil {
		fmt.Fprintln(os.Stderr, "cannot download OpenTofu:", err)
		os.Exit(1)
	}
}

// run writes the program to output, which appears only after the verification.
func run(mirror, keyFile, version, output string) error {
	releases := download.Releases{Dir: filepath.Dir(output)}
	if mirror != "" {
		releases.OpenTofu.APIURL = mirror + "/api.json"
		releases.OpenTofu.DownloadTemplate = mirror + "/v{{ .Version }}/{{ .Artifact }}"
	}
	if keyFile != "" {
		key, err := os.ReadFile(keyFile)
		if err != nil {
			return err
		}
		releases.OpenTofu.PublicKey = string(key)
	}
	program, err := releases.Install(context.Background(), tools.OpenTofu, version)
	if err != nil {
		return err
	}
	return errors.Join(os.Rename(program, output), os.RemoveAll(filepath.Dir(program)))
}
