// Package unsavedstate keeps a state that a tool could not store, and blocks its Unit until an operator confirms the recovery. Another
// run would create the resources again.
//
// With effect leases, the lease stays and blocks every machine. Otherwise the block is a file that only this machine sees.
package unsavedstate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Blocks keeps Units that need state recovery from running.
type Blocks struct {
	// StateDir is the user's state directory, or "".
	StateDir string
	// Artifacts lists the artifacts of a workflow run. It is nil without a forge.
	Artifacts func(ctx context.Context, run int64) ([]forge.Artifact, error)
	Leases    *leases.Inspector
	Masker    *driver.Masker
	Emit      func(report.Event)
	Now       func() time.Time
}

var errNoStateDir = errors.New("there is no directory for the user's state; set HOME or XDG_STATE_HOME")

// KeepDir returns a directory for the files that a Unit's tool leaves, or "" without a state directory.
func (b *Blocks) KeepDir(s *environment.Scope, unit string) string {
	if b.StateDir == "" {
		return ""
	}
	return filepath.Join(b.StateDir, keptDir, s.Environment, filepath.FromSlash(unit), b.Now().UTC().Format("20060102T150405Z"))
}

// Add blocks a Unit until its recovery is confirmed, and returns the instructions. l is nil without leases. There are remedies
// only if the lease has recorded the block, because they may run on another machine.
func (b *Blocks) Add(ctx context.Context, s *environment.Scope, l *records.EffectLease, u *observed.Unit,
	left *driver.Leftover) (instructions string, remedies []remedy.Remedy) {
	ctx, cancel := pause.WithGracePeriod(ctx)
	defer cancel()
	files := strings.Join(left.Files, ", ")
	text := "The Unit needs state recovery: another run would create its resources again."
	if left.Next != "" {
		text += "\nStore the state: " + left.Next
	}
	text += "\nThen release the Unit: " + confirmCommand(s.Environment, u.Name)
	if b.Leases.RunURL != "" {
		text += "\nThe job's disk goes away with the job: keep the file as an artifact, on GitHub with actions/upload-artifact in a step with `if: failure() || cancelled()`, see docs/guides/troubleshooting.md. It may contain secrets." +
			"\nDownload that artifact before you re-run the workflow: a re-run makes it inaccessible."
	}
	if l != nil {
		kept, err := s.Leases.Keep(ctx, l, b.Masker.String(fmt.Sprintf("its tool left %s on %s", files, hostname())), left.State)
		if err != nil {
			b.Emit(report.Explain("this Unit stays locked, and the reason was not recorded").Quoting(err.Error()).UnitProblem(report.Warning, u.Name))
		}
		if kept == nil {
			return text, nil
		}
		return text, leases.Facts(s.Environment, kept).StateRecovery()
	}
	err := b.writeLocalBlock(s, u.Name, u.Metadata.UID, left)
	text += "\nThis Project has no effect leases, so the Unit is blocked only on this machine. Do not run it elsewhere until the state is recovered. Set spec.effectLease in the Project to block every machine."
	if err != nil {
		text += "\nIt could not be blocked on this machine: " + err.Error()
	}
	return text, nil
}

// localBlock is the content of a block's file.
type localBlock struct {
	Unit, Environment, UID string
	Since                  time.Time
	Files                  []string
	Next                   string
}

// localBlockPath returns the path of the file that blocks a Unit on this machine, or "" without a state directory. All
// clones of the remote share it.
func (b *Blocks) localBlockPath(s *environment.Scope, unit string) string {
	if b.StateDir == "" {
		return ""
	}
	name := document.SHA256Hex([]byte(b.Leases.Store.Remote.URL() + "\x00" + s.Environment + "\x00" + unit))
	return filepath.Join(b.StateDir, "held", name+".json")
}

func (b *Blocks) writeLocalBlock(s *environment.Scope, unit, uid string, left *driver.Leftover) error {
	path := b.localBlockPath(s, unit)
	if path == "" {
		return errNoStateDir
	}
	return localBlock{unit, s.Environment, uid, b.Now().UTC(), left.Files, b.Masker.String(left.Next)}.write(path)
}

func hostname() string {
	host, _ := os.Hostname() // the name is only for a message
	return cmp.Or(host, "its machine")
}

// write stores the block in a private file. It follows links, because a home directory may be a Git clone.
func (l localBlock) write(path string) error {
	data, err := json.MarshalIndent(l, "", "  ")
	if err != nil {
		return err
	}
	return outfile.InheritOwner(path, func() error {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		return os.WriteFile(path, append(data, '\n'), 0o600)
	})
}

// readLocalBlock returns the Unit's block on this machine, or nil if it has none.
func (b *Blocks) readLocalBlock(s *environment.Scope, unit string) (*localBlock, error) {
	path := b.localBlockPath(s, unit)
	if path == "" {
		return nil, nil
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read why Unit %s is blocked: %w", unit, err)
	}
	block := &localBlock{}
	if err := json.Unmarshal(data, block); err != nil {
		return nil, fmt.Errorf("read why Unit %s is blocked: %w", unit, err)
	}
	return block, nil
}

// Share moves a Unit's local block to the lease that its killed run left, so that every machine sees the block. It does
// nothing without such a lease.
func (b *Blocks) Share(ctx context.Context, s *environment.Scope, unit string) error {
	if s.Leases == nil {
		return nil
	}
	block, err := b.readLocalBlock(s, unit)
	if err != nil || block == nil {
		return err
	}
	all, err := b.Leases.List(ctx, s)
	if err != nil {
		return err
	}
	for _, l := range all {
		if l.QualifiedName != unit || l.UID != block.UID {
			continue
		}
		if known, _ := b.Leases.HolderOf(ctx, l); known != leases.HolderEnded {
			return nil
		}
		why := fmt.Sprintf("its tool left %s on %s; store it: %s", strings.Join(block.Files, ", "), hostname(), block.Next)
		if _, err := s.Leases.Keep(ctx, l, b.Masker.String(why), driver.UnsavedState{}); err != nil {
			return err
		}
		return os.Remove(b.localBlockPath(s, unit))
	}
	return nil
}

// Reason explains a Unit's local block, or returns nil.
func (b *Blocks) Reason(s *environment.Scope, unit string) (reason.List, error) {
	block, err := b.readLocalBlock(s, unit)
	if err != nil || block == nil {
		return nil, err
	}
	why := reason.List{{Kind: reason.UnsavedState, Detail: block.Since.Format(time.RFC3339), Names: block.Files}}
	if block.Next != "" {
		why = why.And(reason.StoreState.With(block.Next))
	}
	return why.And(reason.ConfirmRecovery.Of(reason.Lease{Environment: s.Environment, Unit: unit})), nil
}

// Confirm removes a Unit's local block. A missing block is an error only in a Project without leases.
func (b *Blocks) Confirm(s *environment.Scope, unit string) (released bool, err error) {
	path := b.localBlockPath(s, unit)
	err = fs.ErrNotExist
	if path != "" {
		err = os.Remove(path)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist) && s.Leases != nil:
		return false, nil
	case errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("Unit %s needs no state recovery on this machine; this Project has no effect leases, so run this command on the machine where the Unit failed", unit)
	case err != nil:
		return false, fmt.Errorf("release Unit %s: %w", unit, err)
	}
	b.Emit(report.Notef("RELEASED", "%s: the next run resumes it", unit))
	return true, nil
}

// confirmCommand returns the command that releases a Unit after state recovery.
func confirmCommand(environment, unit string) string {
	return remedy.Remedy{Operation: remedy.ConfirmRecovery, Environment: environment, Name: unit}.Command()
}
