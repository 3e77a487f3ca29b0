package runner

import (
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
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// A tool that cannot store its state leaves it in a file, which is then all that knows of what was made: another run would
// make everything a second time. So the Unit is held until a person says that the file was dealt with. With leases the
// Unit's lease stays, with the reason, and is seen by every run on every machine. Without leases there is no place in Git for it,
// and the hold is a file in the user's state directory, which only this machine sees. So it is with what a killed run left: its
// lease gives no reason to stay, and is taken over.

// keepDir is where what a Unit's tool leaves for people is kept: the report directory, else a place in the user's state
// directory. "" when there is neither.
func (e *Executor) keepDir(s *environment.Scope, t Task) string {
	switch {
	case t.ReportDir != "":
		return t.ReportDir
	case e.StateDir == "":
		return ""
	}
	return filepath.Join(e.StateDir, "recovery", s.Environment, filepath.FromSlash(t.Unit.Name), e.Now().UTC().Format("20060102T150405Z"))
}

// holdForRecovery keeps a Unit from being run until somebody confirms that what its tool left was dealt with. It returns
// what the report says of that.
func (e *Executor) holdForRecovery(ctx context.Context, s *environment.Scope, h *Lock, t Task, left *driver.Leftover) string {
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	files := strings.Join(left.Files, ", ")
	text := "The Unit needs state recovery: another run would create its resources again."
	if left.Next != "" {
		text += "\nStore the state: " + left.Next
	}
	text += "\nThen release the Unit: " + confirmCommand(s.Environment, t.Unit.Name)
	if e.Controller.WorkflowURL != "" {
		text += "\nThe job's disk goes away with the job: keep the file with actions/upload-artifact in a step with `if: failure() || cancelled()`, see docs/failures.md. It may contain secrets."
	}
	if h.lease != nil {
		host, err := os.Hostname()
		if err != nil {
			host = "its machine"
		}
		if err := s.Leases.Keep(ctx, h.lease, e.Masker.String(fmt.Sprintf("its tool left %s on %s", files, host))); err != nil {
			e.Emit(report.Problem{Severity: report.Warning, Unit: t.Unit.Name,
				Message: "its lease stays, but does not say why: " + err.Error()})
		}
		return text
	}
	err := e.writeLocalHold(s, t.Unit.Name, t.Unit.Metadata.UID, left)
	text += "\nThis Project has no effect leases, so the Unit is blocked only on this machine. Do not run it elsewhere until the state is recovered. Set spec.effectLease in the Project to block every machine."
	if err != nil {
		text += "\nNot even this machine holds it: " + err.Error()
	}
	return text
}

func confirmCommand(environment, unit string) string {
	return fmt.Sprintf("gitopsctr confirm-recovery --environment %s --unit %s --confirm-dealt-with", environment, unit)
}

// localHold is the content of a hold's file.
type localHold struct {
	Unit, Environment, UID string
	Since                  time.Time
	Files                  []string
	Next                   string
}

// localHoldPath is the file that holds a Unit on this machine, for every clone of the remote; "" without state directory.
func (e *Executor) localHoldPath(s *environment.Scope, unit string) string {
	if e.StateDir == "" {
		return ""
	}
	name := document.SHA256Hex([]byte(e.store.Remote.URL() + "\x00" + s.Environment + "\x00" + unit))
	return filepath.Join(e.StateDir, "held", name+".json")
}

func (e *Executor) writeLocalHold(s *environment.Scope, unit, uid string, left *driver.Leftover) error {
	path := e.localHoldPath(s, unit)
	if path == "" {
		return errors.New("there is no directory for the user's state; set HOME or XDG_STATE_HOME")
	}
	next := e.Masker.String(left.Next)
	data, err := json.MarshalIndent(localHold{unit, s.Environment, uid, e.Now().UTC(), left.Files, next}, "", "  ")
	if err != nil {
		return err
	}
	return writePrivate(path, append(data, '\n'))
}

// writePrivate writes a file that only its owner can read. It follows links, because a home directory may be a Git clone.
func writePrivate(path string, data []byte) error {
	return outfile.InheritOwner(path, func() error {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		return os.WriteFile(path, data, 0o600)
	})
}

// readLocalHold reads why this machine holds a Unit, nil when it does not.
func (e *Executor) readLocalHold(s *environment.Scope, unit string) (*localHold, error) {
	path := e.localHoldPath(s, unit)
	if path == "" {
		return nil, nil
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	held := &localHold{}
	if err == nil {
		err = json.Unmarshal(data, held)
	}
	if err != nil {
		return nil, fmt.Errorf("read why Unit %s is held: %w", unit, err)
	}
	return held, nil
}

// holdEverywhere has the lease that a killed run left say why it stays, so that every machine sees what only this one held. The
// hold of this machine stays where there is no such lease.
func (e *Executor) holdEverywhere(ctx context.Context, s *environment.Scope, unit string) error {
	if s.Leases == nil {
		return nil
	}
	held, err := e.readLocalHold(s, unit)
	if err != nil || held == nil {
		return err
	}
	leases, err := e.Leases(ctx, s)
	if err != nil {
		return err
	}
	for _, l := range leases {
		if l.QualifiedName != unit || l.UID != held.UID {
			continue
		}
		if known, _ := e.HolderOf(ctx, l); known != HolderOver {
			return nil
		}
		host, err := os.Hostname()
		if err != nil {
			host = "its machine"
		}
		why := fmt.Sprintf("its tool left %s on %s; store it: %s", strings.Join(held.Files, ", "), host, held.Next)
		if err := s.Leases.Keep(ctx, l, e.Masker.String(why)); err != nil {
			return err
		}
		return os.Remove(e.localHoldPath(s, unit))
	}
	return nil
}

// heldLocally says why this machine holds a Unit, "" when it does not.
func (e *Executor) heldLocally(s *environment.Scope, unit string) (string, error) {
	held, err := e.readLocalHold(s, unit)
	if err != nil || held == nil {
		return "", err
	}
	text := fmt.Sprintf("held since %s, when its tool left %s", held.Since.Format(time.RFC3339), strings.Join(held.Files, ", "))
	if held.Next != "" {
		text += "; store it: " + held.Next
	}
	return text + "; then: " + confirmCommand(s.Environment, unit), nil
}

// reportLocalHolds notes which Units of the environment this machine holds.
func (e *Executor) reportLocalHolds(view *environment.View) error {
	if path := e.localHoldPath(view.Scope, ""); path == "" {
		return nil
	} else if _, err := os.Stat(filepath.Dir(path)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range view.State.Names() {
		reason, err := e.heldLocally(view.Scope, name)
		if err != nil {
			return err
		}
		if reason != "" {
			e.Emit(report.RecoveryNeeded{Unit: name, Reason: reason})
		}
	}
	return nil
}

// keptReason says why a lease stays after its run, "" for any other lease.
func keptReason(environment string, l *resource.EffectLease) string {
	run, why, kept := lease.Kept(l)
	if !kept {
		return ""
	}
	return fmt.Sprintf("held since the run %s: %s; see that run's report for what to do with it; then: %s", run, why,
		confirmCommand(environment, l.QualifiedName))
}

// RequireOurLease refuses to release the lease of another environment whose Unit has the same name on the same lease branch.
func (e *Executor) RequireOurLease(ctx context.Context, s *environment.Scope, l *resource.EffectLease) error {
	heads, err := e.store.Remote.Fetch(ctx, s.Refs.Desired)
	if err != nil {
		return err
	}
	desired := heads[s.Refs.Desired]
	if desired == nil {
		desired = gitstate.EmptySnapshot()
	}
	ours := false
	if desired.Revision() != "" {
		if ours, err = e.LeaseIsOurs(ctx, desired, l); err != nil {
			return err
		}
	}
	if !ours {
		return fmt.Errorf("the lease of Unit %s on %s was not taken for environment %s", l.QualifiedName, s.Leases.Ref(), s.Environment)
	}
	return nil
}

// ConfirmLocally lets a Unit go that this machine holds: what its tool left was dealt with. It is false when this machine holds
// none of this name, which is an error without leases: then nobody else can hold it.
func (e *Executor) ConfirmLocally(s *environment.Scope, unit string) (released bool, err error) {
	path := e.localHoldPath(s, unit)
	err = fs.ErrNotExist
	if path != "" {
		err = os.Remove(path)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist) && s.Leases != nil:
		return false, nil
	case errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("Unit %s is not held on this machine; this Project has no effect leases, so run this command on the machine where the Unit failed", unit)
	case err != nil:
		return false, fmt.Errorf("release Unit %s: %w", unit, err)
	}
	e.Emit(report.RecoveryConfirmed{Unit: unit})
	return true, nil
}
