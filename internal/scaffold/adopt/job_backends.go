package adopt

import (
	"regexp"
	"slices"
)

const noteJobBackend = "passes -backend-config, which may select another state than that of the Units. " +
	"Give init the same settings with --backend-config [ROOT:]KEY=VALUE or --backend-config [ROOT:]FILE"

var (
	// passedBackend matches Terraform's flag, and the inputs of the actions that wrap it.
	passedBackend = regexp.MustCompile(`-backend-config\b|\bbackend[_-]config(?:[_-]file)?:`)
	// passedSetting matches those of them that pass a single setting instead of a file.
	passedSetting = regexp.MustCompile(`-backend-config[ =]+[\\"']*[\w.-]+=|\bbackend[_-]config:`)
)

// reportJobBackends notes the workflows and scripts that pass backend settings to the root of a new Unit. It leaves out the Units that
// have an answer, or have backend files where the job passes only files.
func (a *adoption) reportJobBackends() {
	for _, file := range a.jobFiles() {
		text := a.commandsIn(file)
		if !passedBackend.MatchString(text) || a.runsOnlyGitopsctr(file) {
			continue
		}
		roots := rootsOfJob(a.roots, file, text)
		isUnanswered := func(in *instance) bool {
			hasTheFiles := len(in.backendFiles) > 0 && !passedSetting.MatchString(text)
			answered := hasTheFiles || len(a.Answers.backendConfigFor(in)) > 0
			return in.existing == nil && slices.Contains(roots, in.root) && !answered
		}
		if slices.ContainsFunc(a.instances, isUnanswered) {
			a.notes.Add(noteJobBackend, file)
		}
	}
}
