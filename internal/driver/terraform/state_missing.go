package terraform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkStateExists refuses a plan that starts from nothing although the Unit has a Receipt. An apply would create every
// resource twice, and a teardown would leave them all behind.
func (s *session) checkStateExists(ctx context.Context, p *plan) error {
	u := s.unit
	if u.Previous == nil || u.Rebuild || p.found || !p.destroy && p.changes.Create == 0 {
		return nil
	}
	if !isEmpty(u.Previous.Get("outputs")) && s.stateHasOutputs(ctx) {
		return nil
	}
	header, err := s.pullState(ctx)
	if err != nil || !s.stateIsMissing(header, p) {
		return err
	}
	consequence := "every resource would be created again"
	override := fmt.Sprintf("to start from an empty state, run gitopsctr reconcile --environment %s --unit %s --rebuild",
		u.Environment, u.QualifiedName)
	if p.destroy {
		consequence = "the teardown would leave every resource behind"
		override = fmt.Sprintf("if nothing is left to destroy, run gitopsctr delete unit --environment %s --name %s --uid %s --torn-down-by-hand",
			u.Environment, u.QualifiedName, u.UID)
	}
	fix := "restore the state, or check the backend settings and credentials"
	if s.state.backend == "local" {
		fix = "restore the state file (a container loses it unless its directory is mounted)"
	}
	return &driver.Error{Op: "spec/terraform/backend", Pointer: "/terraform/backend",
		Detail: "the Unit was applied before, but its state is missing: " + consequence, Fix: fix + "; " + override}
}

// stateIsMissing tells a lost state from one that is empty for a good reason, such as count = 0 or an earlier destroy.
func (s *session) stateIsMissing(h stateHeader, p *plan) bool {
	switch {
	case h.hasContent || h.serial > 1:
		return false
	case !isEmpty(s.unit.Previous.Get("outputs")):
		return true
	case h.lineage == "":
		return !p.destroy || !isHCP(s.state.backend) // a remote run stores no state for an empty module
	}
	// An empty first snapshot comes from the apply of an empty module, or from a backend that writes one on first access.
	writesOnAccess := s.state.backend != "local" &&
		(s.state.workspace != "" || !slices.Contains([]string{"s3", "http", "consul"}, s.state.backend))
	return writesOnAccess && !p.destroy
}

// stateHasOutputs proves that a state exists without permission to download it. After an error, pullState decides.
func (s *session) stateHasOutputs(ctx context.Context) bool {
	found := false
	st := step{name: "output", args: append([]string{"-no-color", "-json"}, s.variableFlags("output")...)}
	err := s.ask(ctx, st, func(a *answer) error { return a.skip("the outputs", func(string) { found = true }) })
	return err == nil && found
}

// A stateHeader describes the stored state. The zero value means that there is none.
type stateHeader struct {
	lineage    string
	serial     int64
	hasContent bool
}

func (s *session) pullState(ctx context.Context) (stateHeader, error) {
	var h stateHeader
	err := s.ask(ctx, step{name: "state", args: append([]string{"pull"}, s.variableFlags("state")...)}, func(a *answer) error {
		err := a.object("the state", func(key string) error {
			switch key {
			case "lineage":
				return a.Decode(&h.lineage)
			case "serial":
				return a.Decode(&h.serial)
			case "outputs", "resources":
				return a.skip(key, func(string) { h.hasContent = true })
			}
			return a.skip(key, nil)
		})
		if errors.Is(err, io.EOF) { // without a state the tool prints nothing
			return nil
		}
		return err
	})
	if err != nil {
		return h, fmt.Errorf("check that the state exists: %w", err)
	}
	return h, nil
}
