package adopt

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// Notes on answers that did not take effect everywhere.
const (
	noteNoWorkspace = "--workspace does not apply, because nothing suggests that this root uses workspaces. " +
		"If it does, pass --workspace ROOT:NAME"
	noteNoBackendConfig = "--backend-config does not apply, because the source has all backend settings. " +
		"To override those of a Terraform root, pass --backend-config ROOT:VALUE"
	noteNoSuchEnvironment = "no Unit is in this environment, because no directory, file or workspace has its name. " +
		"Assign roots with --environments ROOT:NAMES"
	noteUnassignedFile = "has the name of an environment that got no Unit, because its root's directory, backend files or workspaces say otherwise, " +
		"or no root uses the file. Assign the root with --environments ROOT:NAMES"
)

func noteKept(flag string) string {
	return fmt.Sprintf("--%s does not apply, because the Unit exists and differs. Edit it, or delete its file and run init again", flag)
}

func noteUnstoredExclusion(project string) string {
	return fmt.Sprintf("--exclude applies only to this run, because %s exists. Add the path to spec.unmanaged there, "+
		"or the next init includes it again", project)
}

// reportIgnoredAnswers notes the Units that an answer covers but does not change, and the environments that got no Unit.
func (a *adoption) reportIgnoredAnswers() {
	if len(a.instances) == 0 {
		return // there is no root to assign to an environment
	}
	for _, in := range a.instances {
		namesWorkspace := slices.ContainsFunc(in.answers(a.Answers.Workspaces), func(name string) bool { return name != defaultWorkspace })
		if namesWorkspace && len(a.Answers.workspacesFor(in)) == 0 {
			in.remarks.Add(noteNoWorkspace, in.home)
		}
		if len(in.answers(a.Answers.BackendConfig)) > 0 && len(a.Answers.backendConfigFor(in)) == 0 {
			in.remarks.Add(noteNoBackendConfig, in.home)
		}
		if in.existing != nil {
			a.compareExisting(in)
		}
	}
	for _, name := range append(a.Answers.declaredEnvironments(), a.Answers.Environment) {
		isForApplications := a.Applications.Found && (a.Applications.Answered || slices.Contains(a.Answers.Promoting, name))
		if name == "" || isForApplications || a.hasInstanceIn(name) || slices.Contains(a.Environments, name) {
			continue
		}
		if files := a.filesNamedAfter(name); len(files) > 0 {
			a.notes.Add(noteUnassignedFile, files...)
		} else {
			a.notes.Add(noteNoSuchEnvironment, name)
		}
	}
}

// filesNamedAfter returns the var files and backend files that have the name of an environment in their paths.
func (a *adoption) filesNamedAfter(environment string) []string {
	return filter(a.valueFiles, func(file string) bool {
		return strings.Contains("-"+strings.Join(pathElements(file), "-")+"-", "-"+environment+"-")
	})
}

// reportUnstoredExclusions notes the patterns of --exclude that an existing Project lacks. Only a new Project gets them, because init
// changes no file.
func (a *adoption) reportUnstoredExclusions() {
	projects := filter(resource.ProjectFileNames(), a.exists)
	if len(projects) == 0 {
		return
	}
	for _, pattern := range a.Answers.Exclude {
		pattern = path.Clean(pattern)
		covers := func(stored string) bool { return path.Clean(stored) == pattern || answerflag.Matches(stored, pattern) }
		if !slices.ContainsFunc(a.Unmanaged, covers) {
			a.notes.Add(noteUnstoredExclusion(projects[0]), pattern)
		}
	}
}

// compareExisting notes the answers that contradict the document of the instance's existing Unit, which init does not overwrite.
func (a *adoption) compareExisting(in *instance) {
	place := in.environment + "/" + in.name
	if names := a.Answers.environmentsOf(in.root); names != nil && !slices.Contains(names, in.environment) {
		a.notes.Add(noteKept("environments"), place)
	}
	proposed, err := document.Decode("unit.yaml", []byte(in.unit().YAML()))
	if err != nil {
		return // the proposed document is never written, so only this comparison is lost
	}
	differs := func(pointer string) bool {
		wanted, _ := proposed.Get("spec").At(pointer) // nil if absent
		existing, _ := in.existing.Spec.At(pointer)   // nil if absent
		return !includes(existing, wanted)
	}
	for _, q := range a.Answers.questions() {
		if len(in.answers(q.texts)) > 0 && slices.ContainsFunc(q.fields, differs) {
			a.notes.Add(noteKept(q.flag), place)
		}
	}
}

// includes reports whether an existing value equals the wanted one. A mapping may have further fields.
func includes(existing, wanted *document.Node) bool {
	if wanted.IsNull() {
		return existing.IsNull()
	}
	if wanted.Kind != document.Map {
		return !existing.IsNull() && document.Equal(existing, wanted)
	}
	return !slices.ContainsFunc(wanted.Fields(), func(f document.Field) bool { return !includes(existing.Get(f.Key), f.Value) })
}
