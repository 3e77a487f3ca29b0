package architecture

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"text/template"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// archive is what .goreleaser.yaml makes of version 1.2.3 for one platform.
type archive struct{ system, machine, name string }

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func expand(t *testing.T, text string, values map[string]string) string {
	t.Helper()
	trim := template.FuncMap{"trimV": func(s string) string { return strings.TrimPrefix(s, "v") }}
	parsed, err := template.New("").Funcs(trim).Option("missingkey=error").Parse(text)
	var out strings.Builder
	if err == nil {
		err = parsed.Execute(&out, values)
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// archives expands the templates of .goreleaser.yaml.
func archives(t *testing.T) []archive {
	t.Helper()
	var release struct {
		Project  string                            `yaml:"project_name"`
		Builds   []struct{ Goos, Goarch []string } `yaml:"builds"`
		Archives []struct {
			Name      string `yaml:"name_template"`
			Formats   []string
			Overrides []struct {
				Goos    string
				Formats []string
			} `yaml:"format_overrides"`
		}
	}
	readYAML(t, "../../.goreleaser.yaml", &release)
	var all []archive
	for _, system := range release.Builds[0].Goos {
		for _, machine := range release.Builds[0].Goarch {
			format := release.Archives[0].Formats[0]
			for _, o := range release.Archives[0].Overrides {
				if o.Goos == system {
					format = o.Formats[0]
				}
			}
			name := expand(t, release.Archives[0].Name, map[string]string{
				"ProjectName": release.Project, "Version": "1.2.3", "Os": system, "Arch": machine,
			})
			all = append(all, archive{system, machine, name + "." + format})
		}
	}
	if len(all) < 6 {
		t.Fatalf("a release has only %v", all)
	}
	return all
}

// TestAquaFindsTheArchives: packaging/aqua.yaml names each archive of a release as .goreleaser.yaml does.
func TestAquaFindsTheArchives(t *testing.T) {
	t.Parallel()
	var registry struct {
		Packages []struct {
			Asset, Format string
			Overrides     []struct{ Goos, Format string }
		}
	}
	readYAML(t, "../../packaging/aqua.yaml", &registry)
	aqua := registry.Packages[0]
	for _, a := range archives(t) {
		format := aqua.Format
		for _, o := range aqua.Overrides {
			if o.Goos == a.system {
				format = o.Format
			}
		}
		values := map[string]string{"Version": "v1.2.3", "OS": a.system, "Arch": a.machine, "Format": format}
		if got := expand(t, aqua.Asset, values); got != a.name {
			t.Errorf("aqua asks for %s, the release has %s", got, a.name)
		}
	}
}

// TestAsdfInstallsReleases: the scripts in bin/ find the archive of each system that asdf runs on, and take none whose checksum is wrong.
func TestAsdfInstallsReleases(t *testing.T) {
	t.Parallel()
	hosttest.Tool(t, "curl")
	// As uname says them.
	systems := map[string]string{"linux": "Linux", "darwin": "Darwin"}
	machines := map[string][]string{"amd64": {"x86_64"}, "arm64": {"aarch64", "arm64"}}
	for _, a := range archives(t) {
		if systems[a.system] == "" {
			continue
		}
		for _, machine := range machines[a.machine] {
			t.Run(a.system+" "+machine, func(t *testing.T) {
				t.Parallel()
				packed := pack(t, a.name)
				sums := fmt.Sprintf("%x  other.tar.gz\n%x  %s\n", sha256.Sum256(nil), sha256.Sum256([]byte(packed)), a.name)
				next := strings.NewReplacer("1.2.3", "1.2.4")
				files := map[string]string{
					"/v1.2.3/" + a.name:               packed,
					"/v1.2.3/checksums.txt":           sums,
					"/v1.2.4/" + next.Replace(a.name): packed + "!",
					"/v1.2.4/checksums.txt":           next.Replace(sums),
				}
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if files[r.URL.Path] == "" {
						http.NotFound(w, r)
					}
					_, _ = w.Write([]byte(files[r.URL.Path]))
				}))
				defer server.Close()
				tools, download, install := t.TempDir(), t.TempDir(), t.TempDir()
				gittest.Program(t, filepath.Join(tools, "uname"), "#!/bin/sh\necho "+systems[a.system]+" "+machine+"\n")
				run := func(script, version string) (string, error) {
					c := exec.CommandContext(t.Context(), "../../bin/"+script)
					c.Env = append(os.Environ(), "PATH="+tools+":"+os.Getenv("PATH"), "GITOPSCTR_RELEASES="+server.URL, "no_proxy=*",
						"ASDF_INSTALL_TYPE=version", "ASDF_INSTALL_VERSION="+version, "ASDF_DOWNLOAD_PATH="+download, "ASDF_INSTALL_PATH="+install)
					out, err := c.CombinedOutput()
					return string(out), err
				}
				for version, want := range map[string]string{"1.2.4": "is not what", "1.2.5": "404"} {
					out, err := run("download", version)
					if left, _ := os.ReadDir(download); err == nil || !strings.Contains(out, want) || len(left) > 0 {
						t.Errorf("%s: %v, left %v\n%s", version, err, left, out)
					}
				}
				for _, script := range []string{"download", "install"} {
					if out, err := run(script, "1.2.3"); err != nil {
						t.Fatalf("%s: %v\n%s", script, err, out)
					}
				}
				if program, _ := os.ReadFile(filepath.Join(install, "bin/gitopsctr")); string(program) != a.name {
					t.Errorf("installed %q", program)
				}
			})
		}
	}
}

// pack makes a tar.gz of a program with this text.
func pack(t *testing.T, text string) string {
	t.Helper()
	var packed strings.Builder
	zipped := gzip.NewWriter(&packed)
	files := tar.NewWriter(zipped)
	err := files.AddFS(fstest.MapFS{"gitopsctr": {Data: []byte(text), Mode: 0o755}})
	if err := errors.Join(err, files.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

// TestAsdfListsReleases: in their order, without the tags that the Action is used by.
func TestAsdfListsReleases(t *testing.T) {
	t.Parallel()
	remote, plugin := gittest.Bare(t), filepath.Join(t.TempDir(), "plugin")
	gittest.Clone(t, plugin, remote)
	if err := os.CopyFS(filepath.Join(plugin, "bin"), os.DirFS("../../bin")); err != nil {
		t.Fatal(err)
	}
	gittest.Commit(t, plugin, "One")
	for _, tag := range []string{"v1.10.0", "v1.9.0", "v1.9", "v1", "other"} {
		gittest.Run(t, plugin, "tag", tag)
	}
	gittest.Run(t, plugin, "push", "--quiet", "--tags", "origin")
	got, err := exec.CommandContext(t.Context(), "bash", filepath.Join(plugin, "bin/list-all")).CombinedOutput()
	if err != nil || string(got) != "1.9.0 1.10.0\n" {
		t.Errorf("%v\n%s", err, got)
	}
}
