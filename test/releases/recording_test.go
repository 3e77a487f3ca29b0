package releases

import (
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// A recording is one state that a release has left, or its interface. It has one or both of these files in testdata/RELEASE:
//
//	NAME.txtar.gz  the snapshot: branches, live values and saved files. Read it with zcat.
//	NAME.txtar     the facts of the interface, or of the calls in that state. They stay text, because people read their diffs.
type recording struct {
	release string
	name    string // such as "converged" or "proven/hotfix"
}

func (r recording) String() string { return r.release + "/" + r.name }

// recordingsOf returns all recordings of a release.
func recordingsOf(t *testing.T, release string) (all []recording) {
	t.Helper()
	check(t, fs.WalkDir(os.DirFS(filepath.Join("testdata", release)), ".", func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			name, _, _ := strings.Cut(file, ".txtar")
			all = append(all, recording{release, name})
		}
		return err
	}))
	return slices.Compact(all)
}

// start returns the recording with the history that the snapshot of r leaves out, if there is one.
func (r recording) start() (recording, bool) {
	project := path.Dir(r.name)
	return startOf(r.release, project), projects[project] != ""
}

// startOf returns the recording of the state after testdata/project.sh. Only the recordings that continue it are replayed.
func startOf(release, project string) recording { return recording{release, project + "/start"} }

func (r recording) isStart() bool { return path.Base(r.name) == "start" }

func (r recording) factsFile() string    { return filepath.Join("testdata", r.release, r.name+".txtar") }
func (r recording) snapshotFile() string { return r.factsFile() + ".gz" }

func (r recording) hasFacts() bool    { return exists(r.factsFile()) }
func (r recording) hasSnapshot() bool { return exists(r.snapshotFile()) }

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func (r recording) facts(t *testing.T) []txtar.File {
	t.Helper()
	return readArchive(t, r.factsFile()).Files
}

func (r recording) writeFacts(t *testing.T, facts []txtar.File) {
	t.Helper()
	writeFile(t, r.factsFile(), string(txtar.Format(&txtar.Archive{Files: facts})))
}

func (r recording) snapshot(t *testing.T) *txtar.Archive {
	t.Helper()
	reader, err := gzip.NewReader(strings.NewReader(readFile(t, r.snapshotFile())))
	check(t, err)
	text, err := io.ReadAll(reader)
	check(t, err)
	return txtar.Parse(text)
}

// writeSnapshot never replaces a snapshot: it is the evidence of what the release stored.
func (r recording) writeSnapshot(t *testing.T, snapshot *txtar.Archive) {
	t.Helper()
	if r.hasSnapshot() {
		t.Fatalf("%s is recorded already; select the new recordings with -run, or delete %s", r, r.snapshotFile())
	}
	var compressed strings.Builder
	writer, err := gzip.NewWriterLevel(&compressed, gzip.BestCompression)
	check(t, err)
	_, err = writer.Write(txtar.Format(snapshot))
	check(t, errors.Join(err, writer.Close()))
	writeFile(t, r.snapshotFile(), compressed.String())
}
