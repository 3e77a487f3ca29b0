package application

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

var (
	commentLine = regexp.MustCompile(`(?m)^\s*#.*$`)
	// argumentOption matches --build-arg, and inputs of actions such as build-args.
	argumentOption = regexp.MustCompile(`(?i)build[-_]?arg`)
	argumentFlag   = regexp.MustCompile(`--build-arg[ =]+["']?(\w+)`)
	// argumentList matches such an input with the lines of NAME=VALUE that follow it.
	argumentList = regexp.MustCompile(`(?i)build[-_]?args?:.*(?:\n\s*(?:- )?["']?\w+=.*)*`)
	assignment   = regexp.MustCompile(`\b(\w+)=`)
	// foreignBuild matches the call of another repository's workflow that is named like an image build.
	foreignBuild = regexp.MustCompile(`(?i)uses: *["']?\w[^/\s]*/[^/\s]+/\.github/workflows/[^@\s]*(?:docker|image|container)`)
	// automaticArgument matches the names of the arguments that the builder sets.
	automaticArgument = regexp.MustCompile(`^(?:TARGET|BUILD)(?:PLATFORM|OS|OSVERSION|ARCH|VARIANT|STAGE)$`)
)

// remarkOnBuildArguments notes the new images whose Dockerfile declares an argument that a job seems to pass. Jobs compute the paths of
// their builds, so only the argument's name connects the two. The note leaves out the values, which may be secrets.
func (p *proposer) remarkOnBuildArguments() {
	builds := filter(p.drafts, func(d *draft) bool { return d.document.Spec.Has("build") })
	if len(builds) == 0 {
		return
	}
	var jobs []buildJob
	for _, file := range distinct(p.JobFiles, func(file string) string { return file }) {
		jobs = append(jobs, p.Repository.buildJobAt(file))
	}
	for _, file := range distinct(builds, func(d *draft) string { return d.place }) {
		text, _ := fs.ReadFile(p.Repository.tree, file) // the build reports a missing or invalid Dockerfile
		inputs, _ := dockerfile.Parse(text, nil)
		var names, from []string
		for _, job := range jobs {
			if passed := job.passedOf(inputs.Arguments); len(passed) > 0 {
				names = append(names, passed...)
				from = append(from, job.file)
			}
		}
		if len(names) > 0 {
			slices.Sort(names)
			p.notes.Add(noteBuildArguments, file+" ("+wording.List(slices.Compact(names))+" in "+wording.Some(from, 2)+")")
		}
	}
}

// A buildJob is a CI configuration or a script, with the build arguments that it may pass.
type buildJob struct {
	file  string
	names []string
	// delegates reports that it builds through a workflow that init cannot read.
	delegates bool
}

func (r *Repository) buildJobAt(file string) buildJob {
	data, _ := fs.ReadFile(r.tree, file) // an unreadable file passes nothing
	text := commentLine.ReplaceAllString(string(data), "")
	job := buildJob{file: file, delegates: foreignBuild.MatchString(text)}
	if !argumentOption.MatchString(text) {
		return job
	}
	lists := strings.Join(argumentList.FindAllString(text, -1), "\n")
	job.names = slices.Concat(captures(argumentFlag, text), captures(assignment, lists))
	if len(job.names) == 0 { // the option gets a variable, such as that of a matrix
		job.names = captures(assignment, text)
	}
	return job
}

// passedOf returns the declared arguments that the job names. If it delegates the build, it also returns those that have no other value.
func (job buildJob) passedOf(declared []dockerfile.Argument) []string {
	passed := filter(declared, func(a dockerfile.Argument) bool {
		hasValue := automaticArgument.MatchString(a.Name) || slices.Contains(declared, dockerfile.Argument{Name: a.Name, HasDefault: true})
		return slices.Contains(job.names, a.Name) || (job.delegates && !hasValue)
	})
	return distinct(passed, func(a dockerfile.Argument) string { return a.Name })
}

// captures returns the first group of each match.
func captures(pattern *regexp.Regexp, text string) (groups []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		groups = append(groups, match[1])
	}
	return groups
}
