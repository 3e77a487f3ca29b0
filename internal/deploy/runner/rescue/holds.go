// Package rescue keeps a state that a tool could not store, and blocks its Unit until an operator confirms the recovery. Another
// run would create the resources again.
//
// With effect leases, the lease stays and blocks every machine. Otherwise the hold is a file that only this machine sees.
package rescue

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
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Holds blocks the Units that need state recovery.
type Holds struct {
	// StateDir is the user's state directory, or "".
	StateDir string
	Leases   *leases.Inspector
	Masker   *driver.Masker
	Emit     func(report.Event)
	Now      func() time.Time
}

// KeepDir returns a directory for the files that a Unit's tool leaves, or "" without a state directory.
func (h *Holds) KeepDir(s *environment.Scope, unit string) string {
	if h.StateDir == "" {
		return ""
	}
	return filepath.Join(h.StateDir, "recovery", s.Environment, filepath.FromSlash(unit), h.Now().UTC().Format("20060102T150405Z"))
}

// Add blocks a Unit until its recovery is confirmed, and returns the instructions. l is nil without leases.
func (h *Holds) Add(ctx context.Context, s *environment.Scope, l *resource.EffectLease, u *observed.Unit, left *driver.Leftover) string {
	ctx, cancel := pause.AfterEffect(ctx)
	defer cancel()
	files := strings.Join(left.Files, ", ")
	text := "The Unit needs state recovery: another run would create its resources again."
	if left.Next != "" {
		text += "\nStore the state: " + left.Next
	}
	text += "\nThen release the Unit: " + leases.ConfirmCommand(s.Environment, u.Name)
	if h.Leases.RunURL != "" {
		text += "\nThe job's disk goes away with the job: keep the file with actions/upload-artifact in a step with `if: failure() || cancelled()`, see docs/guides/troubleshooting.md. It may contain secrets." +
			"\nDownload that artifact before you re-run the workflow: a re-run makes it inaccessible."
	}
	if l != nil {
		if err := s.Leases.Keep(ctx, l, h.Masker.String(fmt.Sprintf("its tool left %s on %s", files, hostname()))); err != nil {
			h.Emit(report.Problem{Severity: report.Warning, Unit: u.Name,
				Message: "its lease stays, but does not say why: " + err.Error()})
		}
		return text
	}
	err := h.writeLocalHold(s, u.Name, u.Metadata.UID, left)
	text += "\nThis Project has no effect leases, so the Unit is blocked only on this machine. Do not run it elsewhere until the state is recovered. Set spec.effectLease in the Project to block every machine."
	if err != nil {
		text += "\nIt could not be blocked on this machine: " + err.Error()
	}
	return text
}

// localHold is the content of a hold's file.
type localHold struct {
	Unit, Environment, UID string
	Since                  time.Time
	Files                  []string
	Next                   string
}

// localHoldPath is the file that holds a Unit on this machine, for every clone of the remote; "" without state directory.
func (h *Holds) localHoldPath(s *environment.Scope, unit string) string {
	if h.StateDir == "" {
		return ""
	}
	name := document.SHA256Hex([]byte(h.Leases.Store.Remote.URL() + "\x00" + s.Environment + "\x00" + unit))
	return filepath.Join(h.StateDir, "held", name+".json")
}

func (h *Holds) writeLocalHold(s *environment.Scope, unit, uid string, left *driver.Leftover) error {
	path := h.localHoldPath(s, unit)
	if path == "" {
		return errors.New("there is no directory for the user's state; set HOME or XDG_STATE_HOME")
	}
	return localHold{unit, s.Environment, uid, h.Now().UTC(), left.Files, h.Masker.String(left.Next)}.write(path)
}

func hostname() string {
	host, _ := os.Hostname()
	return cmp.Or(host, "its machine")
}

// write stores the hold in a private file. It follows links, because a home directory may be a Git clone.
func (l localHold) write(path string) error {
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

// readLocalHold reads why this machine holds a Unit, nil when it does not.
func (h *Holds) readLocalHold(s *environment.Scope, unit string) (*localHold, error) {
	path := h.localHoldPath(s, unit)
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

// Share moves a local hold to the lease of the killed run, if that exists, so that every machine sees it.
func (h *Holds) Share(ctx context.Context, s *environment.Scope, unit string) error {
	if s.Leases == nil {
		return nil
	}
	held, err := h.readLocalHold(s, unit)
	if err != nil || held == nil {
		return err
	}
	all, err := h.Leases.List(ctx, s)
	if err != nil {
		return err
	}
	for _, l := range all {
		if l.QualifiedName != unit || l.UID != held.UID {
			continue
		}
		if known, _ := h.Leases.HolderOf(ctx, l); known != leases.HolderOver {
			return nil
		}
		why := fmt.Sprintf("its tool left %s on %s; store it: %s", strings.Join(held.Files, ", "), hostname(), held.Next)
		if err := s.Leases.Keep(ctx, l, h.Masker.String(why)); err != nil {
			return err
		}
		return os.Remove(h.localHoldPath(s, unit))
	}
	return nil
}

// Reason explains a Unit's local hold, or returns "".
func (h *Holds) Reason(s *environment.Scope, unit string) (string, error) {
	held, err := h.readLocalHold(s, unit)
	if err != nil || held == nil {
		return "", err
	}
	text := fmt.Sprintf("held since %s, when its tool left %s", held.Since.Format(time.RFC3339), strings.Join(held.Files, ", "))
	if held.Next != "" {
		text += "; store it: " + held.Next
	}
	return text + "; then: " + leases.ConfirmCommand(s.Environment, unit), nil
}

// Report notes which Units of the environment this machine holds.
func (h *Holds) Report(view *environment.View) error {
	if path := h.localHoldPath(view.Scope, ""); path == "" {
		return nil
	} else if _, err := os.Stat(filepath.Dir(path)); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range view.State.Names() {
		reason, err := h.Reason(view.Scope, name)
		if err != nil {
			return err
		}
		if reason != "" {
			h.Emit(report.Notef("HELD", "%s: %s", name, reason))
		}
	}
	return nil
}

// Confirm removes a Unit's local hold. A missing hold is an error only in a Project without leases.
func (h *Holds) Confirm(s *environment.Scope, unit string) (released bool, err error) {
	path := h.localHoldPath(s, unit)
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
	h.Emit(report.Notef("RELEASED", "%s: the next run resumes it", unit))
	return true, nil
}
