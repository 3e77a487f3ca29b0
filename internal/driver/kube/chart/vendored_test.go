package chart

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

type edits map[string]string

func wrapperOf(version, repository string) string {
	return "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: base, version: '" + version + "', repository: '" + repository + "'}]}"
}

func lockOf(version string) string { return "dependencies: [{name: base, version: '" + version + "'}]" }

func subchartOf(name, version string) string {
	return "{apiVersion: v2, name: " + name + ", version: " + version + "}"
}

func withAliases(first, second string) string {
	return "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: base, alias: a, version: '" + first + "'}, {name: base, alias: b, version: '" + second + "'}]}"
}

// directory returns the files of an unpacked subchart, with the versions that it, Chart.yaml and the lock have.
func directory(version, declared, locked string) edits {
	rename := strings.NewReplacer("name: base", "name: sub").Replace
	return edits{"app/charts/sub/Chart.yaml": subchartOf("sub", version), "app/Chart.yaml": rename(wrapperOf(declared, "")), "app/Chart.lock": rename(lockOf(locked))}
}

// vendoringUnit returns a Unit whose chart has an archive of the directory base, from before the edits.
func vendoringUnit(t *testing.T, later edits) driver.Unit {
	t.Helper()
	root := t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(files edits) {
		for name, text := range files {
			must(os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o755))
			must(os.WriteFile(filepath.Join(root, name), []byte(text), 0o644))
		}
	}
	write(edits{"app/Chart.yaml": wrapperOf("1.x", "file://../base"), "base/Chart.yaml": "{apiVersion: v2, name: base, version: 1.0.0}",
		"base/values.yaml": "a: 1", "base/templates/a.yaml": "one\n"})
	base, err := chartloader.LoadDir(filepath.Join(root, "base"))
	must(err)
	_, err = chartutil.Save(base, filepath.Join(root, "app", "charts"))
	must(err)
	write(later)
	spec, err := document.Decode("spec.yaml", []byte("source: {path: app}"))
	must(err)
	return drivertest.Unit(driver.Unit{Spec: spec, Checkout: driver.Checkout{Dir: root}})
}

func TestContradictions(t *testing.T) {
	const remote = "https://charts.example.test"
	for name, c := range map[string]struct {
		edits edits
		want  string
	}{
		"a current archive":         {edits{"app/Chart.lock": lockOf("1.0.0")}, ""},
		"a locked upgrade":          {edits{"app/Chart.yaml": wrapperOf("1.x", remote), "app/Chart.lock": lockOf("1.1.0")}, "Chart.lock has 1.1.0"},
		"an upgrade without a lock": {edits{"app/Chart.yaml": wrapperOf("2.0.0", remote)}, "Chart.yaml has 2.0.0"},
		"a range without a lock":    {edits{"app/Chart.yaml": wrapperOf("1.x", remote)}, ""},
		"another spelling":          {edits{"app/Chart.lock": lockOf("v1.0.0")}, ""},
		"an edited template":        {edits{"base/templates/a.yaml": "two"}, "differs from file://../base in templates/a.yaml"},
		"a new template":            {edits{"base/templates/b.yaml": "two"}, "templates/b.yaml"},
		"edited values":             {edits{"base/values.yaml": "a: 2"}, "values.yaml"},
		"harmless edits":            {edits{"base/values.yaml": "a: 1 # one", "base/README.md": "a", "base/templates/a.yaml": "one\r\n"}, ""},
		"a missing directory":       {edits{"app/Chart.yaml": wrapperOf("1.x", "file://../gone")}, ""},
		"a raised dependency": {edits{"app/Chart.yaml": wrapperOf("2.0.0", remote), "app/Chart.lock": lockOf("1.0.0")},
			"Chart.yaml has 2.0.0; run helm dependency update app"},
		"a raised dependency and lock": {edits{"app/Chart.yaml": wrapperOf("2.0.0", remote), "app/Chart.lock": lockOf("2.0.0")},
			"Chart.lock has 2.0.0; run helm dependency build app"},
		"one raised alias": {edits{"app/Chart.yaml": withAliases("1.0.0", "2.0.0")}, "Chart.yaml has 2.0.0"},
		"two aliases":      {edits{"app/Chart.yaml": withAliases("1.0.0", "1.x")}, ""},

		"a directory":                 {directory("2.0.0", "2.0.0", "2.0.0"), ""},
		"a directory in a range":      {directory("2.1.0", "2.x", "2.x"), ""},
		"a directory that is too old": {directory("1.0.0", "2.0.0", "1.0.0"), "charts/sub, which has version 1.0.0, but Chart.yaml has 2.0.0; put that version into charts/sub"},
		"a directory behind its lock": {directory("2.0.0", "2.x", "2.1.0"), "Chart.lock has 2.1.0; put that version"},
		"a directory before its lock": {directory("2.0.0", "2.0.0", "1.0.0"), "Chart.lock has 1.0.0; run helm dependency update app"},
		"an undeclared directory":     {edits{"app/charts/sub/Chart.yaml": subchartOf("sub", "9.0.0")}, ""},
		"a directory within a directory": {edits{
			"app/charts/sub/Chart.yaml":             strings.Replace(wrapperOf("2.0.0", ""), "name: app", "name: sub", 1),
			"app/charts/sub/charts/base/Chart.yaml": subchartOf("base", "1.0.0")}, "charts/base, which has version 1.0.0"},

		"an undeclared archive": {edits{"app/Chart.yaml": "{apiVersion: v2, name: app, version: 1.0.0}", "base/values.yaml": "a: 2"}, ""},
	} {
		warnings, err := CheckArchives(t.Context(), vendoringUnit(t, c.edits))
		if got := strings.Join(warnings, "\n"); err != nil || (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: want a warning with %q, got %q and %v", name, c.want, got, err)
		}
	}
}

