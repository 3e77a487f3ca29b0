package workflows

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

var stepOutput = regexp.MustCompile(`(?m)^([a-z_-]+)(?:=|<<.*\n)(.*)$`)

// runSteps runs the steps of a job, and returns its outputs and whether it passed. Like the runner, it omits empty outputs.
func (r *workflowRun) runSteps(id string, values contexts) (outputs map[string]string, passed bool) {
	job := r.file.Jobs[id]
	values = values.with("secrets", contexts{})
	env := values.expandAll(r.t, r.file.Env)
	maps.Copy(env, values.expandAll(r.t, job.Env))
	variables := slices.Concat(r.runnerVariables(id), r.credentials[values.expand(r.t, job.gitHubEnvironment(r.t))], assignments(env))
	steps := contexts{}
	values = values.with("env", env).with("steps", steps).with("runner", contexts{"temp": r.path("tmp")})
	passed = true
	for _, step := range job.Steps {
		if !values.holds(r.t, step.If, status{success: passed, failure: !passed}) {
			continue
		}
		writeFile(r.t, r.path("outputs"), "")
		if !r.runStep(step, values, slices.Concat(variables, assignments(values.expandAll(r.t, step.Env)))) && !step.ContinueOnError {
			passed = false
		}
		set := map[string]string{}
		for _, output := range stepOutput.FindAllStringSubmatch(readFile(r.t, r.path("outputs")), -1) {
			set[output[1]] = output[2]
		}
		steps[step.ID] = contexts{"outputs": set}
	}
	outputs = values.expandAll(r.t, job.Outputs)
	maps.DeleteFunc(outputs, func(_, value string) bool { return value == "" })
	return outputs, passed
}

// runnerVariables writes the event's file, and returns the variables that the runner gives a job.
func (r *workflowRun) runnerVariables(id string) []string {
	payload, err := json.Marshal(r.event.payload)
	check(r.t, err)
	writeFile(r.t, r.path("event"), string(payload))
	r.log.WriteString("job " + id + ":\n")
	return assignments(map[string]string{
		"GITHUB_ACTIONS": "true", "GITHUB_ACTOR": r.event.actor, "GITHUB_JOB": id, "GITHUB_WORKSPACE": r.path("workspace"),
		"GITHUB_REF": r.event.ref, "GITHUB_SHA": r.event.sha, "GITHUB_EVENT_NAME": r.event.name, "GITHUB_RUN_ATTEMPT": strconv.Itoa(r.attempt),
		"GITHUB_EVENT_PATH": r.path("event"), "GITHUB_OUTPUT": r.path("outputs"), "GITHUB_STEP_SUMMARY": r.path("summary"),
	})
}

func assignments(variables map[string]string) (list []string) {
	for name, value := range variables {
		list = append(list, name+"="+value)
	}
	return list
}

// runStep runs a script, the Action, a checkout or the transfer of an artifact, and reports whether that passed. Other actions only set up
// tools, caches and logins.
func (r *workflowRun) runStep(step workflowStep, values contexts, env []string) bool {
	input := func(name string) string { return values.expand(r.t, step.With[name]) }
	switch uses, _, _ := strings.Cut(step.Uses, "@"); {
	case step.Run != "":
		return r.runLogged(".", env, "sh", "-ec", values.expand(r.t, step.Run))
	case step.usesGitopsctr():
		for name, declared := range step.currentAction(r.t).Inputs {
			env = append(env, "INPUT_"+strings.ToUpper(name)+"="+values.expand(r.t, cmp.Or(step.With[name], declared.Default)))
		}
		return r.runAction(env)
	case uses == "actions/checkout":
		r.shell(checkout, env...)
	case uses == "actions/upload-artifact":
		r.upload(input("name"), input("path"))
	case uses == "actions/download-artifact":
		return r.download(cmp.Or(input("name"), input("pattern")), input("path")) || input("name") == ""
	}
	return true
}

// checkout fetches the event's commit into a new workspace, without its history.
const checkout = `set -e; cd ..; rm -rf workspace .cache; git init --quiet --template= workspace; cd workspace
	printf '[remote "origin"]\nurl = file://%s/remote\nfetch = +refs/heads/*:refs/remotes/origin/*\n' "$LAB" >>.git/config
	case $GITHUB_REF in
	refs/heads/main) ref=refs/remotes/origin/main branch='-B main' ;;
	*) ref=refs/remotes/${GITHUB_REF#refs/} branch= ;;
	esac
	git fetch --quiet --depth=1 --no-tags origin "+$GITHUB_SHA:$ref"
	git checkout --quiet $branch "$ref"`

func (r *workflowRun) runLogged(dir string, env []string, program string, args ...string) bool {
	stdout, stderr, code := r.runIn(dir, env, program, args...)
	r.log.WriteString(stdout + stderr)
	return code == 0
}

// runAction runs the Action in the workspace. A lab with inProcess does not start the program for it.
func (r *workflowRun) runAction(env []string) bool {
	if !r.inProcess {
		return r.runLogged("workspace", env, current, "action")
	}
	var stdout, stderr strings.Builder
	code := app.Execute(r.t.Context(), &cli.IO{In: strings.NewReader(""), Out: &stdout, Err: &stderr,
		Environ: slices.Concat(r.env, []string{"RUNNER_TEMP=" + r.path("tmp")}, env),
		Getwd:   func() (string, error) { return r.path("workspace"), nil }}, []string{"action"})
	r.log.WriteString(stdout.String() + stderr.String())
	return code == cli.ExitOK
}

// An artifact holds the contents of files by their names.
type artifact map[string]string

// upload makes an artifact of the files in the workspace that match a pattern.
func (r *workflowRun) upload(name, pattern string) {
	files, err := filepath.Glob(r.path("workspace/" + pattern))
	check(r.t, err)
	if len(files) > 0 {
		r.artifacts[name] = artifact{}
	}
	for _, file := range files {
		r.artifacts[name][filepath.Base(file)] = readFile(r.t, file)
	}
}

// download writes the artifacts whose names match a pattern into a directory. If there are several, each gets its own directory in it.
// It reports whether there are any.
func (r *workflowRun) download(pattern, dir string) bool {
	names := slices.DeleteFunc(slices.Collect(maps.Keys(r.artifacts)), func(name string) bool {
		matches, err := filepath.Match(pattern, name)
		check(r.t, err)
		return !matches
	})
	for _, name := range names {
		target := dir
		if len(names) > 1 {
			target = filepath.Join(dir, name)
		}
		for file, content := range r.artifacts[name] {
			writeFile(r.t, r.path(filepath.Join("workspace", target, file)), content)
		}
	}
	return len(names) > 0
}
