package manifests

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/kustomize"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// Analyze implements driver.Driver.
func (d *Driver) Analyze(s driver.Subject) driver.Analysis {
	spec := unitspec.Decode(s.Spec)
	a := driver.Analysis{Invalid: checkSpec(s.Spec, spec), ManualTeardown: !d.destroys(spec), Retention: d.retention(spec),
		ExternalInputs: func() []driver.Part { return externalInputs(s.Tree, spec) }}
	a.Adopts = !spec.External()
	if spec.Helm() {
		a.SettingFiles = chart.SettingFiles(spec.Materialize.ValuesFiles)
		a.Ignores = func(file string) bool {
			return chart.Ignores(s.Tree, spec.Source.Path, spec.Materialize.ValuesFiles, spec.Materialize.Values.Texts(), file)
		}
		a.DeclaresString = func(pointer string) bool {
			below, isValue := strings.CutPrefix(pointer, "/materialize/values/")
			return isValue && chart.DeclaresString(s.Tree, spec.Source.Path, spec.Materialize.Values, "/"+below)
		}
		a.Version = func(tree fs.FS) string { return chart.Label(tree, spec.Source.Path) }
	}
	if !spec.Helm() && !spec.Kustomize() {
		a.Files = func() driver.FileUsage { return plainFiles(spec) }
	}
	return a
}

// plainFiles returns the file patterns that a Unit with plain manifests reads. It needs no other file of its source.
func plainFiles(spec unitspec.Spec) (usage driver.FileUsage) {
	patterns := spec.Materialize.Paths
	if len(patterns) == 0 {
		patterns = defaultPaths
	}
	for _, pattern := range patterns {
		usage.Reads = append(usage.Reads, driver.FileRead{Pattern: path.Join(spec.Source.Path, pattern), Location: "materialize.paths"})
	}
	usage.Needs = func(driver.LocalFile) driver.Need { return driver.Unneeded }
	return usage
}

// checkSpec refuses values that the schema accepts: paths that leave the source, empty strings and timeouts that are not positive.
func checkSpec(authored *document.Node, spec unitspec.Spec) error {
	if spec.External() && document.As[bool](authored.Get("existing")) {
		return driver.Invalid("/existing", "needs a direct delivery, which can compare the manifests with the cluster", "remove it")
	}
	for i, pattern := range spec.Materialize.Paths {
		if err := source.CheckPath(pattern); err != nil {
			return driver.Invalid(fmt.Sprintf("/materialize/paths/%d", i), err.Error(), "write a pattern below source.path, such as **/*.yaml")
		}
	}
	for i, file := range spec.Materialize.ValuesFiles {
		if path.IsAbs(file) || !fs.ValidPath(path.Join(spec.Source.Path, file)) {
			return driver.Invalid(fmt.Sprintf("/materialize/valuesFiles/%d", i), file+" is outside the repository", "write a path relative to source.path")
		}
	}
	// Look for empty strings and zeros in the document, because the struct cannot distinguish them from absent fields.
	sections := []string{"/materialize", "/delivery", "/delivery/observer"}
	for i := range spec.Delivery.Wait {
		sections = append(sections, fmt.Sprintf("/delivery/wait/%d", i))
	}
	for _, pointer := range sections {
		section, _ := authored.At(pointer) // nil if absent
		for _, f := range document.As[document.Table[*document.Node]](section) {
			if text := document.As[*string](f.Value); text != nil && *text == "" {
				return driver.Invalid(pointer+"/"+f.Name, "is empty", "give it a value")
			}
			if seconds, ok := f.Value.Int64(); ok && seconds <= 0 {
				return driver.Invalid(pointer+"/"+f.Name, fmt.Sprintf("is %d", seconds), "give it a number of seconds above 0")
			}
		}
	}
	return cluster.CheckAccess(authored, unitspec.ClusterPointer)
}

// externalInputs returns the inputs outside source.path: values files, file:// dependencies and kustomize bases.
func externalInputs(tree driver.Tree, spec unitspec.Spec) []driver.Part {
	switch {
	case spec.Helm():
		return chart.ExternalInputs(tree, spec.Source.Path, spec.Materialize.ValuesFiles, chart.LocalDependencies)
	case spec.Kustomize():
		return chart.ExternalInputs(tree, spec.Source.Path, nil, kustomize.References)
	}
	return nil
}
