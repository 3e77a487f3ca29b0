package terraform_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func providerMirror(t *testing.T) string {
	t.Helper()
	dir := os.Getenv("GITOPSCTR_TEST_PROVIDERS")
	if dir == "" {
		hosttest.Missing(t, "GITOPSCTR_TEST_PROVIDERS")
	}
	return dir
}

// scriptMirror returns a copy of providerMirror whose programs are scripts that become the real providers. Each command of the tool
// hashes its providers, which takes longer than starting them.
func scriptMirror(t *testing.T) string {
	t.Helper()
	source, mirror := providerMirror(t), t.TempDir()
	programs, _ := fs.Glob(os.DirFS(source), "*/*/*/*/*/terraform-provider-*") // the pattern is valid
	for _, program := range programs {
		script := filepath.Join(mirror, program)
		if err := os.MkdirAll(filepath.Dir(script), 0o700); err != nil {
			t.Fatal(err)
		}
		gittest.Program(t, script, fmt.Sprintf("#!/bin/sh\nexec %q\n", filepath.Join(source, program)))
	}
	return mirror
}

// mirrorSetting returns the environment entry that makes the tool install providers only from dir.
func mirrorSetting(t *testing.T, dir string) string {
	t.Helper()
	f := newFixture(t, map[string]string{"tfrc": fmt.Sprintf("provider_installation {\n  filesystem_mirror { path = %q }\n}\n", dir)})
	return "TF_CLI_CONFIG_FILE=" + filepath.Join(f.Module, "tfrc")
}

func requireProvider(name string) string {
	return fmt.Sprintf("terraform {\n  required_providers {\n    %s = { source = \"registry.terraform.io/hashicorp/%[1]s\" }\n  }\n}\n", name)
}

const nullProvider = "registry.terraform.io/hashicorp/null"

// A nullPackage is a release of the null provider. Its program is a script that becomes the real provider, because packing, copying and
// hashing that would be most of a test's time.
type nullPackage struct {
	version, platform string
	archive           []byte
}

// paddingSize makes a download last long enough for the driver, which polls for the archive.
const paddingSize = 6 << 20

func newNullPackage(t *testing.T) nullPackage {
	t.Helper()
	program := onlyFile(t, providerMirror(t), nullProvider, "*", "*", "terraform-provider-*")
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	add := func(name string, content []byte) error {
		header := &zip.FileHeader{Name: name, Method: zip.Store}
		header.SetMode(0o755)
		file, err := w.CreateHeader(header)
		if err == nil {
			_, err = file.Write(content)
		}
		return err
	}
	script := fmt.Appendf(nil, "#!/bin/sh\nexec %q\n", program)
	if err := errors.Join(add(filepath.Base(program), script), add("padding", make([]byte, paddingSize)), w.Close()); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(program)
	return nullPackage{version: filepath.Base(filepath.Dir(dir)), platform: filepath.Base(dir), archive: archive.Bytes()}
}

// lockFile returns a lock file with the archive's checksum, and that of some unpacked files unless it is "".
func (p nullPackage) lockFile(unpacked string) string {
	hashes := fmt.Sprintf(`"zh:%x"`, sha256.Sum256(p.archive))
	if unpacked != "" {
		hashes = `"` + unpacked + `", ` + hashes
	}
	return fmt.Sprintf("provider %q {\n  version = %q\n  hashes = [%s]\n}\n", nullProvider, p.version, hashes)
}

