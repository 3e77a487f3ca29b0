package workflowfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// This file has the parts that only a new workflow gets: the trigger for a changed base, the builds of pull requests, and the builder for
// a layer cache. Each costs runner time or needs logins, so an update leaves the choice to the team and prints the lines.

const buildInput = "build-images"

// pullRequestTypes are GitHub's defaults and edited, which is the only event when the base of a stacked pull request changes.
const pullRequestTypes = "types: [opened, synchronize, reopened, edited]"

// IsNew reports whether the workflow replaces no file.
func (w workflowData) IsNew() bool { return w.runtime == noFile }

// PullRequestTypes returns the entry that selects the events of pull requests.
func (workflowData) PullRequestTypes() string { return pullRequestTypes }

// BuildEntry returns the input with which the job check builds, or "" if no Unit has a build.
func (w workflowData) BuildEntry() string {
	environments := w.withBuilders(nil)
	if len(environments) == 0 {
		return ""
	}
	selects := "matrix.environment == " + literal(environments[0])
	if len(environments) > 1 {
		selects = fmt.Sprintf(`contains(fromJSON('[%s]'), matrix.environment)`, jsonItems(environments))
	}
	return expressionEntry(10, buildInput, joined("&&", []string{"github.event_name == 'pull_request'", isTrusted, selects}))
}

// withBuilders returns the chosen environments, followed by the first environment of each build that they lack. Promotion targets come
// last, because the plan of a next promotion does not fail its pull request.
func (w Workflow) withBuilders(chosen []string) []string {
	for _, name := range slices.Concat(slices.DeleteFunc(w.checked(), w.isPromoted), among(w.checked(), w.Promoted)) {
		built := w.needs(chosen...).Builds
		if slices.ContainsFunc(w.Needs[name].Builds, func(build string) bool { return !slices.Contains(built, build) }) {
			chosen = append(chosen, name)
		}
	}
	return chosen
}

func (w Workflow) isPromoted(name string) bool { return slices.Contains(w.Promoted, name) }

// MissingParts returns a note for each of those parts that the workflow file at a path lacks.
func (w Workflow) MissingParts(path string, text []byte) (notes scaffold.Notes) {
	w = w.WithStagesOf(text).WithVariantOf(text)
	file := parseNode(string(text))
	check := generatedStep(field(file, "jobs", checkJob))
	if check == nil {
		return nil
	}
	add := func(text, lines string) {
		notes.Add(text, path)
		notes.AddExample(text, lines)
	}
	if field(file, "on", "pull_request", "types") == nil {
		add("a stacked pull request is not planned when its base becomes "+w.Branch+". To plan it, add this to on.pull_request", pullRequestTypes)
	}
	if w.lacksBuilds(textOf(field(check, "with", buildInput))) {
		add("a broken image or site passes its pull request. To build them there, set this input of the Action in the job check, or else set it to false",
			strings.ReplaceAll(w.data().BuildEntry(), "\n"+strings.Repeat(" ", 10), "\n"))
	}
	if environments := w.withoutCacheBuilder(file); len(environments) > 0 {
		text := "cacheTo is ignored in " + strings.Join(environments, ", ") + ". To write the layer cache, add this step and a docker login to their jobs"
		if w.runtime == container {
			action := cmp.Or(actionIn(field(file, "jobs")), defaultAction())
			text += ", and run gitopsctr create workflow --force --action " + action.uses(true)
		}
		add(text, "- name: "+buildxStep.Name+"\n  uses: "+buildxStep.Uses)
	}
	for _, name := range w.environments() {
		if line := w.cacheTokenLine(file, name); line != "" {
			add("the type=gha layer cache of "+name+" is skipped without the runner's token, which lets every tool of the job write the run's "+
				"artifacts and the branch's caches. To pass it, set this input of the Action in the job that deploys "+name, line)
		}
	}
	return notes
}

// cacheTokenLine returns the input with which an environment's job would pass the token of its layer cache, beside the variables that it
// passes already. It returns "" if the job lacks none. No workflow gets that input unasked, because of what else the token allows.
func (w Workflow) cacheTokenLine(file *yaml.Node, environment string) string {
	if !w.Needs[environment].UsesRunnerCache {
		return ""
	}
	names := func(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }
	passed := names(textOf(field(generatedStep(deployingJob(file, environment)), "with", "driver-env")))
	missing := slices.DeleteFunc(names(driver.RunnerCacheVariables), func(name string) bool { return slices.Contains(passed, name) })
	if len(missing) == 0 {
		return ""
	}
	return "driver-env: " + strings.Join(slices.Concat(passed, missing), ", ")
}

var nameSeparator = regexp.MustCompile(`[^\w.-]+`)

// lacksBuilds reports whether a value of buildInput leaves out a build. One that selects no environments, such as false, is the team's choice.
func (w Workflow) lacksBuilds(value string) bool {
	if value != "" && !strings.Contains(value, "matrix.environment") {
		return false
	}
	named := among(w.checked(), nameSeparator.Split(value, -1))
	return len(w.withBuilders(named)) > len(named)
}

// withoutCacheBuilder returns the environments that write a layer cache, and whose job has no builder for that.
func (w Workflow) withoutCacheBuilder(file *yaml.Node) []string {
	return slices.DeleteFunc(w.environments(), func(name string) bool {
		hasBuilder := w.runtime != container && stepUsing(deployingJob(file, name), setupBuildx) != nil
		return hasBuilder || !w.Needs[name].WritesCache
	})
}
