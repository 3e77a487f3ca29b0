package environment

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Independent reports whether the rules of policy.services: independent apply to operations on the view.
func (v *View) Independent() bool { return v.origins.Independent }

// independent reports whether the policy in force makes services independent. Until that policy is read, the scope's own document decides.
func (s *Scope) independent() bool {
	if s.policy != nil {
		return s.policy.Independent()
	}
	return s.Configuration != nil && s.Configuration.Policy.Independent()
}

// Replay prepares a view that ReadAt returned for building a candidate again, with the rules that the candidate records.
func (v *View) Replay(candidate *gitstate.Snapshot) (err error) {
	v.Replayed = candidate
	v.origins.Independent = candidate.BlobID(resource.ServicesPath) != ""
	v.ReplayedLeftOut, err = LeftOutOf(candidate)
	return err
}

// LeftOutOf returns the Units of the services that a candidate left out.
func LeftOutOf(candidate *gitstate.Snapshot) ([]string, error) {
	if candidate.BlobID(resource.ServicesPath) == "" {
		return nil, nil
	}
	data, err := candidate.ReadFile(resource.ServicesPath)
	if err != nil {
		return nil, err
	}
	record, err := resource.DecodeServicesRecord(data)
	if err != nil {
		return nil, err
	}
	return record.LeftOut, nil
}

// RecordServices returns the edits of a candidate together with the record that Replay reads. The record alone is never a change.
func (v *View) RecordServices(edits []gitstate.Edit, leftOut []string) ([]gitstate.Edit, error) {
	edits = slices.DeleteFunc(slices.Clone(edits), func(e gitstate.Edit) bool { return e.Path == resource.ServicesPath })
	if len(edits) == 0 {
		return nil, nil
	}
	current := v.Desired.BlobID(resource.ServicesPath)
	if !v.Independent() || !v.Gated() {
		if current != "" {
			edits = append(edits, gitstate.Edit{Path: resource.ServicesPath, Delete: true})
		}
		return edits, nil
	}
	data, err := resource.ServicesRecord{LeftOut: leftOut}.Encode()
	if err != nil || document.BlobID(data) == current {
		return edits, err
	}
	return append(edits, gitstate.Edit{Path: resource.ServicesPath, Content: data}), nil
}
