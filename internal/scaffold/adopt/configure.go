package adopt

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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
		in.backendFiles = a.selectFiles(in, true)
	}
	return nil
}

// configureVariables selects the var files of an instance, and assigns the variables that Atlantis and the answers give.
func (a *adoption) configureVariables(in *instance) {
	if files := in.answers(a.Answers.VarFiles); len(files) > 0 {
		in.varFiles = in.resolve(files)
	} else if in.varFiles == nil {
		in.varFiles = a.selectFiles(in, false)
	}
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
