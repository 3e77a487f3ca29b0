package driver

import (
	"cmp"
	"regexp"
	"strings"
)

// ContainerVariable is set by the entry point of the Action's container. Tools inherit it.
const ContainerVariable = "IN_GITOPSCTR_CONTAINER"

// UpdateCommand gives the jobs of the generated workflow the secrets and tools that the Units need.
const UpdateCommand = "gitopsctr create workflow --force"

const hostVariantFix = "the Action's container has few programs and cannot see those of the runner: switch to its host variant, " +
	"OWNER/REPO/host@REF, for example with " + UpdateCommand + " --action OWNER/REPO/host@REF; see docs/guides/runners.md#choosing-a-variant"

// missingProgramFix returns the remedy for a program that a tool's environment lacks. install, which may be "", is the remedy on any machine.
func missingProgramFix(env []string, install string) string {
	if value, _ := Lookup(env, ContainerVariable); value != "" {
		return hostVariantFix
	}
	return WithUpdate(env, install)
}

// WithUpdate adds the update of the workflow to the remedy for a missing program, if env is that of a job.
func WithUpdate(env []string, install string) string {
	if !inJob(env) {
		return install
	}
	return cmp.Or(install, "install the program in the job") + "; to add the steps for common tools to the generated workflow, run " + UpdateCommand
}

// inJob reports whether env is that of a workflow's job.
func inJob(env []string) bool {
	value, _ := Lookup(env, "GITHUB_ACTIONS")
	return value != ""
}

// missingProgram matches the reports of a missing program by Go, client-go, dash and bash, and the exit status that shells use for it.
var missingProgram = regexp.MustCompile(`executable file not found|executable \S+ not found|: \d+: \S+: not found|: command not found|exit status 127\b`)

// lacksProgram reports whether a tool's error says that it could not find another program. Terraform wraps such messages and draws a
// border beside them.
func lacksProgram(message string) bool {
	words := strings.Fields(strings.ReplaceAll(message, "│", " "))
	return missingProgram.MatchString(strings.Join(words, " "))
}
