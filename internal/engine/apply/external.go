package apply

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// pinProducers records in a gated candidate the Receipts that it read in other environments. The record alone never causes a
// proposal.
func pinProducers(view *environment.View, c *desired.Candidate) error {
	if !view.Gated() || len(c.Edits()) == 0 {
		return nil
	}
	receipts, err := view.State.External().Receipts()
	if err != nil {
		return err
	}
	data, err := receipts.Encode()
	switch current, blob := c.Files[resource.ExternalReceiptsPath].Blob, document.BlobID(data); {
	case len(receipts) == 0 && current != "":
		c.Remove(resource.ExternalReceiptsPath)
	case len(receipts) > 0 && current != blob:
		c.Put(resource.ExternalReceiptsPath, desired.File{Blob: blob, Content: data})
	}
	return err
}

// checkApprovedProducers refuses a level of a chain that would carry a later deployment of another environment past the gate.
// A producer that the approved change was waiting for is covered.
func checkApprovedProducers(view *environment.View, c *desired.Candidate, merge *gitstate.Snapshot) error {
	approved, err := environment.PinnedReceipts(merge)
	if err != nil {
		return err
	}
	current, err := view.State.External().Receipts()
	if err != nil {
		return err
	}
	for _, name := range c.ChangedUnits() {
		if c.Unit(name) == nil {
			continue
		}
		for _, producer := range c.Unit(name).ExternalProducers() {
			if blob, pinned := approved[producer]; pinned && blob != current[producer] {
				return Uncovered("%s reads %s, which was deployed again since %s was proposed", name, producer, report.Abbreviate(merge.Revision()))
			}
		}
	}
	return nil
}
