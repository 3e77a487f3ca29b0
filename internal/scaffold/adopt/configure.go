package adopt

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// configure determines the state and the variables of an instance.
func (a *adoption) configure(in *instance) error {
	if err := a.configureBackend(in); err != nil {
		return err
	}
	if names := a.Answers.workspacesFor(in); len(names) > 0 {
		in.workspace = names[len(names)-1].Value
	} else if in.workspace == "" && len(in.atlantis) > 0 {
		in.workspace = defaultWorkspace
	}
	if in.inPlace() {
		in.locateTerragruntState()
	} else {
		in.locateState()
	}
	a.configureVariables(in)
	return nil
}

// configureBackend collects the backend settings and backend files of an instance from Atlantis and the answers.
// Secret settings are kept out of Git: one from an answer is an error, and one from Atlantis gets a note.
func (a *adoption) configureBackend(in *instance) error {
	in.settings = document.NewMap()
	var files []string
	answers := a.Answers.backendConfigFor(in)
	entries := in.project.backendConfig()
	firstAnswer := len(entries) // the entries before this index come from Atlantis
	for _, an := range answers {
		if !strings.Contains(an.Value, "=") || !in.overridden(an, answers) {
			entries = append(entries, an.Value)
		}
	}
	for i, entry := range entries {
		switch name, value, isSetting := strings.Cut(entry, "="); {
		case !isSetting:
			files = append(files, entry)
		case !isSecretSetting(name, document.NewString(value)):
			in.settings = in.settings.With(name, document.NewString(value))
		case i >= firstAnswer:
			return &answerflag.Error{Flag: "backend-config", Problem: name + ": " + noteSecretSetting}
		default:
			in.remarks.Add(noteSecretSetting, in.place(name))
		}
	}
	in.backendFiles = in.resolve(files)
	if len(files) == 0 {
		in.backendFiles = a.selectFiles(in, true, nil)
	}
	return nil
}

// configureVariables selects the var files of an instance, and assigns the variables that Atlantis and the answers give.
func (a *adoption) configureVariables(in *instance) {
	in.varFiles = a.varFilesOf(in)
	for _, file := range in.varFiles {
		if _, ok := config.ReadVarFile(in.tree, file); !ok {
			in.skip(askMissingFile, file)
		}
	}
	for _, assignment := range in.project.variables() {
		if name, _, _ := strings.Cut(assignment, "="); in.declares(name) {
			in.assign(assignment)
		}
	}
	for _, an := range in.covering(a.Answers.Variables) {
		if name, _, _ := strings.Cut(an.Value, "="); in.accepts(an, name) && !in.overridden(an, in.covering(a.Answers.VarFiles)) {
			in.assign(an.Value)
		}
	}
}

// varFilesOf returns the detected var files of an instance, followed by those that the answers add. An answer without a value drops the
// detected ones. Later files win, so the answers decide the order only if they name all files.
func (a *adoption) varFilesOf(in *instance) []string {
	answers := in.answers(a.Answers.VarFiles)
	answered := in.resolve(answers)
	if slices.Contains(answers, "") {
		return answered
	}
	detected := in.varFiles
	if detected == nil {
		detected = a.selectFiles(in, false, answered)
	}
	if all := lists.AppendNew(slices.Clone(detected), answered...); len(all) > len(answered) {
		return all
	}
	return answered
}
