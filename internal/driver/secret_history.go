package driver

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A SecretHistory says where a Unit's earlier runs have left secrets. Its functions may fetch, and may be nil.
type SecretHistory struct {
	// Counts are the SecretCounts of the last successful run, or nil if none were recorded.
	Counts map[string]int64
	// Uncounted returns the runs that may have deployed secrets without recording their counts.
	Uncounted func() []EarlierRun
	// IsRecorded reports whether the result in any Receipt that the Unit has had matches.
	IsRecorded func(match func(result *document.Node) bool) bool
}

// An EarlierRun is the version of a Unit that a run has deployed, or tried to.
type EarlierRun struct {
	Spec *document.Node
	// Commit returns the files of its source.revision. It may fetch.
	Commit func() (fs.FS, error)
	// WorkflowSecrets is Unit.WorkflowSecrets according to the workflows of that commit.
	WorkflowSecrets []string
}
