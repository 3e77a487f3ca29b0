// Package demo sets up the example repository of "gitopsctr demo" for the tools that a machine has. It then plays the
// events of three jobs there. It deploys nothing itself: its caller runs the Action.
package demo

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/examples"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// TofuVersion is the release of OpenTofu that the demo downloads on request.
const TofuVersion = "1.13.14"

// An Example is a repository with the Units infrastructure and app in the environment dev.
type Example struct {
	// Notice is one line that explains how the example does without an installed Terraform, or "".
	Notice string

	files fs.FS
	root  string // the example's directory in files
	// edit is a shell command that changes the infrastructure.
	edit string
	// liveFile is the file in the state directory that stands for the running app.
	liveFile string
	// pinsTofu adds a version file, so that the Terraform driver downloads and verifies OpenTofu, also in the user's later runs.
	pinsTofu bool
}

// Choose returns the example that the programs on the PATH of environ can deploy. mayDownload allows a download of OpenTofu.
func Choose(environ []string, mayDownload bool) (Example, error) {
	has := func(program string) bool {
		_, err := driver.LookPath(environ, program)
		return err == nil
	}
	terraform := Example{
		files:    examples.Quickstart,
		root:     "quickstart",
		edit:     `echo 'resource "terraform_data" "cache" {}' >> infrastructure/main.tf`,
		liveFile: "app.tfstate",
	}
	switch {
	case has("terraform"), has("tofu"):
		return terraform, nil
	case mayDownload:
		terraform.Notice = "Neither terraform nor tofu is on PATH, so the demo downloads OpenTofu " + TofuVersion + "."
		terraform.pinsTofu = true
		return terraform, nil
	case has("sh"):
		return Example{
			Notice:   "Neither terraform nor tofu is on PATH, so the demo deploys Command Units.",
			files:    examples.Commands,
			root:     "commands",
			edit:     "echo cache >> infrastructure/resources.txt",
			liveFile: "app.txt",
		}, nil
	}
	return Example{}, errors.New("the demo needs terraform, tofu or sh on PATH; install one, or add --install-tofu to download OpenTofu")
}

// write creates the example's files in repository. Its Units deploy to the directory state.
func (e Example) write(repository, state string) error {
	err := fs.WalkDir(e.files, e.root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(repository, strings.TrimPrefix(name, e.root))
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		data, err := fs.ReadFile(e.files, name)
		if err != nil {
			return err
		}
		text := strings.ReplaceAll(string(data), examples.StatePlaceholder, filepath.ToSlash(state))
		return os.WriteFile(target, []byte(text), 0o644)
	})
	if err != nil || !e.pinsTofu {
		return err
	}
	return os.WriteFile(filepath.Join(repository, ".opentofu-version"), []byte(TofuVersion+"\n"), 0o644)
}
