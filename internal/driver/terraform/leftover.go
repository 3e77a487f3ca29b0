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
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// erroredState is where the tool writes a state that its backend did not take. It is all that knows of what was made.
const erroredState = "errored.tfstate"

// leftovers are the files in the working directory that a tool leaves for people, with what they were when it started.
type leftovers map[string]leftover

type leftover struct {
	size    int64
	changed time.Time
}

func (s *session) leftovers() leftovers {
	found := leftovers{}
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return found
	}
	for _, e := range entries {
		crash := strings.HasPrefix(e.Name(), "crash.") && strings.HasSuffix(e.Name(), ".log")
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() && (crash || e.Name() == erroredState) {
			found[e.Name()] = leftover{info.Size(), info.ModTime()}
		}
	}
	return found
}

// crashed is the exit code of a tool that fell over its own fault.
const crashed = 11

// keepLeftovers keeps what a failed step left in the working directory, which is removed, and says in the error where it is
// and what to do with it. before is what was there when the step started.
func (s *session) keepLeftovers(st step, before leftovers, failure error) error {
	var e *driver.Error
	if failure == nil || !errors.As(failure, &e) {
		return failure
	}
	explained := *e
	if code, ok := driver.ExitCode(failure); ok && code == crashed && st.effects {
		explained.EffectUnknown = true
	}
	var names []string
	for name, now := range s.leftovers() {
		if now != before[name] {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		if explained.EffectUnknown != e.EffectUnknown {
			return &explained
		}
		return failure
	}
	slices.Sort(names)
	left := &driver.Leftover{Blocks: st.effects}
	for _, name := range names {
		path, err := s.keep(name)
		if err != nil {
			explained.Detail += fmt.Sprintf("\n%s could not be kept: %v", name, err)
			explained.EffectUnknown = explained.EffectUnknown || st.effects
			continue
		}
		left.Files = append(left.Files, path)
		if name == erroredState {
			left.Next = s.pushCommand(path)
		}
	}
	if len(left.Files) > 0 {
		explained.Detail += "\n" + s.tool.Name + " left for you, readable by you only: " + strings.Join(left.Files, ", ")
		explained.Leftover = left
	}
	return &explained
}

// keep copies a file to where it outlives the run. A file of that name that is there already is not touched.
func (s *session) keep(name string) (string, error) {
	if s.unit.KeepDir == "" {
		return "", errors.New("there is no directory to keep it in")
	}
	if err := outfile.MkdirAll(s.unit.KeepDir, privateDir, s.unit.ReportTrees...); err != nil {
		return "", err
	}
	in, err := os.Open(filepath.Join(s.dir, name))
	if err != nil {
		return "", err
	}
	defer func() { _ = in.Close() }()
	for n := 1; ; n++ {
		path := filepath.Join(s.unit.KeepDir, name)
		if n > 1 {
			path = filepath.Join(s.unit.KeepDir, fmt.Sprintf("%d.%s", n, name))
		}
		out, err := outfile.CreateNew(path, privateFile, s.unit.ReportTrees...)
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

// pushCommand is the command that stores a kept state in the Unit's backend.
func (s *session) pushCommand(path string) string {
	var b strings.Builder
	if workspace, _ := driver.Lookup(s.env, "TF_WORKSPACE"); workspace != "" {
		b.WriteString("export TF_WORKSPACE=" + shellWord(workspace) + " && ")
	}
	fmt.Fprintf(&b, "git checkout %s && cd %s && %s init", s.spec.SourceRevision, shellWord(s.spec.Path), s.tool.Name)
	for _, entry := range s.spec.backendConfig() {
		b.WriteString(" " + shellWord("-backend-config="+entry))
	}
	fmt.Fprintf(&b, " && %s state push %s", s.tool.Name, shellWord(path))
	return b.String()
}

// shellWord quotes a word for a shell, where that is needed.
func shellWord(word string) string {
	plain := func(r rune) bool {
		return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("-_./=:,@+%", r)
	}
	if word != "" && strings.IndexFunc(word, func(r rune) bool { return !plain(r) }) < 0 {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