// A lock file from another platform has the archive's checksum, but none for the unpacked package.
func TestCachedProviderIsNeverRewritten(t *testing.T) {
	t.Parallel()
	null := newNullPackage(t)
	mirror := newFixture(t, map[string]string{
		fmt.Sprintf("%s/terraform-provider-null_%s_%s.zip", nullProvider, null.version, null.platform): string(null.archive),
	})
	foreign := null.lockFile("")

	withEachTool(t, func(t *testing.T, tool string) {
		cache := t.TempDir()
		d := newDriver(t, func(o *terraform.Options) {
			o.Tool, o.PluginCacheDir, o.Env = tool, cache, append(o.Env, mirrorSetting(t, mirror.Module))
		})
		var first os.FileInfo
		for i, lock := range []string{foreign, foreign, "# lists no provider\n"} {
			f := newFixture(t, map[string]string{"main.tf": backendBlock + requireProvider("null"), ".terraform.lock.hcl": lock})
			if _, err := d.Plan(t.Context(), f.with(plainSpec)); err != nil {
				t.Fatalf("Unit %d: %v", i, err)
			}
			programs, _ := filepath.Glob(filepath.Join(cache, nullProvider, null.version, null.platform, "terraform-provider-*"))
			if len(programs) != 1 {
				t.Fatalf("want one cached program, got %q", programs)
			}
			info, err := os.Stat(programs[0])
			switch {
			case err != nil:
				t.Fatal(err)
			case first == nil:
				first = info
			case !info.ModTime().Equal(first.ModTime()):
				t.Fatalf("Unit %d rewrote the cached provider:\n%s", i, f.Log)
			}
		}
	})
}

func TestUnpackedMirrorServesEveryUnit(t *testing.T) {
	t.Parallel()
	withEachTool(t, func(t *testing.T, tool string) {
		d := newDriver(t, func(o *terraform.Options) {
			o.Tool, o.PluginCacheDir, o.Env = tool, t.TempDir(), append(o.Env, mirrorSetting(t, scriptMirror(t)))
		})
		for i := range 2 {
			f := newFixture(t, map[string]string{"main.tf": backendBlock + requireProvider("null")})
			if _, err := d.Plan(t.Context(), f.with(plainSpec)); err != nil {
				t.Fatal(err)
			}
			if log := f.Log.String(); !strings.Contains(log, "- Installed ") {
				t.Errorf("Unit %d: want the provider from the mirror, got:\n%s", i, log)
			}
		}
	})
}

func TestFileBesideTheModuleIsNoDrift(t *testing.T) {
	t.Parallel()
	f := newFixture(t, map[string]string{"main.tf": backendBlock + requireProvider("local") +
		"resource \"local_file\" \"f\" {\n  filename = \"${path.module}/inventory\"\n  content = \"x\"\n}\n"})
	d := terraform.New(terraform.Options{Env: append(realEnv(t), mirrorSetting(t, scriptMirror(t)))})
	f.unit.Previous.Result = mustReconcile(t, d, f.with(plainSpec)).Result
	if err := os.Remove(filepath.Join(f.Module, "inventory")); err != nil { // as in a new checkout
		t.Fatal(err)
	}
	if drift, err := d.Verify(t.Context(), f.with(plainSpec)); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %s and %v", drift.Changes, err)
	}
}

func TestPlanRefreshes(t *testing.T) {
	t.Parallel()
	live := filepath.Join(t.TempDir(), "live")
	f := newFixture(t, map[string]string{"main.tf": backendBlock + requireProvider("local") +
		fmt.Sprintf("resource \"local_file\" \"f\" {\n  filename = %q\n  content = \"x\"\n}\n", live)})
	options := terraform.Options{Env: append(realEnv(t), mirrorSetting(t, scriptMirror(t)))}
	f.unit.Previous.Result = mustReconcile(t, terraform.New(options), f.with(plainSpec)).Result
	check := func(skipRefresh bool, want driver.Changes, warning string) {
		t.Helper()
		options.SkipRefresh = skipRefresh
		got, err := terraform.New(options).Plan(t.Context(), f.with(plainSpec))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.Changes); diff != "" {
			t.Errorf("changes (-want +got):\n%s", diff)
		}
		if all := strings.Join(got.Warnings, "\n"); !strings.Contains(all, warning) || strings.Contains(all, "state is missing") {
			t.Errorf("want the warning %q, got %q", warning, all)
		}
	}
	if err := os.Remove(live); err != nil {
		t.Fatal(err)
	}
	check(false, driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: "local_file.f", Action: "create"}},
		External: []driver.ResourceChange{{Address: "local_file.f", Action: "destroy"}}}, "")
	check(true, driver.Changes{Unrefreshed: true}, "")

	if err := os.Mkdir(live, 0o700); err != nil { // the provider can no longer read the resource
		t.Fatal(err)
	}
	check(false, driver.Changes{Unrefreshed: true}, "not refreshed")
}
