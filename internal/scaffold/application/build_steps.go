package application

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A buildStep is a step or a command with which a job builds an image. In its paths and inputs, computed stands for each part that the job
// computes.
type buildStep struct {
	job, dockerfile string
	// inputs are keyed by their names in docker/build-push-action.
	inputs map[string]string
	pushes bool
}

const computed = "*"

// An imageInput is an input of a build that changes the image.
type imageInput struct {
	// name is also the key in a settings file, if that has one. aliases are other inputs and the flags of docker build.
	name    string
	aliases []string
	remedy  string
	// showsValue is set if the value cannot be a secret.
	showsValue bool
}

var imageInputs = []imageInput{
	{name: "target", aliases: []string{"--target"}, showsValue: true, remedy: "Set build.target, or the Unit publishes the last stage"},
	{name: "platforms", aliases: []string{"platform", "archs", "--platform"}, showsValue: true,
		remedy: "Replace build.platform by build.platforms, or the Unit builds only for linux/amd64"},
	{name: "context", showsValue: true, remedy: "Correct build.context"},
	{name: "secrets", aliases: []string{"secret-envs", "secret-files", "--secret"}, remedy: "Add them to build.secrets"},
	{name: "ssh", aliases: []string{"--ssh"}, remedy: "Set ssh in the Dockerfile's settings file"},
	{name: "build-contexts", aliases: []string{"--build-context"}, remedy: "Move their files into build.context, or pass images in build.args"},
	{name: "labels", aliases: []string{"annotations", "--label", "--annotation"},
		remedy: "The Unit labels only the source and the revision, so write others in the Dockerfile"},
}

// remarkOnBuildSteps notes the inputs with which jobs build the Dockerfile of a new image, and which its Unit lacks.
func (p *proposer) remarkOnBuildSteps() {
	builds := filter(p.drafts, func(d *draft) bool { return d.document.Spec.Has("build") })
	if len(builds) == 0 {
		return
	}
	var all []buildStep
	for _, job := range distinct(p.JobFiles, func(file string) string { return file }) {
		all = slices.Concat(all, actionSteps(job, p.Repository.mappingAt(job), nil), p.Repository.commandSteps(job))
	}
	for _, d := range builds {
		steps := p.Repository.stepsThatBuild(d.place, all)
		settings := p.Repository.mappingAt(d.place + ".build.yaml")
		unit := map[string]string{"platforms": "linux/amd64", "context": d.Context}
		for _, input := range imageInputs {
			if uses := input.usesIn(steps, unit[input.name]); len(uses) > 0 && !has(settings, input.name) {
				p.notes.Add(fmt.Sprintf(noteBuildInput, input.name, input.remedy), d.place+" ("+wording.Some(uses, 2)+")")
			}
		}
	}
}

// usesIn describes the steps that give the input another value than the Unit does.
func (input imageInput) usesIn(steps []buildStep, ofUnit string) (uses []string) {
	for _, step := range steps {
		value := step.inputs[input.name]
		isComputed := strings.Contains(value, computed)
		switch {
		case value == "", value == ofUnit, isComputed && input.name == "context":
		case input.showsValue && !isComputed:
			uses = append(uses, value+" in "+step.job)
		default:
			uses = append(uses, "in "+step.job)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(uses)))
}

// stepsThatBuild returns the steps that may build a Dockerfile. If some of them push, the others are tests.
func (r *Repository) stepsThatBuild(dockerfile string, all []buildStep) []buildStep {
	text, _ := fs.ReadFile(r.tree, dockerfile) // the build reports a missing Dockerfile
	steps := slices.DeleteFunc(slices.Clone(all), func(step buildStep) bool {
		paths := strings.NewReplacer(`\*/`, `(?:.*/)?`, `\*`, `.*`).Replace(regexp.QuoteMeta(step.dockerfile))
		target := step.inputs["target"]
		hasTarget := target == "" || strings.Contains(target, computed) || regexp.MustCompile(`(?im)\sAS\s+`+regexp.QuoteMeta(target)+`\s*$`).Match(text)
		return !hasTarget || !regexp.MustCompile("^"+paths+"$").MatchString(dockerfile)
	})
	if !slices.ContainsFunc(steps, func(step buildStep) bool { return step.pushes }) {
		return steps
	}
	return slices.DeleteFunc(steps, func(step buildStep) bool { return !step.pushes })
}

