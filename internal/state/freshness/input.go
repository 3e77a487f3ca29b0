package freshness

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// An input is a Receipt or Artifact that its producer has replaced since a consumer read it.
type input struct {
	// producer is the producer's present name, and readAs its name in the consumer's document. They differ after a rename.
	producer, readAs string
	artifact         string
	// fingerprint identifies the version that the consumer read.
	fingerprint string
	// current is the content that references read, as of the observed commit revision. file is the path of the Receipt.
	current        *document.Node
	file, revision string
}

// replacedInputs compares a Unit's fingerprints with the last Receipts of its producers. A producer whose evidence is missing
// or invalid has no current value; its own status reports that.
func replacedInputs(state *observed.State, u *observed.Unit) (replaced []input) {
	add := func(in input) {
		in.producer = state.PresentName(in.readAs)
		readReplacement(state, &in)
		if in.current != nil {
			replaced = append(replaced, in)
		}
	}
	for producer, blob := range u.ResolvedInputs().Receipts().All() {
		add(input{readAs: producer, fingerprint: blob})
	}
	for key, digest := range u.ResolvedInputs().Artifacts().All() {
		add(input{readAs: path.Dir(key), artifact: path.Base(key), fingerprint: digest})
	}
	return replaced
}

// readReplacement sets in.current if the producer's Receipt or Artifact no longer has the fingerprint that the consumer read.
// It ignores errors, which the producer's own status reports.
func readReplacement(state *observed.State, in *input) {
	owner, name := state.LocateProducer(in.readAs)
	if owner == nil || owner.Unit(name) == nil {
		return
	}
	receipt, _ := owner.Receipt(name)
	if receipt == nil {
		return
	}
	if d, ok := receipt.Artifact(in.artifact); ok && d.Digest != in.fingerprint {
		in.current, _ = observed.ArtifactsOf(owner).LastValue(name, in.artifact, d.GVK)
	} else if in.artifact == "" && receipt.Blob != in.fingerprint {
		in.file = receipt.Path
		in.current = receipt.Result
	}
	in.revision = owner.Observed.Revision
}

// kind returns the kind of the references that read the input.
func (in input) kind() expression.Kind {
	if in.artifact == "" {
		return expression.FromReceipt
	}
	return expression.FromArtifact
}

// lacks reports whether the input no longer has the value of a reference.
func (in input) lacks(ref *expression.Reference) bool {
	_, err := ref.ValueIn(in.current)
	return err != nil
}

// outdated returns the finding for an input that has changed, with the remedy that the consumer's link to it allows.
func (in input) outdated(u *observed.Unit, record references.Record, change string, link origin.Link) observed.OutdatedInput {
	found := observed.OutdatedInput{UnitBlob: u.Blob, Producer: in.producer, Artifact: in.artifact, Change: change,
		References: record.To(in.readAs, in.artifact)}
	found.Removed = slices.ContainsFunc(found.References, in.lacks)
	switch link {
	case origin.Live:
		found.Remedy = observed.ApplyDocuments
	case origin.Rebuilt, origin.Pinned:
		found.Remedy = observed.LiftHold
	case origin.Restored:
		found.Remedy = observed.ResolveAgain
		if len(found.References) == 0 {
			found.Change += "; revert the documents and run converge --lift-hold"
		}
	}
	return found
}

// findings returns the findings for an input that has changed: one for each link that the changed fields have.
func (in input) findings(ctx context.Context, origins origin.Set, u *observed.Unit, record references.Record, change string) []observed.OutdatedInput {
	if record == nil {
		return []observed.OutdatedInput{in.outdated(u, nil, change, origins.Link(ctx, u, in.producer, in.kind()))}
	}
	byLink := map[origin.Link]references.Record{}
	for _, ref := range record.To(in.readAs, in.artifact) {
		present := *ref
		present.Unit = in.producer // holds and services list the present name
		link := origins.LinkOf(ctx, u, &present)
		// No run can bring a value that is gone. A restored consumer kept it in the restored state too, and a rolled-back one may not
		// get the document that reads its successor.
		if (link == origin.Restored || origins.Hold(u.Name).RolledBack) && in.lacks(ref) {
			link = origin.Pinned
		}
		byLink[link] = append(byLink[link], ref)
	}
	var found []observed.OutdatedInput
	for _, link := range slices.Sorted(maps.Keys(byLink)) {
		if change := in.describeChange(u, byLink[link]); change != "" {
			found = append(found, in.outdated(u, byLink[link], change, link))
		}
	}
	return found
}

// compare describes how an input has changed for a consumer, or returns "" if no value that the consumer reads has. It also returns
// the references that it compared. For a consumer without a reference record it first compares the whole result, because deriving a
// record is expensive and works only after a rollback.
func (c *Checker) compare(ctx context.Context, origins origin.Set, u *observed.Unit, in input) (references.Record, string, error) {
	if record := origins.Recorded(u); record != nil {
		return record, in.describeChange(u, record), nil
	}
	change, err := c.possibleChange(ctx, in)
	if change == "" {
		return nil, "", err
	}
	if record := origins.References(ctx, u); len(record.To(in.readAs, in.artifact)) > 0 {
		return record, in.describeChange(u, record), nil
	}
	return nil, change, nil
}

// describeChange names the parts of an input that differ from the values which a consumer took. It returns "" if there are none.
func (in input) describeChange(u *observed.Unit, record references.Record) string {
	var parts []string
	verb := " no longer has "
	for _, ref := range record.To(in.readAs, in.artifact) {
		taken, _ := u.Spec.At(ref.At) // Read has checked the pointer
		now, gone := ref.ValueIn(in.current)
		part := cmp.Or(ref.Pointer, "its result")
		if observed.IsImagePin(taken.Str()) && observed.IsImagePin(now.Str()) {
			part += " from " + taken.Str() + " to " + now.Str()
		}
		if (gone != nil || !document.Equal(taken, now)) && !slices.Contains(parts, part) {
			parts = append(parts, part)
			if gone == nil {
				verb = " has changed "
			}
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return in.producer + verb + wording.Some(parts, 3)
}

// possibleChange describes the change of an input for a consumer without a reference record. The fields that it reads are
// unknown, so the result is "" only if the producer's whole result is unchanged.
func (c *Checker) possibleChange(ctx context.Context, in input) (string, error) {
	if in.artifact == "" {
		before, err := c.earlierResult(ctx, in)
		if err != nil {
			return "", err
		}
		if before != nil && document.Equal(before, in.current) {
			return "", nil
		}
	}
	return in.producer + " has a new result, and the fields that read it are not recorded yet", nil
}

// earlierResult returns the result that a consumer read, or nil if the history of the observed branch does not have its Receipt.
func (c *Checker) earlierResult(ctx context.Context, in input) (*document.Node, error) {
	result, known := c.results[in.fingerprint]
	if known {
		return result, nil
	}
	err := c.Store.History.Walk(ctx, in.revision, func(at *gitstate.Snapshot) (bool, error) {
		data, readErr := at.ReadBlob(in.fingerprint) // finds the blob in any fetched commit; the walk serves to fetch older ones
		if fetched := readErr == nil; !fetched {
			return true, nil
		}
		if receipt, err := resource.DecodeReceipt(in.file, data); err == nil { // an invalid Receipt counts as missing
			result = receipt.Result
		}
		return false, nil
	})
	if err != nil && !c.Offline {
		return nil, fmt.Errorf("read an earlier version of %s: %w", in.file, err)
	}
	if c.results == nil {
		c.results = map[string]*document.Node{}
	}
	c.results[in.fingerprint] = result
	return result, nil
}
