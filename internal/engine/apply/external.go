package apply

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// pinProducers records in a gated candidate which Receipts of other environments it has read. It leaves a candidate
// without edits alone, so that the record never causes a pull request by itself.
func pinProducers(view *environment.View, c *desired.Candidate) error {
	if !view.Gated() || len(c.Edits()) == 0 {
		return nil
	}
	receipts, err := c.External.Receipts()
	if err != nil {
		return err
	}
	data, err := receipts.Encode()
	current := c.Files[resource.ExternalReceiptsPath].Blob
	blob := document.BlobID(data)
	switch {
	case len(receipts) == 0 && current != "":
		c.Remove(resource.ExternalReceiptsPath)
	case len(receipts) > 0 && current != blob:
		c.Put(resource.ExternalReceiptsPath, desired.File{Blob: blob, Content: data})
	}
	return err
}

// checkApprovedProducers refuses a level of a chain if a producer in another environment was deployed again after the
// change was proposed, because its new values would bypass the gate. Producers that had no Receipt then are accepted:
// the approved change was waiting for them.
func checkApprovedProducers(c *desired.Candidate, merge *gitstate.Snapshot) error {
	approved, err := environment.PinnedReceipts(merge)
	if err != nil {
		return err
	}
	current, err := c.External.Receipts()
	if err != nil {
		return err
	}
	for _, name := range c.ChangedUnits() {
		if c.Unit(name) == nil {
			continue
		}
		for _, producer := range c.Unit(name).ExternalProducers() {
			if blob, pinned := approved[producer]; pinned && blob != current[producer] {
				return Uncovered("%s reads %s, which was deployed again since %s was proposed",
					name, producer, report.Abbreviate(merge.Revision()))
			}
		}
	}
	return nil
}
