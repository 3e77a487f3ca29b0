package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// record adds a resolved Unit's reference record to its outcome. The record lists the fields that were read from other Units; see
// package references.
func (r *resolver) record(in *unitInput) error {
	spec := in.out.unit.Spec
	path := references.Path(in.name)
	record := slices.DeleteFunc(slices.Clone(in.references), func(ref *expression.Reference) bool { return !ref.ReadsProducer() })
	if len(record) == 0 {
		return nil
	}
	data, err := references.Record(record).Encode(spec)
	if err != nil {
		return in.locate(err)
	}
	file := newFile(data)
	in.out.put(path, file)
	in.out.correctsRecord = file.Blob != blobIn(r.State.Desired.Tree, path) && references.Read(r.State.Desired.Tree, in.name, spec) != nil
	return nil
}

// onlyRecords reports whether the candidate would only add reference records or replace expired ones. Such records are published
// with the next real change, so that upgrading gitopsctr causes no commit.
func (c *Candidate) onlyRecords() bool {
	for path := range c.differs {
		if !references.IsPath(path) {
			return false
		}
	}
	return !c.correctsRecord
}
