package chart

import (
	"bytes"
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"
	"sigs.k8s.io/yaml"
)

// What hack/suites/helm-charts.sh gives: the command of Version, and directories with charts to compare the two with.
var (
	helm   = flag.String("helm", "", "write what this helm command renders as what is wanted")
	charts = flag.String("charts", "", "compare with the helm command on the charts below this directory")
)

// helmTemplate is what the command prints of a chart.
func helmTemplate(t *testing.T, dir string, values []byte) ([]byte, error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), *helm, "template", "shop", dir, "--namespace", "front", "--include-crds", "--values", "-")
	command.Stdin, command.Env = bytes.NewReader(values), []string{"HOME=" + t.TempDir()}
	return command.Output()
}

// TestChartsAsHelm renders charts of the shapes that public ones have. The wanted manifests are those of the helm command of Version.
func TestChartsAsHelm(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(files) < 10 {
		t.Fatalf("want ten charts, got %d, %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			archive, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			var values, want []byte
			var chart []txtar.File
			for _, f := range archive.Files {
				switch f.Name {
				case "values":
					values = f.Data
				case "manifest":
					want = f.Data
					continue
				default:
					path := filepath.Join(dir, filepath.FromSlash(f.Name))
					if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
						t.Fatal(err)
					}
					if err := os.WriteFile(path, f.Data, 0o644); err != nil {
						t.Fatal(err)
					}
				}
				chart = append(chart, f)
			}
			if *helm != "" {
				if want, err = helmTemplate(t, dir, values); err != nil {
					t.Fatal(err)
				}
				chart = append(chart, txtar.File{Name: "manifest", Data: want})
				archive.Files = chart
				if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if values, err = yaml.YAMLToJSON(values); err != nil {
				t.Fatal(err)
			}
			got, err := Render(t.Context(), Request{Dir: dir, Release: "shop", Namespace: "front", Values: values}, Variant{})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), string(got)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestPublicCharts compares with the helm command on whatever charts there are. What neither renders says nothing.
func TestPublicCharts(t *testing.T) {
	if *charts == "" {
		t.Skip("no charts; run hack/suites/helm-charts.sh DIRECTORY") //nolint:forbidigo // the charts come from outside hosts
	}
	same, neither := 0, 0
	check := func(dir string) {
		want, refused := helmTemplate(t, dir, nil)
		got, err := Render(t.Context(), Request{Dir: dir, Release: "shop", Namespace: "front"}, Variant{})
		switch {
		case refused != nil && err != nil:
			neither++
			t.Logf("%s: %v", dir, err)
		case refused != nil || err != nil:
			t.Errorf("%s: helm says %v, we say %v", dir, refused, err)
		case !bytes.Equal(want, got):
			t.Errorf("%s (-want +got):\n%s", dir, cmp.Diff(strings.Split(string(want), "\n"), strings.Split(string(got), "\n")))
		default:
			same++
		}
	}
	err := filepath.WalkDir(*charts, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if entry.Name() == "Chart.yaml" {
			check(filepath.Dir(path))
			return filepath.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d charts are rendered the same, %d by neither", same, neither)
}

// TestChartsOfHelm renders charts that the Helm project has for its own command, with what that prints of them.
func TestChartsOfHelm(t *testing.T) {
	t.Parallel()
	module, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "helm.sh/helm/v4").Output()
	if err != nil {
		t.Fatal(err)
	}
	data := filepath.Join(strings.TrimSpace(string(module)), "pkg", "cmd", "testdata")
	for chart, printed := range map[string]string{
		"subchart": "template-with-crds.txt", "chart-with-template-lib-dep": "template-chart-with-template-lib-dep.txt",
		"chart-with-template-lib-archive-dep": "template-chart-with-template-lib-archive-dep.txt", "issue-9027": "issue-9027.txt", "object-order": "object-order.txt",
	} {
		want, err := os.ReadFile(filepath.Join(data, "output", printed))
		if err != nil {
			t.Fatal(err)
		}
		got, err := Render(t.Context(), Request{Dir: filepath.Join(data, "testcharts", chart), Release: "release-name", Namespace: "default"}, Variant{})
		if err != nil {
			t.Errorf("%s: %v", chart, err)
			continue
		}
		// Helm's own tests assume an old cluster.
		version := strings.NewReplacer(`kube-version/minor: "37"`, `kube-version/minor: "20"`, KubeVersion, "v1.20.0").Replace(string(got))
		if diff := cmp.Diff(string(want), version); diff != "" {
			t.Errorf("%s (-want +got):\n%s", chart, diff)
		}
	}
}
