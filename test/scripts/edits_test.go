package scripts

import (
	"archive/tar"
	"bytes"
	cryptorand "crypto/rand"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"math"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var editSeed = flag.Uint64("seed", 1, "seed of the edits that TestEditsThatTheToolSeesAreDeployed draws")

// TestEditsThatTheToolSeesAreDeployed makes each kind of edit to each file of several layouts, and runs the native tool on the result.
// Two commits for which the tool gives different results must not share a version, which is an image or else a source revision. An edit
// in the directory "other" must keep the version. The level long draws some of the edits, and full makes all.
func TestEditsThatTheToolSeesAreDeployed(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for name, layout := range editedLayouts {
		t.Run(name, func(t *testing.T) {
			if layout.kind != "OciImages" {
				hosttest.AnyBuild(t)
			} else if isLight {
				t.Skip("needs the complete build; omit -tags light") //nolint:forbidigo // the step drivers runs it
			} else if !dockerReachable() {
				hosttest.Missing(t, "no Docker engine is reachable; run the test through hack/with-docker.sh")
			}
			t.Parallel()
			r := newEditedRepository(t, layout)
			first, err := r.deploy()
			result, nativeErr := layout.native(r)
			if err := errors.Join(err, nativeErr); err != nil {
				t.Fatal(err)
			}
			results := map[string]string{first: result}
			branches := gittest.Run(t, r.remote, "for-each-ref", "--format=update %(refname) %(objectname)")
			base := gittest.Run(t, r.dir, "rev-parse", "HEAD")

			edits := layout.edits()
			rand.New(rand.NewPCG(*editSeed, 0)).Shuffle(len(edits), func(i, j int) { edits[i], edits[j] = edits[j], edits[i] })
			for _, edit := range edits[:min(len(edits), hosttest.Sized(t, 0, 6, math.MaxInt))] {
				gittest.Input(t, r.remote, branches+"\n", "update-ref", "--stdin")
				gittest.Run(t, r.dir, "reset", "--quiet", "--hard", base)
				edit.apply(r)
				r.push()
				version, err := r.deploy()
				result, nativeErr := layout.native(r)
				if nativeErr != nil {
					result = "an error"
				}
				earlier, shared := results[version]
				switch {
				case err != nil && nativeErr == nil:
					t.Errorf("seed %d, %s: the tool passes, but %v", *editSeed, edit, err)
				case err != nil: // both report the mistake
				case shared && earlier != result:
					t.Errorf("seed %d, %s: the version stays that of\n%s\nbut the tool gives\n%s", *editSeed, edit, earlier, result)
				case path.Dir(edit.file) == "other" && version != first:
					t.Errorf("seed %d, %s: want the version %s, got %s", *editSeed, edit, first, version)
				default:
					results[version] = result
				}
			}
		})
	}
}

// An editedLayout is a repository with one Unit.
type editedLayout struct {
	kind, spec string
	// files has the text of each file. A text that starts with "#!" is executable, and one that starts with "-> " is a link. Edits of
	// texts and of links replace "one" with "two".
	files map[string]string
	// native returns the result of the Unit's tool in the worktree.
	native func(*editedRepository) (string, error)
}

const editedBackend = "terraform {\n  backend \"local\" {}\n}\n"

var editedLayouts = map[string]editedLayout{
	"image with the root as context": imageLayout("api", ".", "api/Dockerfile", map[string]string{
		"api/Dockerfile": "FROM scratch\nCOPY api lib scripts/start.sh /one/",
		"api/one.md":     "one", "api/two.md": "one", "lib/log.py": "one", "scripts/start.sh": "#!/bin/sh one",
		".dockerignore": "**/one.md",
	}),
	"image with links": imageLayout("api", ".", "api/Dockerfile", map[string]string{
		"api/Dockerfile":        "-> ../docker/one.Dockerfile",
		"docker/one.Dockerfile": "FROM scratch\nCOPY api/conf /one", "docker/two.Dockerfile": "FROM scratch\nCOPY api/conf /other",
		"api/conf": "-> ../shared/current", "shared/current": "-> one.conf", "shared/one.conf": "one", "shared/two.conf": "other",
	}),
	"image with a context above its source": imageLayout("services/api", "services", "services/api/Dockerfile", map[string]string{
		"services/api/Dockerfile": "FROM scratch\nCOPY api start.sh /one/",
		"services/api/one.md":     "one", "services/start.sh": "one", "services/.dockerignore": "**/one.md",
	}),
	"root with one shared file": terraformLayout(map[string]string{
		"app/main.tf":       editedBackend + `output "a" { value = "one ${file("${path.module}/../files/policy.json")}" }`,
		"files/policy.json": "one",
	}),
	"root with a module and links": terraformLayout(map[string]string{
		"app/main.tf":       editedBackend + "module \"m\" { source = \"../module\" }\n" + `output "a" { value = ["one", module.m.a, file("linked")] }`,
		"module/main.tf":    `output "a" { value = ["one", file("${path.module}/../files/policy.json")] }`,
		"files/policy.json": "one",
		"app/linked":        "-> ../current/text", "current": "-> v/one", "v/one/text": "one", "v/two/text": "other",
	}),
	"terragrunt": {kind: "Terraform", spec: "{source: {path: live/app}, terraform: {terragrunt: {}, backend: {}, variables: {}, observeOutputs: []}}",
		files: map[string]string{
			"live/app/terragrunt.hcl": "include \"root\" { path = find_in_parent_folders(\"root.hcl\") }\n" +
				`inputs = { a = "one", b = file(find_in_parent_folders("region.txt")), c = file("../../files/policy.json"), e = fileset("../../keys", "*") }`,
			"live/app/main.tf": editedBackend + "# one", "root.hcl": `inputs = { d = "one" }`,
			"live/region.txt": "one", "region.txt": "one for all", "keys/a": "", "files/policy.json": "one",
		},
		native: func(r *editedRepository) (string, error) {
			return r.run("live/app", hosttest.Tool(r.t, "terragrunt"), "render", "--json")
		}},
	"linked script": {kind: "Command", spec: "{source: {path: app}, commands: {apply: ./run}}",
		files: map[string]string{"app/run": "-> ../scripts/one", "scripts/one": "#!/bin/sh\necho one; cat lib/data/text", "scripts/two": "#!/bin/sh",
			"app/lib": "-> ../lib", "lib/data": "-> ../data", "data/text": "-> ../texts/one", "texts/one": "one", "texts/two": "other"},
		native: func(r *editedRepository) (string, error) { return r.run("app", "sh", "-c", "./run") }},
}

func imageLayout(source, context, dockerfile string, files map[string]string) editedLayout {
	const spec = `{source: {path: %s}, build: {context: %q, dockerfile: %s, platform: linux/amd64},
  publish: {targets: {main: {type: registry, repository: REGISTRY/app}}}}`
	return editedLayout{kind: "OciImages", spec: fmt.Sprintf(spec, source, context, dockerfile), files: files,
		native: func(r *editedRepository) (string, error) {
			tag := r.unit + ":" + gittest.Run(r.t, r.dir, "rev-parse", "HEAD")
			if _, err := r.run(".", "docker", "build", "--force-rm", "--no-cache", "--tag", tag, "--file", dockerfile, context); err != nil {
				return "", err
			}
			archive, err := r.run(".", "docker", "save", tag)
			r.check(err)
			return r.filesOfImage(archive), nil
		}}
}

func terraformLayout(files map[string]string) editedLayout {
	return editedLayout{kind: "Terraform", files: files,
		spec: "{source: {path: app}, terraform: {backend: {path: /state/app.tfstate}, variables: {}, observeOutputs: []}}",
		native: func(r *editedRepository) (string, error) {
			if _, err := r.run("app", terraformTool(r.t), "init"); err != nil {
				return "", err
			}
			return r.run("app", terraformTool(r.t), "plan", "-lock=false", "-no-color")
		}}
}

// A fileEdit is one kind of edit to one file.
type fileEdit struct{ kind, file, text string }

func (e fileEdit) String() string { return e.kind + " of " + e.file }

// edits returns all edits of a layout, in a fixed order.
func (l editedLayout) edits() (edits []fileEdit) {
	files := l.allFiles()
	hasAddition := map[string]bool{}
	for _, file := range slices.Sorted(maps.Keys(files)) {
		kinds := []string{"rename", "deletion"}
		if strings.Contains(files[file], "one") {
			kinds = append(kinds, "content or target")
		}
		if !strings.HasPrefix(files[file], "-> ") {
			kinds = append(kinds, "mode")
		}
		if dir := path.Dir(file); !hasAddition[dir] {
			kinds = append(kinds, "sibling")
			hasAddition[dir] = true
		}
		for _, kind := range kinds {
			edits = append(edits, fileEdit{kind, file, files[file]})
		}
	}
	return edits
}

func (l editedLayout) allFiles() map[string]string {
	files := maps.Clone(l.files)
	files["other/text"] = "one"
	return files
}

func (e fileEdit) apply(r *editedRepository) {
	name := filepath.Join(r.dir, e.file)
	switch e.kind {
	case "rename":
		r.check(os.Rename(name, name+".old"))
	case "deletion":
		r.check(os.Remove(name))
	case "content or target":
		r.check(os.Remove(name))
		r.write(e.file, strings.ReplaceAll(e.text, "one", "two"))
	case "mode":
		r.check(os.Chmod(name, modeOfText(e.text)^0o111))
	case "sibling":
		r.write(path.Join(path.Dir(e.file), "added.tf"), `output "added" { value = 1 }`)
	}
}

func modeOfText(text string) os.FileMode {
	if strings.HasPrefix(text, "#!") {
		return 0o755
	}
	return 0o644
}

// An editedRepository is a clone with a layout, and its remote.
type editedRepository struct {
	t           *testing.T
	dir, remote string
	// unit is unique, because images in the Docker engine are named after it.
	unit    string
	isImage bool
	env     []string
}

func newEditedRepository(t *testing.T, layout editedLayout) *editedRepository {
	r := &editedRepository{t: t, dir: t.TempDir(), remote: gittest.Bare(t), unit: "edits-" + strings.ToLower(cryptorand.Text()[:12]),
		isImage: layout.kind == "OciImages"}
	r.env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "DOCKER_HOST=" + os.Getenv("DOCKER_HOST"), "TF_DATA_DIR=" + t.TempDir(),
		"DOCKER_BUILDKIT=0", // older releases of BuildKit cannot read a linked Dockerfile
		"CHECKPOINT_DISABLE=1", "TG_TF_PATH=" + terraformTool(t), shortcutVariable + "=1", hosttest.LazyGC, hosttest.OneProcessor()}
	spec := layout.spec
	if r.isImage {
		server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
		t.Cleanup(server.Close)
		t.Cleanup(func() {
			if err := removeImagesOf(r.unit); err != nil {
				t.Logf("remove the images of %s: %v", r.unit, err)
			}
		})
		spec = strings.Replace(spec, "REGISTRY", server.Listener.Addr().String(), 1)
	}
	gittest.Clone(t, r.dir, r.remote)
	for file, text := range layout.allFiles() {
		r.write(file, text)
	}
	const document = "{apiVersion: %sgitopsctr.io/v1, kind: %s, metadata: {name: %s}, spec: %s}"
	r.write("gitopsctr.yaml", fmt.Sprintf(document, "", "Project", "edits", "{effectLease: null}"))
	r.write("deployment/environments/dev/environment.yaml", fmt.Sprintf(document, "", "Environment", "dev", "{}"))
	r.write("deployment/environments/dev/units/"+r.unit+".yaml", fmt.Sprintf(document, "unit.", layout.kind, r.unit, spec))
	r.push()
	return r
}