var (
	// buildAction matches the actions that build an image.
	buildAction = regexp.MustCompile(`(?i)build-push|buildah-build|kaniko`)
	// buildCommand captures the arguments of a command that does.
	buildCommand = regexp.MustCompile(`\b(?:docker|podman|buildah)(?: +(?:buildx|image))? +(?:build|bud) +([^\n;&|]*)`)
	pushCommand  = regexp.MustCompile(`\b(?:docker|podman|buildah)(?: +image)? +push\b|--push\b`)
	// computedPart matches the expressions of workflows, and the variables and substitutions of shells and make.
	computedPart  = regexp.MustCompile(`\$\{\{.*?\}\}|\$\{[^}]*\}|\$\([^)]*\)|\$\w+`)
	envExpression = regexp.MustCompile(`\$\{\{ *env\.(\w+) *\}\}`)
	gitContext    = regexp.MustCompile(`^\{\{ *defaultContext *\}\}:?`)
	continuedLine = regexp.MustCompile(`\\\r?\n`)
	// switches are the flags of docker build that take no value.
	switches = strings.Fields("--push --load --pull --no-cache --quiet -q --rm --force-rm --squash --compress --layers")
)

// actionSteps returns the build steps in a part of a workflow, and the calls of another repository's build workflow. env has the variables
// that the enclosing parts set.
func actionSteps(job string, part any, env map[string]any) (steps []buildStep) {
	switch part := part.(type) {
	case []any:
		for _, item := range part {
			steps = append(steps, actionSteps(job, item, env)...)
		}
	case map[string]any:
		own, _ := part["env"].(map[string]any)
		env = mergeValues(env, own)
		if uses, _ := part["uses"].(string); buildAction.MatchString(uses) || foreignBuild.MatchString("uses: "+uses) {
			return []buildStep{actionStep(job, part, env)}
		}
		for _, key := range slices.Sorted(maps.Keys(part)) {
			steps = append(steps, actionSteps(job, part[key], env)...)
		}
	}
	return steps
}

func actionStep(job string, step, env map[string]any) buildStep {
	resolve := func(expression string) string {
		if value, isSet := env[envExpression.ReplaceAllString(expression, "$1")].(string); isSet {
			return value
		}
		return expression
	}
	with, _ := step["with"].(map[string]any)
	given := map[string]string{}
	for name, value := range with {
		if value != nil {
			text := envExpression.ReplaceAllStringFunc(fmt.Sprint(value), resolve)
			given[name] = strings.Join(strings.Fields(computedPart.ReplaceAllString(text, computed)), ",")
		}
	}
	given["context"] = gitContext.ReplaceAllString(given["context"], "")
	pushes := cmp.Or(given["push"], "false") != "false" || strings.Contains(given["outputs"], "push")
	return newBuildStep(job, ".", cmp.Or(given["file"], given["dockerfile"], given["containerfiles"]), given, pushes)
}

// commandSteps returns the build commands of a CI configuration or a script.
func (r *Repository) commandSteps(job string) (steps []buildStep) {
	data, _ := fs.ReadFile(r.tree, job) // an unreadable file builds nothing
	text := computedPart.ReplaceAllString(continuedLine.ReplaceAllString(commentLine.ReplaceAllString(string(data), ""), " "), computed)
	for _, arguments := range captures(buildCommand, text) {
		given := flagsOf(arguments)
		// The command runs beside its script, at the top, or in a directory that the job has changed to.
		var step buildStep
		for _, dir := range []string{path.Dir(job), ".", computed} {
			step = newBuildStep(job, dir, cmp.Or(given["--file"], given["-f"]), given, pushCommand.MatchString(text))
			if r.isFile(step.dockerfile) {
				break
			}
		}
		steps = append(steps, step)
	}
	return steps
}

// flagsOf returns the flags of a build command, and its last other argument as "context".
func flagsOf(arguments string) map[string]string {
	given := map[string]string{}
	awaitsValue := ""
	for word := range strings.FieldsSeq(strings.NewReplacer(`"`, "", `'`, "").Replace(arguments)) {
		flag, value, hasValue := strings.Cut(word, "=")
		switch {
		case awaitsValue != "":
			given[awaitsValue], awaitsValue = word, ""
		case !strings.HasPrefix(word, "-"):
			given["context"] = word
		case hasValue:
			given[flag] = value
		case !slices.Contains(switches, word):
			awaitsValue = word
		}
	}
	return given
}

// newBuildStep returns the step that runs in dir with the given inputs or flags. file is "" for the Dockerfile of the context.
func newBuildStep(job, dir, file string, given map[string]string, pushes bool) buildStep {
	step := buildStep{job: job, inputs: map[string]string{}, pushes: pushes,
		dockerfile: path.Join(dir, cmp.Or(file, path.Join(given["context"], defaultDockerfile)))}
	for _, input := range imageInputs {
		for _, name := range append([]string{input.name}, input.aliases...) {
			step.inputs[input.name] = cmp.Or(step.inputs[input.name], given[name])
		}
	}
	step.inputs["context"] = path.Join(dir, given["context"])
	return step
}
