package enginetest

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Revision returns the ID of the commit that a REVISION names.
func (w *World) Revision(name string) string {
	if child, ok := strings.CutSuffix(name, "~"); ok {
		parents := w.At(child).Parents
		if len(parents) == 0 {
			w.fatalf("%s has no parent", child)
		}
		return parents[0]
	}
	if name == "HEAD" {
		return w.head
	}
	revision := cmp.Or(w.marks[name], w.Remote.Branches()[w.fullName(name)])
	if revision == "" {
		w.fatalf("%q is no branch, tag or mark", name)
	}
	return revision
}

// At returns the commit that a REVISION names.
func (w *World) At(revision string) gittest.Content {
	content, err := w.Remote.Read(w.Revision(revision))
	w.Check(err)
	return content
}

// fullName returns the name that a branch has on the remote.
func (w *World) fullName(branch string) string {
	switch role, _, _ := strings.Cut(branch, "/"); role {
	case "candidate":
		return w.candidate
	case "desired", "observed", "holds", "leases":
		return "gitopsctr/" + branch
	}
	return branch
}

func (w *World) gitDir() string { return filepath.Join(w.Dir, ".git") }

// initClone creates a Git directory without refs or an index. As in a CI job, its HEAD will be detached.
func (w *World) initClone() {
	gittest.Write(w.T, filepath.Join(w.gitDir(), "config"), "[core]\n\tbare = false\n")
	w.Check(os.Mkdir(filepath.Join(w.gitDir(), "refs"), 0o755))
}

func (w *World) setHead(revision string) {
	w.head = revision
	w.Check(w.Remote.Export(revision, w.gitDir()))
	gittest.Write(w.T, filepath.Join(w.gitDir(), "HEAD"), revision+"\n")
}

// commitOn commits the worktree with the given parents.
func (w *World) commitOn(message string, parents ...string) {
	revision, err := w.Remote.Store(gittest.Content{Files: w.files, Parents: parents, Message: message, Time: w.now()})
	w.Check(err)
	w.setHead(revision)
}

func (w *World) commit(message string) {
	w.commitOn(withLineBreaks(cmp.Or(message, "Edit")), strings.Fields(w.head)...)
}

func (w *World) push(string) {
	if w.head == "" || !maps.Equal(w.files, w.At("HEAD").Files) {
		w.commit("")
	}
	w.Remote.SetBranch(w.branch, w.head)
}

func (w *World) amend(args string) {
	last := w.At("HEAD")
	w.commitOn(w.replaced(last.Message, args), last.Parents...)
	w.push("")
}

func (w *World) squash(string) {
	w.commitOn("Squash\n")
	w.push("")
}

func (w *World) drop(revision string) { w.Remote.Drop(w.Revision(revision)) }

func (w *World) checkout(args string) {
	branch, revision := firstWord(args)
	w.setHead(w.Revision(cmp.Or(revision, branch)))
	w.branch = w.fullName(branch)
	w.setFiles(w.At("HEAD").Files)
}

func (w *World) moveBranch(args string) {
	branch, revision := firstWord(args)
	if revision != "" {
		revision = w.Revision(revision)
	}
	w.Remote.SetBranch(w.fullName(branch), revision)
}

// show prints the message of a REVISION, or the file of REVISION:PATH.
func (w *World) show(args string) {
	revision, path, isFile := strings.Cut(args, ":")
	commit := w.At(revision)
	if !isFile {
		w.Stdout, w.Stderr = commit.Message, ""
		return
	}
	text, exists := commit.Files[path]
	if !exists {
		w.fatalf("%s has no file %s", revision, path)
	}
	w.Stdout, w.Stderr = text, ""
}

func (w *World) listFiles(revision string) { w.printNames(w.At(revision).Files) }

func (w *World) listBranches(string) { w.printNames(w.Remote.Branches()) }

func (w *World) printNames(entries map[string]string) {
	w.Stdout, w.Stderr = strings.Join(slices.Sorted(maps.Keys(entries)), "\n")+"\n", ""
}

func (w *World) isAt(args string) {
	branch, revision := firstWord(args)
	if want, got := w.Revision(revision), w.Revision(branch); got != want {
		w.fatalf("want %s, got %s", want, got)
	}
}

func (w *World) sameFile(args string) {
	path, revision := firstWord(args)
	if want, got := w.At(revision).Files[path], w.At("desired/dev").Files[path]; want == "" || got != want {
		w.fatalf("want:\n%s\ngot:\n%s", want, got)
	}
}

func (w *World) tag(name string) {
	w.push("")
	w.marks[name] = w.head
	w.Remote.SetTag(name, w.head)
}

func (w *World) mark(args string) {
	name, revision := firstWord(args)
	w.marks[name] = w.Revision(revision)
}

func (w *World) checkProposal(environment string) {
	w.checkout("candidate")
	w.succeeds("check-candidate --head " + w.head + " --base " + w.Revision("desired/"+environment))
	w.checkout("main")
}

func (w *World) merge(environment string) {
	if w.Revision("candidate~") != w.Revision("desired/"+environment) {
		w.fatalf("%s is not based on the head of the desired branch", w.candidate)
	}
	w.moveBranch("desired/" + environment + " candidate")
}

func (w *World) mergeCommit(revision string) {
	before, after := w.At(revision+"~").Files, w.At(revision).Files
	for path := range before {
		if _, kept := after[path]; !kept {
			w.remove(path)
		}
	}
	for path, text := range after {
		if text != before[path] {
			w.Write(path, text)
		}
	}
	w.commitOn("Merge\n", w.head, w.Revision(revision))
	w.push("")
}

// uid returns the UID of a desired Unit, Stack or StackTemplate, given as ENV/NAME.
func (w *World) uid(name string) string {
	environment, name, _ := strings.Cut(name, "/")
	files := w.At("desired/" + environment).Files
	text := cmp.Or(files["units/"+name+".yaml"], files["stacks/"+name+".yaml"], files["stack-templates/"+name+".yaml"])
	return w.decode(name+".yaml", text).Path("metadata", "uid").Str()
}