func (r *editedRepository) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *editedRepository) write(file, text string) {
	name := filepath.Join(r.dir, file)
	r.check(os.MkdirAll(filepath.Dir(name), 0o755))
	if target, isLink := strings.CutPrefix(text, "-> "); isLink {
		r.check(os.Symlink(target, name))
		return
	}
	gittest.Program(r.t, name, text+"\n")
	r.check(os.Chmod(name, modeOfText(text)))
}

func (r *editedRepository) push() {
	gittest.Commit(r.t, r.dir, "Edit")
	gittest.Run(r.t, r.dir, "clean", "--quiet", "--force", "-d") // a commit has no empty directories
	gittest.Run(r.t, r.dir, "push", "--quiet", "origin", "HEAD:main")
}

// run returns the standard output of a program in a directory of the worktree.
func (r *editedRepository) run(dir, program string, args ...string) (string, error) {
	var stderr bytes.Buffer
	c := exec.Command(program, args...)
	c.Dir, c.Env, c.Stderr = filepath.Join(r.dir, dir), r.env, &stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s fails: %w\n%s%s", c, err, out, &stderr)
	}
	return string(out), nil
}

// deploy returns the version that the environment gets from the commit. Only an image needs its driver for that.
func (r *editedRepository) deploy() (version string, _ error) {
	command, branch, pattern := "apply -e dev --authored --source-revision HEAD", "desired", `revision"\?: .*`
	if r.isImage {
		command, branch, pattern = "converge -e dev --yes", "observed", "app@sha256:[0-9a-f]*"
	}
	if _, err := r.run(".", "gitopsctr", strings.Fields(command)...); err != nil {
		return "", err
	}
	return gittest.Run(r.t, r.remote, "grep", "-h", "--only-matching", pattern, "gitopsctr/"+branch+"/dev", "--", "units", "artifacts"), nil
}

// filesOfImage lists the name, mode and content of each file in the output of docker save.
func (r *editedRepository) filesOfImage(saved string) string {
	image, err := tarball.Image(func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(saved)), nil }, nil)
	r.check(err)
	content := mutate.Extract(image)
	defer func() { r.check(content.Close()) }()
	var files []string
	for archive := tar.NewReader(content); ; {
		entry, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return strings.Join(slices.Sorted(slices.Values(files)), "\n")
		}
		r.check(err)
		text, err := io.ReadAll(archive)
		r.check(err)
		files = append(files, fmt.Sprintf("%s %o %q%s", entry.Name, entry.Mode, text, entry.Linkname))
	}
}
