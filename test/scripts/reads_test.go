//go:build linux

package scripts

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// TestUnitsFollowWhatTheyRead draws scripts and Terragrunt hooks that read, list or copy files which no Unit lists, and deploys them. It
// then edits one file at a time. A Unit must get a new revision if it has read the file or would read it, and must otherwise keep its
// revision. The last edit is deployed, and exactly the Units with a new revision must run.
func TestUnitsFollowWhatTheyRead(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	hosttest.Tool(t, "terragrunt")
	t.Parallel()
	for i := range hosttest.Sized[uint64](t, 0, 1, 12) {
		t.Run(fmt.Sprint("seed ", *editSeed+i), func(t *testing.T) {
			t.Parallel()
			checkReaders(t, rand.New(rand.NewPCG(*editSeed+i, 0)))
		})
	}
}

func checkReaders(t *testing.T, random *rand.Rand) {
	state := t.TempDir()
	layout, readers := drawReaders(random, state)
	r := newEditedRepository(t, layout)
	gitopsctr := func(command string) {
		_, err := r.run(".", "gitopsctr", strings.Fields(command)...)
		r.check(err)
	}
	gitopsctr("converge -e dev --yes")
	branches := gittest.Run(t, r.remote, "for-each-ref", "--format=update %(refname) %(objectname)")
	base := gittest.Run(t, r.dir, "rev-parse", "HEAD")

	var edits []fileEdit
	for _, file := range readFiles {
		edits = append(edits, fileEdit{"content or target", file, "one"}, fileEdit{"deletion", file, ""})
	}
	for _, dir := range readDirectories {
		edits = append(edits, fileEdit{"addition", dir + "/new.txt", ""})
	}
	random.Shuffle(len(edits), func(i, j int) { edits[i], edits[j] = edits[j], edits[i] })
	edits = edits[:hosttest.Sized(t, 0, 12, len(edits))]
	// Scripts fail without their files, so the edit that is deployed is no deletion.
	edits = append(edits, fileEdit{"content or target", pick(random, readFiles), "one"})
	var moved []string
	for _, edit := range edits {
		gittest.Input(t, r.remote, branches+"\n", "update-ref", "--stdin")
		gittest.Run(t, r.dir, "reset", "--quiet", "--hard", base)
		if edit.kind == "addition" {
			r.write(edit.file, "one")
		}
		edit.apply(r)
		r.push()
		gitopsctr("apply -e dev --authored --source-revision HEAD")
		documents := gittest.Run(t, r.remote, "grep", "--files-with-matches", "-e", gittest.Run(t, r.dir, "rev-parse", "HEAD"),
			"-e", "name: "+r.unit, "gitopsctr/desired/dev", "--", "units") // the second pattern keeps grep from failing
		moved = nil
		for _, name := range slices.Sorted(maps.Keys(readers)) {
			hasMoved := strings.Contains(documents, "units/"+name+".")
			if must, may := readers[name].follows(edit); (must && !hasMoved) || (!may && hasMoved) {
				t.Errorf("%s: want a new revision of %s: %t, got %t\n%s", edit, name, must, hasMoved, readers[name].text)
			}
			if hasMoved {
				moved = append(moved, name)
			}
		}
	}
	runs := filepath.Join(state, "runs")
	r.check(os.WriteFile(runs, nil, 0o644))
	gitopsctr("converge -e dev --yes")
	ran, err := os.ReadFile(runs)
	r.check(err)
	if diff := cmp.Diff(moved, slices.Sorted(strings.FieldsSeq(string(ran)))); diff != "" {
		t.Errorf("%s: the Units that ran (-want +got):\n%s", edits[len(edits)-1], diff)
	}
}

var (
	readDirectories = []string{"data/a", "data/b", "data/c", "lib", "modules/other"}
	readFiles       = []string{"data/a/1.txt", "data/a/2.txt", "data/b/1.txt", "data/b/2.sql", "data/c/1.txt", "lib/x.txt", "lib/x.sh",
		"modules/other/x.txt", "top.txt"}
)

func pick[T any](random *rand.Rand, items []T) T { return items[random.IntN(len(items))] }

// A reader is what the commands of one Unit do with the files of the repository.
type reader struct {
	// text has the commands, for failures.
	text string
	// globs match the files that the commands read, now or once they exist.
	globs []string
	// everything is set if the Unit ships the repository.
	everything bool
}

// follows reports whether an edit must and may run the Unit. A new file may run a Unit that has read files of the same top directory,
// because those reads can look like a search.
func (u *reader) follows(edit fileEdit) (must, may bool) {
	top, _, _ := strings.Cut(edit.file, "/")
	must = u.everything
	for _, glob := range u.globs {
		matches, _ := path.Match(glob, edit.file) // the globs are valid
		must = must || matches
		may = may || (edit.kind == "addition" && strings.HasPrefix(glob, top+"/"))
	}
	return must, must || may
}

