package rescue

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// The directories below StateDir that hold unsaved states. The generated workflow uploads the first as an artifact, and downloads that
// of an earlier run into the second, so that a failed recovery makes no further copy.
const (
	keptDir       = "recovery"
	downloadedDir = "downloaded"
)

// Find returns the content of the unsaved state with a digest. Any job can write an artifact, so the digest alone selects the file.
func (b *Blocks) Find(digest string) ([]byte, error) {
	if b.StateDir == "" {
		return nil, errNoStateDir
	}
	var found []byte
	files := os.DirFS(b.StateDir)
	visit := func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !strings.HasSuffix(entry.Name(), unsavedState) {
			return nil
		}
		if content, err := fs.ReadFile(files, path); err == nil && document.SHA256Hex(content) == digest {
			found = content
			return fs.SkipAll
		}
		return nil
	}
	for _, dir := range []string{downloadedDir, keptDir} {
		_ = fs.WalkDir(files, dir, visit) // visit skips unreadable entries, so the walk returns no error
		if found != nil {
			return found, nil
		}
	}
	return nil, fmt.Errorf("this job has no state with the digest that the failed run recorded\n"+
		"An earlier step must download that run's artifact to %s; gitopsctr create workflow --force adds it on github.com.\n"+
		"There is no artifact in a public repository, after its expiry, or after a re-run of the failed job",
		filepath.Join(b.StateDir, downloadedDir))
}
