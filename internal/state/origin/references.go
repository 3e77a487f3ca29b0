package origin

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Recorded returns a Unit's reference record, or nil. Releases up to a7ca6196 wrote none.
func (s Set) Recorded(u *observed.Unit) references.Record {
	key := u.Blob
	for _, f := range s.state.Desired.Tree.Files(references.Path(u.Name)) {
		key += f.Blob
	}
	if record, known := s.reader.recorded.get(key); known {
		return record
	}
	return s.reader.recorded.put(key, references.Read(s.state.Desired.Tree, u.Name, u.Spec))
}

// References returns a Unit's reference record, or nil. If a rollback restored the Unit from a state without records, it derives
// the record from the authored documents.
func (s Set) References(ctx context.Context, u *observed.Unit) references.Record {
	if record := s.Recorded(u); record != nil {
		return record
	}
	return s.derived(ctx, u)
}

// derived returns the references that a restored Unit had at the target of its last rollback, or nil.
func (s Set) derived(ctx context.Context, u *observed.Unit) references.Record {
	h := s.Hold(u.Name)
	if !h.Restored() {
		return nil
	}
	target := h.lastRollback().Target
	if record, known := s.reader.derived.get(u.Blob + target); known {
		return record
	}
	return s.reader.derived.put(u.Blob+target, s.reader.History.DeriveReferences(ctx, s.state, u, target))
}
