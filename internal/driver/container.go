package driver

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// ContainerVariable is set by the entry point of the Action's container. Tools inherit it.
const ContainerVariable = "IN_GITOPSCTR_CONTAINER"

const hostVariantFix = "the Action's container has few programs and cannot see those of the runner: switch to its host variant, " +
	"OWNER/REPO/host@REF; see docs/guides/runners.md#choosing-a-variant"

// inContainer reports whether the command runs in the Action's container.
func (c Command) inContainer() bool {
	value, _ := Lookup(c.Env, ContainerVariable)
	return value != ""
}

// missingProgram matches the reports of a missing program by Go, client-go, dash and bash, and the exit status that shells use for it.
var missingProgram = lazyregexp.New(`executable file not found|executable \S+ not found|: \d+: \S+: not found|: command not found|exit status 127\b`)

// lacksProgram reports whether a tool's error says that it could not find another program. Terraform wraps such messages and draws a
// border beside them.
func lacksProgram(message string) bool {
	words := strings.Fields(strings.ReplaceAll(message, "│", " "))
	return missingProgram.MatchString(strings.Join(words, " "))
}
