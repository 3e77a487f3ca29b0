package releases

import (
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// A state is the content of a recording, without its calls.
type state struct {
	history history
	// masked has the files of every ref, the content that the recording's own commits add, and its other sections. It is equal for
	// two states that differ only in unrepeatable values, and in the hashes that cover them.
	masked string
}

// extend returns the state of a recording that continues from s. The zero state is empty.
func (s state) extend(recording *txtar.Archive) (state, error) {
	h, err := s.history.extend(section(recording, "branches"))
	if err != nil {
		return state{}, err
	}
	h.derive()
	var parts []string
	for ref, id := range h.refs {
		parts = append(parts, ref+" is at "+id+" with the tree "+h.commits[id].tree)
	}
	for _, id := range h.added {
		parts = append(parts, describeCommit(id, h.commits[id])...)
	}
	for _, file := range recording.Files {
		if file.Name != "branches" && !strings.HasPrefix(file.Name, callPrefix) {
			parts = append(parts, "-- "+file.Name+" --\n"+string(file.Data))
		}
	}
	return state{history: h, masked: h.origins.maskSet(parts)}, nil
}

// describeCommit returns the content that a commit adds, in parts that do not depend on the order in which Units finished.
func describeCommit(id string, c commit) []string {
	name := id
	if c.isObserved() {
		name = c.message // its ID stands for the whole tree
	}
	parts := []string{name + " is by " + c.author}
	for _, path := range c.changed {
		parts = append(parts, name+" changes "+path+" to "+c.files[path].mode+" "+c.files[path].id)
	}
	if c.isObserved() {
		return parts
	}
	for _, parent := range c.parents {
		parts = append(parts, name+" has the parent "+parent)
	}
	return parts
}

// states caches the state of each recording by its file. The lock also guards the origins, which the states share.
var states = struct {
	sync.Mutex
	byFile map[string]state
}{byFile: map[string]state{}}

// readState returns the state of the last of some recordings, each of which continues the one before it.
func readState(t *testing.T, release string, names ...string) state {
	t.Helper()
	states.Lock()
	defer states.Unlock()
	var s state
	for _, name := range names {
		file := recordingFile(release, name)
		if _, cached := states.byFile[file]; !cached {
			extended, err := s.extend(readArchive(t, file))
			if err != nil {
				t.Fatalf("%s: %v", file, err)
			}
			states.byFile[file] = extended
		}
		s = states.byFile[file]
	}
	return s
}