func TestTwoVersionsOfOneDependency(t *testing.T) {
	const remote = "https://charts.example.test"
	declaring := func(stable, canary, repository string) string {
		return "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: base, alias: stable, version: '" + stable + "', repository: 'file://../base'}, " +
			"{name: base, alias: canary, version: '" + canary + "', repository: '" + repository + "'}]}"
	}
	lock := "dependencies: [{name: base, version: 1.0.0, repository: 'file://../base'}, {name: base, version: 2.1.0, repository: '" + remote + "'}]"
	for name, c := range map[string]struct {
		edits edits
		// want has the versions of the loaded subcharts, and those to download.
		want   string
		warned bool
	}{
		"one from a repository": {edits{"app/Chart.yaml": declaring("1.0.0", "2.0.0", remote)}, "1.0.0 [base 2.0.0]", false},
		"with a lock":           {edits{"app/Chart.yaml": declaring("1.x", "2.x", remote), "app/Chart.lock": lock}, "1.0.0 [base 2.1.0]", false},
		"one from a directory": {edits{"app/Chart.yaml": declaring("1.0.0", "2.0.0", "file://../next"), "next/Chart.yaml": subchartOf("base", "2.0.0")},
			"1.0.0 2.0.0 []", false},
		"the archive fits both":    {edits{"app/Chart.yaml": declaring("1.0.0", "1.x", remote)}, "1.0.0 []", false},
		"the archive fits neither": {edits{"app/Chart.yaml": declaring("3.0.0", "2.0.0", remote)}, "1.0.0 []", true},
		"one without a repository": {edits{"app/Chart.yaml": declaring("1.0.0", "2.0.0", "")}, "1.0.0 []", true},
	} {
		root, err := filepath.EvalSymlinks(vendoringUnit(t, c.edits).Checkout.Dir)
		if err != nil {
			t.Fatal(err)
		}
		r, missing := Request{Root: root, Dir: filepath.Join(root, "app")}, &MissingError{}
		loaded, err := r.Load()
		if err != nil && !errors.As(err, &missing) {
			t.Fatalf("%s: %v", name, err)
		}
		var got string
		for _, s := range loaded.Dependencies() {
			got += s.Metadata.Version + " "
		}
		got += fmt.Sprint(missing.Charts)
		if found := r.Contradictions(); got != c.want || (len(found) > 0) != c.warned {
			t.Errorf("%s: want %q and a warning: %t, got %q and %q", name, c.want, c.warned, got, found)
		}
	}
}

func TestOnlyANewContradictionFails(t *testing.T) {
	stale := edits{"base/values.yaml": "a: 2"}
	unrelated := maps.Clone(stale)
	unrelated["app/values.yaml"] = "b: 1"
	raised := edits{"app/Chart.yaml": wrapperOf("2.0.0", "https://charts.example.test"), "app/Chart.lock": lockOf("1.0.0")}
	for name, c := range map[string]struct {
		deployed, next    edits
		rolledBack, fails bool
	}{
		"new":                         {next: stale, fails: true},
		"deployed already":            {deployed: stale, next: unrelated},
		"another one":                 {deployed: stale, next: edits{"base/values.yaml": "a: 3"}, fails: true},
		"a raised dependency":         {next: raised, fails: true},
		"raised and deployed already": {deployed: raised, next: raised},
		"a raised directory":          {deployed: directory("1.0.0", "1.0.0", "1.0.0"), next: directory("1.0.0", "2.0.0", "2.0.0"), fails: true},
		"a rollback":                  {next: stale, rolledBack: true},
	} {
		u := vendoringUnit(t, c.next)
		u.Mode.RolledBack = c.rolledBack
		drivertest.Wire(&u, drivertest.Stubs{WithDeployed: func(_ context.Context, call func(driver.Unit) error) error { return call(vendoringUnit(t, c.deployed)) }})
		if warnings, err := CheckArchives(t.Context(), u); (err != nil) != c.fails || (len(warnings) == 0) != c.fails {
			t.Errorf("%s: got %q and %v", name, warnings, err)
		}
	}
}
