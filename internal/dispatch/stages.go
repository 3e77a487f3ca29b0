package dispatch

import "strings"

// The choices of the field environment that name several. No environment can have such a name.
const (
	// AllStages selects all stages in their order.
	AllStages = "all stages"
	// StagePrefix starts the choices that select one stage.
	StagePrefix = "stage of "
)

// StageOf returns the form's name for the stage of an environment.
func StageOf(environment string) string { return StagePrefix + environment }

// StageMember returns the environment after which a stage is named. It reports false for any other choice of the form.
func StageMember(choice string) (string, bool) { return strings.CutPrefix(choice, StagePrefix) }

// These variables of the workflow list the stages that it deploys, and the environments that the team has left out.
const (
	StagesVariable  = "GITOPSCTR_STAGES"
	OmittedVariable = "GITOPSCTR_OMITTED"
)

// ParseStages reads the value of one of these variables. Spaces separate the stages, and commas the environments of each. Spaces around
// a comma separate nothing.
func ParseStages(text string) (stages [][]string) {
	parts := strings.Split(text, ",")
	for i, part := range parts {
		parts[i] = strings.TrimSpace(part)
	}
	for stage := range strings.FieldsSeq(strings.Join(parts, ",")) {
		if names := words(stage); len(names) > 0 {
			stages = append(stages, names)
		}
	}
	return stages
}

// JobOf returns the ID of the job of an environment that has a stage of its own.
func JobOf(environment string) string { return "deploy-" + strings.ReplaceAll(environment, ".", "-") }

// FormatStages is the opposite of ParseStages.
func FormatStages(stages [][]string) string {
	texts := make([]string, len(stages))
	for i, stage := range stages {
		texts[i] = strings.Join(stage, ",")
	}
	return strings.Join(texts, " ")
}
