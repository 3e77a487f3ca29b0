package adopt

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// Notes on the parts of a Terragrunt unit that a conversion drops or freezes.
const (
	askCopiedFile = "unit skipped, because Terragrunt copies this file into the module. " +
		"Move it to the module, or delete the rendered files to run Terragrunt in place"
	noteCopiedFile     = "Terragrunt copies this into the module, and the Unit does not use it. Move it there if the module needs it"
	noteGeneratedFile  = "Terragrunt generates this file. Add it to the module"
	noteReplacedFile   = "Terragrunt replaces this file with other contents, and the Unit does not. Update the file"
	noteTerragruntHook = "not converted. Pass values with --var-file or --var, and move commands to prepare or to steps of the job"
	noteDroppedSetting = "not converted. See the equivalents in docs/guides/existing-terragrunt.md"
	noteFrozenSource   = "the documents hold the values that this had when you rendered, and do not follow changes. " +
		"Check that they include no secret"
	askDisabled = "skipped, because skip or an exclude block disables it. Enable it and render again, or pass --exclude ROOT"
)

// droppedSettings change how Terragrunt runs a unit, and have no part in the conversion.
var droppedSettings = strings.Fields(`iam_role iam_web_identity_token prevent_destroy errors retryable_errors engine feature
	terraform_version_constraint`)

// reportLosses notes everything that Terragrunt does for a unit and that the converted Unit will not do.
func (in *instance) reportLosses() {
	rendered := in.rendered.document
	in.reportGeneratedFiles()
	for _, kind := range []string{"extra_arguments", "before_hook", "after_hook", "error_hook"} {
		for _, name := range renderedField(rendered, "terraform").Get(kind).Keys() {
			in.remarks.Add(noteTerragruntHook, in.place(kind+" "+name))
		}
	}
	for _, name := range droppedSettings {
		if isSet(renderedField(rendered, name)) {
			in.remarks.Add(noteDroppedSetting, in.place(name))
		}
	}
	if isSet(renderedField(rendered, "remote_state").Get("encryption")) {
		in.remarks.Add(noteDroppedSetting, in.place("remote_state.encryption"))
	}
	if in.terragrunt.Excluded && len(in.terragrunt.Variables) == 0 {
		in.skip(askDisabled, in.home)
	} else if in.terragrunt.MayExclude {
		in.remarks.Add(noteDroppedSetting, in.place("skip or exclude"))
	}
	for _, name := range slices.Sorted(maps.Keys(in.terragrunt.Variables)) {
		in.remarks.Add(noteFrozenSource, "get_env("+name+")")
	}
	in.remarks.Add(noteFrozenSource, in.terragrunt.External...)
	in.remarks.Add(noteFrozenSource, in.terragrunt.Data...)
}

// isSet reports whether a rendered setting holds anything but zero values.
func isSet(n *document.Node) bool {
	switch {
	case n.IsNull():
		return false
	case n.Kind == document.Map:
		return slices.ContainsFunc(n.Fields(), func(f document.Field) bool { return isSet(f.Value) })
	case n.Kind == document.List:
		return slices.ContainsFunc(n.Items(), isSet)
	case n.Kind == document.Bool:
		return n.Bool
	}
	return n.Kind != document.String || n.Str() != ""
}

// reportGeneratedFiles notes the files of generate blocks that the module lacks, or has with other contents.
func (in *instance) reportGeneratedFiles() {
	for _, name := range renderedField(in.rendered.document, "generate").Keys() {
		block := renderedField(in.rendered.document, "generate", name)
		file := path.Join(in.dir, block.Get("path").Str())
		switch data, err := in.tree.ReadFile(file); {
		case isSet(block.Get("disable")):
		case err != nil:
			in.notesOnFiles().Add(noteGeneratedFile, file)
		case block.Get("if_exists").Str() != "skip" && !strings.Contains(squeezed(string(data)), squeezed(block.Get("contents").Str())):
			in.notesOnFiles().Add(noteReplacedFile, file)
		}
	}
}

// notesOnFiles returns the list to which a note on a generated file is added. The remarks of a skipped instance are not printed, so
// there the note joins the questions. The user then sees everything that the module lacks at once.
func (in *instance) notesOnFiles() *scaffold.Notes {
	if in.skipped() {
		return &in.questions
	}
	return &in.remarks
}

// squeezed collapses each run of white space to one space.
func squeezed(text string) string { return strings.Join(strings.Fields(text), " ") }

// reportCopiedFiles reports the files next to terragrunt.hcl that Terragrunt copies into the module, and that the converted Unit
// would lack. It skips the instance if such a file adds to the module's code or replaces one of its files.
func (in *instance) reportCopiedFiles() {
	if in.dir == in.home {
		return
	}
	entries, _ := in.tree.ReadDir(in.home) // rootFinder.index has reported an unreadable directory
	for _, entry := range entries {
		name := entry.Name()
		file := path.Join(in.home, name)
		own, _ := in.tree.ReadFile(file) // nil for a directory
		replaced, err := in.tree.ReadFile(path.Join(in.dir, name))
		inModule := err == nil
		switch {
		case name == terragrunt.ConfigFile, name == renderedFile, inModule && bytes.Equal(own, replaced):
			continue
		case strings.HasPrefix(name, ".") && name != lockFile, path.Ext(name) == ".md", within(in.dir, file):
			continue
		case slices.ContainsFunc(in.terragruntDirs, func(dir string) bool { return within(dir, file) }):
			continue
		case config.IsModuleFile(name), inModule && name != lockFile:
			in.skip(askCopiedFile, file)
		case !config.IsAutoVarFile(name):
			in.remarks.Add(noteCopiedFile, file)
		}
	}
}

// copiedVarFiles returns the var files that the converted Unit must pass explicitly. Terragrunt copies terraform.tfvars and
// *.auto.tfvars from the unit's directory into the module, where Terraform loads them automatically. A file that is passed explicitly
// overrides all automatic ones. To keep the old precedence, the list also has the module's own automatic files that load after a copied one.
func (in *instance) copiedVarFiles() (varFiles []string) {
	names := slices.Concat(config.AutoVarFiles(in.tree, in.home), config.AutoVarFiles(in.tree, in.dir))
	slices.Sort(names)
	names = slices.Concat([]string{"terraform.tfvars", "terraform.tfvars.json"}, filter(names, func(name string) bool {
		return strings.Contains(name, ".auto.")
	}))
	for _, name := range names {
		copied := path.Join(in.home, name)
		inModule := path.Join(in.dir, name)
		if in.dir != in.home && in.exists(copied) {
			varFiles = lists.AppendNew(varFiles, copied)
		} else if len(varFiles) > 0 && in.exists(inModule) {
			varFiles = lists.AppendNew(varFiles, inModule)
		}
	}
	return varFiles
}
