package enginetest

import (
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const summaryFile = "summary.md"

// Summary returns the page of the last job.
func (w *World) Summary() string {
	text, err := os.ReadFile(filepath.Join(w.temp, summaryFile))
	w.Check(err)
	return string(text)
}

// emptySummary creates the file for the page of a job, and returns its path.
func (w *World) emptySummary() string {
	path := filepath.Join(w.temp, summaryFile)
	gittest.Write(w.T, path, "")
	return path
}
