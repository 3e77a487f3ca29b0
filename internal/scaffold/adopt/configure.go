package adopt

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// configure determines the state, the variables and the tool of an instance.
func (a *adoption) configure(in *instance) error {
	if err := a.configureBackend(in); err != nil {
		return err
	}
	if names := a.workspaceAnswers(in); len(names) > 0 {
		in.workspace = names[len(names)-1].value
	} else if in.workspace == "" && len(in.atlantis) > 0 {
		in.workspace = defaultWorkspace
	}
	if in.inPlace() {
		in.locateTerragruntState()
	} else {
		in.locateState()
	}
	a.configureVariables(in)
	a.chooseTool(in)
	return nil
}

func (a *adoption) configureBackend(in *instance) error {
	in.settings = document.NewMap()
	if in.rendered != nil {
		in.settings = in.rendered.settings
	}
	var files []string
	answers, entries := a.backendAnswers(in), in.project.backendConfig()
	configured := len(entries)
	for _, an := range answers {
		if !strings.Contains(an.value, "=") || !in.overridden(an, answers) {
			entries = append(entries, an.value)
		}
	}
	for i, entry := range entries {
		switch name, value, isSetting := strings.Cut(entry, "="); {
		case !isSetting:
			files = append(files, entry)
		case !isSecretSetting(name, document.NewString(value)):
			in.settings = in.settings.With(name, document.NewString(value))
		case i >= configured:
			return &AnswerError{"backend-config", name + ": " + noteSecretSetting}
		default:
			in.remarks.add(noteSecretSetting, in.place(name))
		}
	}
	if in.backendFiles = in.resolve(files); len(files) == 0 {
		in.backendFiles = a.selectFiles(in, true)
	}
	return nil
}

func (a *adoption) configureVariables(in *instance) {
	if files := in.answers(a.Answers.VarFiles); len(files) > 0 {
		in.varFiles = in.resolve(files)
	} else if in.varFiles == nil {
		in.varFiles = a.selectFiles(in, false)
	}
	if in.rendered != nil {
		in.varFiles = slices.Concat(a.copiedFiles(in), in.varFiles)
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
		if name, _, _ := strings.Cut(an.value, "="); in.accepts(an, name) && !in.overridden(an, in.covering(a.Answers.VarFiles)) {
			in.assign(an.value)
		}
	}
}
