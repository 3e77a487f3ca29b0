package terraform

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// erroredState is the file to which the tool writes the state if it cannot store it in the backend. That file is then the only record
// of the new resources, so it must be saved before the checkout is deleted.
const erroredState = "errored.tfstate"

// A fileStamp holds the size and modification time of a file, to detect that a step has written it.
type fileStamp struct {
	size    int64
	changed time.Time
}

// recoveryFiles lists the unsaved state and the crash logs in dir.
func recoveryFiles(dir string) map[string]fileStamp {
	found := map[string]fileStamp{}
	entries, _ := os.ReadDir(dir) // the tool reports an unreadable directory
	for _, e := range entries {
		crash := strings.HasPrefix(e.Name(), "crash.") && strings.HasSuffix(e.Name(), ".log")
		if !crash && e.Name() != erroredState {
			continue
		}
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			found[e.Name()] = fileStamp{info.Size(), info.ModTime()}
		}
	}
	return found
}

// crashed is the tool's exit code after a panic.
const crashed = 11

// saveRecoveryFiles copies the recovery files that a failed step wrote to the Unit's recovery directory. It returns failure with their
// paths and a remedy added. before lists the recovery files that existed before the step.
func (c *cli) saveRecoveryFiles(st step, before map[string]fileStamp, failure error) error {
	var e *driver.Error
	if !errors.As(failure, &e) {
		return failure
	}
	explained := *e
	if code, ok := driver.ExitCode(failure); ok && code == crashed && st.effects {
		explained.EffectUnknown = true
	}
	var names []string
	for name, now := range recoveryFiles(c.dir) {
		if now != before[name] {
			names = append(names, name)
		}
	}
	if len(names) == 0 && explained.EffectUnknown == e.EffectUnknown {
		return failure
	}
	slices.Sort(names)
	left := &driver.Leftover{Blocks: st.effects}
	for _, name := range names {
		path, err := saveFile(c.unit, c.dir, name)
		if err != nil {
			explained.Detail += fmt.Sprintf("\n%s could not be saved: %v", name, err)
			explained.EffectUnknown = explained.EffectUnknown || st.effects
			continue
		}
		left.Files = append(left.Files, path)
		if name == erroredState {
			left.Next = c.pushCommand(path)
		}
	}
	if len(left.Files) > 0 {
		explained.Detail += "\n" + c.tool.Name + " left recovery files, saved with mode 0600: " + strings.Join(left.Files, ", ")
		explained.Leftover = left
	}
	return &explained
}

// saveFile copies a file to the Unit's recovery directory without overwriting an earlier one.
func saveFile(u driver.Unit, dir, name string) (string, error) {
	if u.KeepDir == "" {
		return "", errors.New("there is no recovery directory")
	}
	if err := outfile.MkdirAll(u.KeepDir, privateDir, u.ReportTrees...); err != nil {
		return "", err
	}
	in, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return "", err
	}
	defer func() { _ = in.Close() }()
	for n := 1; ; n++ {
		path := filepath.Join(u.KeepDir, name)
		if n > 1 {
			path = filepath.Join(u.KeepDir, fmt.Sprintf("%d.%s", n, name))
		}
		out, err := outfile.CreateNew(path, privateFile, u.ReportTrees...)
		if errors.Is(err, os.ErrExist) {
			continue
		}
		if err != nil {
			return "", err
		}
		_, err = io.Copy(out, in)
		return path, errors.Join(err, out.Sync(), out.Close())
	}
}

// pushCommand returns the command that uploads a saved state to the Unit's backend.
func (c *cli) pushCommand(path string) string {
	var b strings.Builder
	if workspace, _ := driver.Lookup(c.env, "TF_WORKSPACE"); workspace != "" {
		b.WriteString("export TF_WORKSPACE=" + wording.ShellWord(workspace) + " && ")
	}
	fmt.Fprintf(&b, "git checkout %s && cd %s && ", c.spec.Source.Revision, wording.ShellWord(c.spec.Source.Path))
	if unit := c.spec.Terraform.generatedUnit(); unit != "" {
		b.WriteString("terragrunt stack generate && cd " + wording.ShellWord(unit) + " && ")
	}
	if c.spec.Terraform.Terragrunt != nil {
		return b.String() + "TG_TF_PATH=" + c.tool.Name + " terragrunt state push " + wording.ShellWord(path)
	}
	b.WriteString(c.tool.Name + " init")
	for _, entry := range c.spec.Terraform.backendConfig() {
		b.WriteString(" " + wording.ShellWord("-backend-config="+entry))
	}
	fmt.Fprintf(&b, " && %s state push %s", c.tool.Name, wording.ShellWord(path))
	return b.String()
}
