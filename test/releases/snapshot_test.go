package releases

import (
	"os"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

// snapshot records the remote's branches, the marks, the live values, the plan record and the files in saved. It leaves out the
// history of the known commits. A fast-export stream keeps the commit IDs.
func (l *lab) snapshot(known ...string) *txtar.Archive {
	l.t.Helper()
	l.pushMarks()
	branches := l.shell("git -C ../remote fast-export --reference-excluded-parents --all --not " + strings.Join(known, " "))
	snapshot := &txtar.Archive{Files: []txtar.File{
		{Name: "branches", Data: []byte(branches)},
		{Name: "live", Data: []byte(l.shell("cd ../live && grep -H . *"))},
		{Name: "plan.json", Data: []byte(l.shell("[ ! -f ../plan.json ] || cat ../plan.json"))},
	}}
	saved, err := os.ReadDir(l.path("saved"))
	check(l.t, err)
	for _, file := range saved {
		name := "saved/" + file.Name()
		snapshot.Files = append(snapshot.Files, txtar.File{Name: name, Data: []byte(readFile(l.t, l.path(name)))})
	}
	return snapshot
}

// restore builds a lab from a snapshot. The snapshots with the history that it leaves out come before it.
func restore(t *testing.T, snapshots ...*txtar.Archive) *lab {
	t.Helper()
	l := newLab(t)
	last := len(snapshots) - 1
	for _, earlier := range snapshots[:last] {
		l.importBranches(earlier)
	}
	l.load(snapshots[last])
	return l
}

// load restores a snapshot in a lab whose clone is empty. The remote must have the history that the snapshot leaves out.
func (l *lab) load(snapshot *txtar.Archive) {
	l.t.Helper()
	l.importBranches(snapshot)
	l.git("fetch", "--quiet", "--tags")
	l.git("reset", "--quiet", "--hard", "origin/main")
	// The marks are only in the clone, as when the scenario was recorded.
	check(l.t, os.RemoveAll(l.path("remote/refs/tags")))

	for _, file := range snapshot.Files {
		if file.Name == "plan.json" || strings.HasPrefix(file.Name, "saved/") {
			writeFile(l.t, l.path(file.Name), string(file.Data))
		}
	}
	for _, line := range lines(section(snapshot, "live")) {
		state, value, _ := strings.Cut(line, ":")
		writeFile(l.t, l.path("live/"+state), value+"\n")
	}
}

// importBranches replaces the remote's refs with those of a snapshot. It writes loose objects, which gittest's shortcut needs.
func (l *lab) importBranches(snapshot *txtar.Archive) {
	l.t.Helper()
	check(l.t, os.RemoveAll(l.path("remote/refs/heads")))
	check(l.t, os.RemoveAll(l.path("remote/refs/tags")))
	writeFile(l.t, l.path("branches"), section(snapshot, "branches"))
	l.shell("git -C ../remote -c fastimport.unpackLimit=100000 fast-import --quiet <../branches")
}

// pushMarks copies the tags of the step mark to the remote.
func (l *lab) pushMarks() {
	l.t.Helper()
	l.git("push", "--quiet", "--tags")
}
