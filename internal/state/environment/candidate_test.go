package environment_test

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Readers of optional files rely on fs.ErrNotExist.
func TestViewAfterACandidateHasOnlyItsFiles(t *testing.T) {
	t.Parallel()
	_, r := repository(t)
	view, err := r.View(t.Context(), environment.Target{Environment: "dev"})
	if err != nil {
		t.Fatal(err)
	}
	content := []byte("text")
	after, err := view.After(&desired.Candidate{Files: map[string]desired.File{"present": {Content: content, Blob: document.BlobID(content)}}})
	if err != nil {
		t.Fatal(err)
	}
	tree := after.State.Desired.Tree
	if got, err := tree.ReadFile("present"); err != nil || string(got) != "text" {
		t.Errorf("want the candidate's text, got %q, %v", got, err)
	}
	if _, err := tree.ReadFile("absent"); !errors.Is(err, fs.ErrNotExist) || err.Error() != "read absent: file does not exist" {
		t.Errorf("want a missing file, got %v", err)
	}
}
