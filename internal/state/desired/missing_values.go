package desired

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// excuseMissing returns the error of the first missing value that is not excused, after all references of a Unit were read. A value is
// excused if a run of its producer may bring it. A Unit with an excused value always waits.
//
// A run that nothing has requested yet counts only while another reference waits. Otherwise a misspelt key would wait forever.
func (r *resolver) excuseMissing(ctx context.Context, in *unitInput, missing []expression.MissingValue) error {
	if len(missing) == 0 {
		return nil
	}
	waits := len(in.waits) > 0
	anotherWaits := waits || r.waitsInRealRun(in)
	mayRun := func(name string) bool { return r.hasWork(ctx, name) || (anotherWaits && r.isOutOfReach(name)) }
	for _, m := range missing {
		if !r.isOrFollows(m.Reference.Unit, mayRun, map[string]bool{}) {
			return m.Err
		}
		if !waits {
			in.waits = append(in.waits, &expression.Unavailable{Reference: m.Reference, Cause: expression.StaleReceipt, Producer: m.Reference.Unit})
		}
	}
	in.excused = true
	return nil
}

// waitsInRealRun reports whether a reference of a Unit waits without the substitutes of a plan: fallbacks, and planned or assumed values.
func (r *resolver) waitsInRealRun(in *unitInput) bool {
	lookup := r.lookup(in, nil)
	return slices.ContainsFunc(in.references, func(ref *expression.Reference) bool {
		result, _ := expression.Resolve(ref.At, in.name, ref.Node, lookup, false) // a reference that fails does not wait
		return len(result.Waits) > 0
	})
}

// isOrFollows reports whether a Unit matches, or follows one that does, directly or not. seen holds the Units that the search has visited.
func (r *resolver) isOrFollows(name string, matches func(string) bool, seen map[string]bool) bool {
	if seen[name] {
		return false
	}
	seen[name] = true
	if matches(name) {
		return true
	}
	u := r.State.Unit(name)
	return u != nil && slices.ContainsFunc(u.Follows(), func(followed string) bool { return r.isOrFollows(followed, matches, seen) })
}

// hasWork reports whether a Unit of this environment has work left, or is repaired by this run.
func (r *resolver) hasWork(ctx context.Context, name string) bool {
	exists := r.inputs[name] != nil || r.State.Unit(name) != nil
	return exists && (slices.Contains(r.Repaired, name) || !r.staysDeployed(ctx, name))
}

// isOutOfReach reports whether a Unit may have changes that this build does not see: the request lacks its document, or it is on hold.
func (r *resolver) isOutOfReach(name string) bool {
	in := r.inputs[name]
	return in == nil || in.doc.Published || (r.Held != nil && r.Held(name))
}

// staysDeployed reports whether the candidate keeps a Unit's document, and that document has no work left.
func (r *resolver) staysDeployed(ctx context.Context, name string) bool {
	current := r.State.Unit(name)
	if _, blob, ready := r.producer(ctx, name); !ready || current == nil || current.Blob != blob {
		return false
	}
	status, err := r.State.Status(name)
	return err == nil && (status.Condition == observed.Clean || status.Condition == observed.Materialized)
}
