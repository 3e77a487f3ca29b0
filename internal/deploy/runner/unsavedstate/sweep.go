package unsavedstate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A tool may outlive a killed run and leave an unsaved state in its checkout. Each run therefore leaves a note beside the checkout,
// which a later run reads before it removes both.

// An effectNote describes a driver run in progress.
type effectNote struct {
	Unit, Environment, UID string
	// Source is the checkout, and Keep the destination of an unsaved state.
	Source, Keep string
	// Block is the path of the local block, or "".
	Block string `json:"Hold"`
	// Commit and Path identify the source.
	Commit, Path string
}

const effectNoteName = "effect.json"

// unsavedState is where terraform and OpenTofu write a state that they could not store.
const unsavedState = "errored.tfstate"

// NoteRun writes the note into the directory that holds the Unit's checkout, if it has one.
func (b *Blocks) NoteRun(s *environment.Scope, u driver.Unit, src *resource.Source) error {
	if src == nil {
		return nil
	}
	note := effectNote{
		Unit: u.QualifiedName, Environment: s.Environment, UID: u.UID, Source: u.Checkout.Dir, Keep: u.KeepDir,
		Block: b.localBlockPath(s, u.QualifiedName), Commit: src.Revision, Path: resource.AppliedPath(u.Spec),
	}
	data, err := json.Marshal(note)
	if err != nil {
		return err
	}
	path := filepath.Join(filepath.Dir(u.Checkout.Dir), effectNoteName)
	if err := os.WriteFile(path+".new", data, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path) // atomic, in case the run is killed
}

// Sweep rescues the unsaved states that a killed run left in dir, blocks their Units and returns a warning for each. dir
// holds one checkout, or several in subdirectories named unit-*. After an error the caller must not remove dir.
func Sweep(dir string, now time.Time) ([]report.Problem, error) {
	notes, err := fs.Glob(os.DirFS(dir), "unit-*/"+effectNoteName)
	if err != nil {
		return nil, err
	}
	var problems []report.Problem
	for _, name := range append(notes, effectNoteName) {
		var note effectNote
		data, err := os.ReadFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return problems, fmt.Errorf("read the note of a killed run: %w", err)
		}
		if err := json.Unmarshal(data, &note); err != nil {
			return problems, fmt.Errorf("read the note of a killed run: %w", err)
		}
		state := note.findState()
		if state == "" {
			continue
		}
		problem, err := note.rescue(state, now)
		if err != nil {
			return problems, fmt.Errorf("a killed run of Unit %s left a state that its backend did not take in %s, and it could not be kept elsewhere: %w", note.Unit, state, err)
		}
		problems = append(problems, problem)
	}
	return problems, nil
}

// findState returns the path of an unsaved state, or "". Terragrunt runs the tool in a cache below the Unit's directory.
func (n effectNote) findState() string {
	dir := filepath.Join(n.Source, n.Path)
	state := filepath.Join(dir, unsavedState)
	if info, err := os.Lstat(state); !errors.Is(err, fs.ErrNotExist) && (err != nil || info.Mode().IsRegular()) {
		return state
	}
	found := ""
	// The callback skips unreadable entries, so the walk returns no error.
	_ = filepath.WalkDir(filepath.Join(dir, ".terragrunt-cache"), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == unsavedState && entry.Type().IsRegular() {
			found = path
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// rescue copies an unsaved state to the Keep directory, blocks the Unit and returns the warning with the remedy.
func (n effectNote) rescue(state string, now time.Time) (report.Problem, error) {
	if n.Keep == "" {
		return report.Problem{}, errNoStateDir
	}
	kept := filepath.Join(n.Keep, "killed-"+now.UTC().Format("20060102T150405.000000000Z")+"."+unsavedState)
	if err := outfile.InheritOwner(kept, func() error { return copyPrivate(state, kept) }); err != nil {
		return report.Problem{}, err
	}
	next := fmt.Sprintf("git checkout %s, init in %s with the Unit's backend, and terraform state push %s", n.Commit, n.Path, kept)
	fix := "store it: " + next
	if n.Block != "" {
		if err := (localBlock{n.Unit, n.Environment, n.UID, now.UTC(), []string{kept}, next}).write(n.Block); err != nil {
			return report.Problem{}, err
		}
		fix += "; the Unit is blocked until then: " + confirmCommand(n.Environment, n.Unit)
	} else {
		fix += "; do that before another run applies the Unit"
	}
	return report.Problem{Severity: report.Warning, Unit: n.Unit,
		Message: "a run for " + n.Environment + " was killed, and its tool left a state that the backend did not take: " + kept, Fix: fix}, nil
}

// copyPrivate copies a file to a new one that only its owner can read.
func copyPrivate(from, to string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close())
}
