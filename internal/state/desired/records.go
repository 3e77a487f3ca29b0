package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// record adds the reference record of a resolved Unit to its outcome.
func (r *resolver) record(in *unitInput) error {
	spec, path := in.out.unit.Spec, references.Path(in.name)
	record := slices.DeleteFunc(slices.Clone(in.references), func(ref *expression.Reference) bool { return !ref.ReadsProducer() })
	if len(record) == 0 {
		return nil
	}
	data, err := references.Record(record).Encode(spec)
	if err != nil {
		return in.locate(err)
	}
	file := written(data)
	in.out.put(path, file)
	in.out.corrects = file.Blob != blobIn(r.State.Desired.Tree, path) && references.Read(r.State.Desired.Tree, in.name, spec) != nil
	return nil
}

// onlyRecords reports whether a candidate differs from the current tree only by reference records that are missing or have
// expired there. These wait for the next change, so that an upgrade moves no branch.
func (c *Candidate) onlyRecords() bool {
	for path := range c.differs {
		if !references.IsPath(path) {
			return false
		}
	}
	return !c.corrects
}
