package demo

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// NextSteps returns the commands that a user can try after the deployment. program is the result of [Workspace.KeepProgram].
func (w *Workspace) NextSteps(program string) string {
	return fmt.Sprintf(`The environment dev is deployed. Its desired state and Receipts are branches:

  cd %[1]s
  git --git-dir ../remote.git log --oneline --all
  %[2]s get receipt app -e dev -o yaml

To deploy a change, run:

  %[3]s
  git commit --all --message "Add a cache" && git push
  %[2]s converge -e dev
`, wording.ShellWord(w.Repository), wording.ShellWord(program), w.example.edit)
}

// KeepProgram returns a path that starts this program from the clone after the demo has ended. "go run" deletes its executable, so
// that one is linked or copied into the workspace.
func (w *Workspace) KeepProgram() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	builtByGoRun := strings.Contains(self, "go-build")
	if !builtByGoRun {
		return self, nil
	}
	name := "gitopsctr" + platform.ProgramSuffix
	return "../" + name, linkOrCopy(self, filepath.Join(w.dir, name))
}

// linkOrCopy creates a hard link to a program, or a copy if the target is on another file system.
func linkOrCopy(program, target string) error {
	if os.Link(program, target) == nil {
		return nil
	}
	in, err := os.Open(program)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