// draw returns a shell command that reads, searches, copies or lists files below root. A listing is drawn only if mayList is set.
func (u *reader) draw(random *rand.Rand, root, state string, mayList bool) string {
	file, dir := pick(random, readFiles), pick(random, readDirectories)
	actions := []struct{ command, glob string }{
		{"true", ""},
		{"cat " + root + "/" + file, file},
		{"cat " + root + "/" + file, file},
		{"cat " + root + "/" + dir + "/*.txt", dir + "/*.txt"},
		{"cp -r " + root + "/" + dir + " $(mktemp -d -p " + state + ")", dir + "/*"},
		{"ls -R " + root + "/" + path.Dir(dir), ""},
	}
	if !mayList {
		actions = actions[:len(actions)-1]
	}
	action := pick(random, actions)
	u.globs = append(u.globs, action.glob)
	u.text += action.command + "\n"
	return action.command
}

// drawReaders returns a repository with scripts and a Terragrunt unit, which append their names to the file runs in state. Terragrunt
// copies the whole repository for that unit, and for its dependency.
func drawReaders(random *rand.Rand, state string) (editedLayout, map[string]*reader) {
	const backend = "generate \"backend\" {\npath = \"backend.tf\"\nif_exists = \"overwrite\"\n" +
		"contents = \"terraform {\\nbackend \\\"local\\\" { path = \\\"%s/%s.tfstate\\\" }\\n}\"\n}\n"
	const terragrunt = "terraform: {terragrunt: {}, backend: {}, variables: {}, observeOutputs: []}"
	const source = "terraform {\nsource = \"${get_repo_root()}//modules/app\"\n"
	files := map[string]string{"job/notes": "none", "modules/app/main.tf": `output "value" { value = "one" }`,
		"live/base/terragrunt.hcl": fmt.Sprintf(backend, state, "base") + source + "}"}
	for _, file := range readFiles {
		files[file] = "one"
	}
	addUnit := func(kind, name, spec string) {
		files["deployment/environments/dev/units/"+name+".yaml"] =
			fmt.Sprintf("{apiVersion: unit.gitopsctr.io/v1, kind: %s, metadata: {name: %s}, spec: {%s}}", kind, name, spec)
	}
	readers := map[string]*reader{"base": {}, "grunt": {}}
	for i := range 6 {
		name, u := fmt.Sprint("script", i), &reader{everything: i == 0}
		prepare := "grep -rc one .."
		if random.IntN(3) > 0 {
			prepare = u.draw(random, "..", state, true)
		}
		apply := u.draw(random, "..", state, true) + "; " + u.draw(random, "..", state, true)
		if u.everything {
			apply += "; tar -c .. | cksum"
		}
		readers[name] = u
		addUnit("Command", name, fmt.Sprintf("source: {path: job}, prepare: [%q], commands: {apply: '%s; echo %s >> %s/runs'}", prepare, apply, name, state))
	}

	const inPlace, inCopy = "${get_repo_root()}", "../.."
	u := readers["grunt"]
	// Static analysis finds the paths that a command names from the root, so only the hook before init names any.
	drawIn := func(dir string) string { return "cd " + dir + "; " + u.draw(random, ".", state, true) }
	hook := func(kind, name, command, script string) string {
		return fmt.Sprintf("%s_hook %q {\ncommands = [%q]\nexecute = [\"sh\", \"-ec\", %q]\n}\n", kind, name, command, script)
	}
	config := fmt.Sprintf(backend, state, "grunt") + "dependency \"base\" { config_path = \"../base\" }\n" +
		fmt.Sprintf("locals { text = run_cmd(\"sh\", \"-ec\", %q) }\n", drawIn(inPlace)) + source +
		hook("before", "early", "init", u.draw(random, inPlace, state, false)) +
		hook("before", "main", pick(random, []string{"plan", "apply"}), drawIn(pick(random, []string{inPlace, inCopy}))) +
		hook("after", "late", "apply", drawIn(inPlace)+"; echo grunt >> "+state+"/runs") + "}"
	files["live/grunt/terragrunt.hcl"] = config
	u.text = config
	addUnit("Terraform", "base", "source: {path: live/base}, "+terragrunt)
	addUnit("Terraform", "grunt", "source: {path: live/grunt}, inputs: {base: {fromReceipt: {unit: base, pointer: /applied/path}}}, "+terragrunt)
	return editedLayout{kind: "Command", spec: "{commands: {apply: 'true'}}", files: files}, readers
}
