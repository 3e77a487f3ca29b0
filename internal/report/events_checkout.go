package report

import "github.com/gitopsctr/gitopsctr/internal/base/wording"

// ReadsUnobserved reports that a run cannot see which files its tools read.
type ReadsUnobserved struct{}

func (ReadsUnobserved) event() {}
func (ReadsUnobserved) note() Note {
	return notef("NOTE", "the temporary directory records no access times, so missing source.extraInputs go unnoticed; "+
		"on Linux and macOS, set TMPDIR to a file system that is mounted without noatime")
}

// WaitingForDisk reports that fewer Units run in parallel than allowed.
type WaitingForDisk struct{}

func (WaitingForDisk) event() {}
func (WaitingForDisk) note() Note {
	return notef("NOTE", "the temporary directory has no room for another checkout, so Units wait for each other; "+
		"set TMPDIR to a larger disk, or list large paths in the Project's spec.checkout.exclude")
}

// LargeCheckouts suggests paths to leave out of checkouts.
type LargeCheckouts struct {
	Copies int
	// Size is the size of Paths in one checkout, in bytes.
	Size  int64
	Paths []string
	// Setting is the new value of checkout.exclude, in YAML.
	Setting string
}

func (LargeCheckouts) event() {}
func (e LargeCheckouts) note() Note {
	return notef("NOTE", "each of %d checkouts has %d MB in %s; to write that only for Units that have it as an input, "+
		"set in the Project's spec: checkout: {exclude: %s}", e.Copies, e.Size>>20, wording.Some(e.Paths, 3), e.Setting)
}
