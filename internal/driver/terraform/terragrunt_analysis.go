package terraform

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// analyzeTerragrunt analyzes a Unit whose source is a Terragrunt unit or stack, without running Terragrunt.
//
// Unlike the analysis of a plain module, it does not check variables and outputs. The module is complete only after Terragrunt has
// generated its files, so the run checks those.
func (a *analyzer) analyzeTerragrunt() driver.Analysis {
	tree := a.subject.Tree
	out := driver.Analysis{Errors: missingFields(a.subject.Spec), StateFiles: []string{tgconfig.ConfigFile}, SettingFiles: a.settingFiles(),
		Loads: func(name string) bool { return loads(name) || tgconfig.IsConfigFile(name) }}
	isStack := a.spec.Terraform.generatedUnit() != ""
	if isStack {
		out.Loads = func(name string) bool { return name == tgconfig.StackFile }
	}
	if a.dir = path.Clean(a.spec.Source.Path); tree == nil || !fs.ValidPath(a.dir) {
		return out
	}
	dir, exists := tree.Real(a.dir)
	if !exists {
		return out
	}
	a.dir = dir
	target := a.spec.Terraform.terragruntTarget(dir, a.spec.envByName())
	problems := a.spec.Terraform.validate(tree, dir, a.spec.Prepare == nil)
	if out.Errors = append(out.Errors, problems...); !fs.ValidPath(target.Dir) {
		return out
	}
	analysis := tgconfig.Analyze(tree, &a.driver.modules, target)
	if isFinalStack := isStack && len(problems) == 0 && a.spec.Prepare == nil; isFinalStack {
		if err := analysis.CheckGenerated(); err != nil {
			out.Errors = append(out.Errors, err)
		}
	}
	if analysis.TooDeep != nil {
		out.Errors = append(out.Errors, nestingError(".", analysis.TooDeep))
	}
	out.Warnings = a.versionFileWarnings(cmp.Or(tgrun.ConfiguredTool(a.driver.options.Env, analysis.Unit.Binary), string(tools.OpenTofu)))
	out.ExternalInputs = func() []driver.Part {
		settings := a.spec.Terraform.inputs(tree, dir, target.Dir)
		return analysis.WithStateInputs(slices.Concat(settings, analysis.FileInputs(), a.terragruntPinInputs(target)))
	}
	out.SoughtInputs = func() []string { return analysis.SoughtInputs(append(tools.VersionFiles(), ".terragrunt-version")) }
	out.Protection = analysis.Protection
	out.ReadDependencies = analysis.ReadDependencies()
	out.Code = analysis.Code()
	out.Files = func() driver.FileUsage {
		template := *a
		template.dir = cmp.Or(analysis.Unit.Template, target.Dir)
		return driver.FileUsage{Incidental: analysis.IncidentalFiles(a.subject.Spec), Needs: template.needs,
			Globs: append([]string{loadedGlob(dir)}, analysis.ModuleGlobs()...)}
	}
	if out.Claim = analysis.Claim(a.backendClaim); out.Claim == nil {
		out.Claim = a.directoryClaim(target.Dir)
	}
	return out
}

// terragruntPinInputs returns the file that pins the version of Terragrunt, if there is one outside the unit's directory.
func (a *analyzer) terragruntPinInputs(target tgconfig.Target) []driver.Part {
	pin := tgrun.FindPin(a.subject.Tree, target.Source)
	pinnedByFile := a.spec.Terraform.Terragrunt.Version == "" && pin.Version != ""
	if !pinnedByFile || path.Dir(pin.From) == target.Dir {
		return nil
	}
	return []driver.Part{{Path: pin.From, Name: "the Terragrunt version in " + pin.From,
		Relevant: func(tree driver.Tree) string { return tgrun.FindPin(tree, target.Source).Version }}}
}

// backendClaim returns the claim on the state of a backend that Terragrunt configures, or nil if a setting is unknown.
func (a *analyzer) backendClaim(b *config.Backend) *driver.Claim {
	st, known := a.state(b)
	claim := st.Claim(a.subject)
	if !known || claim == nil || strings.Contains(claim.Key, config.Unknown) {
		return nil
	}
	claim.Pointer = "/source/path"
	return claim
}

// directoryClaim returns the claim for a state that only Terragrunt can locate. Two Units certainly share a state if they have the same
// environment, directory and environment variables, so the claim consists of those.
func (a *analyzer) directoryClaim(dir string) *driver.Claim {
	env := slices.Sorted(slices.Values(a.spec.Terraform.withWorkspace(a.unitEnvironment())))
	return &driver.Claim{Key: fmt.Sprintf("terragrunt %q %q %q", a.subject.Environment, dir, env),
		Shown: "the state of the Terragrunt unit " + dir, Pointer: "/source/path"}
}
