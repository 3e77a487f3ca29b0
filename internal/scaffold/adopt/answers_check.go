package adopt

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A question is a flag with its answers.
type question struct {
	flag  string
	texts []string
	// check returns the problem of an answer, or "".
	check func(answer) string
	// fields are the pointers in a Unit's spec that the answers set.
	fields []string
}

// questions lists the flags whose answers can be limited to a ROOT.
func (a *adoption) questions() []question {
	return []question{
		{"environments", a.Answers.Environments, checkEnvironments, nil},
		{"workspace", a.Answers.Workspaces, a.checkPlaceholders, []string{"/terraform/workspace"}},
		{"var-file", a.Answers.VarFiles, a.checkPlaceholders, []string{"/terraform/varFiles"}},
		{"backend-config", a.Answers.BackendConfig, a.checkBackendConfig, []string{"/terraform/backend", "/terraform/backendFiles"}},
		{"var", a.Answers.Variables, a.checkVariable, []string{"/terraform/variables"}},
		{"remote-state", a.Answers.RemoteStates, a.checkProducer, []string{"/inputs"}},
	}
}

// checkAnswers rejects answers that contain a likely typo. Its messages never repeat the value of a variable or setting.
func (a *adoption) checkAnswers() error {
	for _, q := range a.questions() {
		for _, text := range q.texts {
			an := parseAnswer(text)
			isScoped := an.root != "" || an.environment != ""
			if isScoped && !slices.ContainsFunc(a.instances, an.covers) {
				scope, _, _ := strings.Cut(text, ":")
				return &AnswerError{q.flag, noSuchRoot(scope)}
			}
			if problem := q.check(an); problem != "" {
				return &AnswerError{q.flag, problem}
			}
		}
	}
	if err := resource.CheckUID(a.Environment); err != nil {
		return &AnswerError{"environment", err.Error()}
	}
	return nil
}

// checkBackendConfig rejects a --backend-config that covers only units whose backend Terragrunt configures.
func (a *adoption) checkBackendConfig(an answer) string {
	covered := filter(a.instances, an.covers)
	if len(covered) > 0 && !slices.ContainsFunc(covered, func(in *instance) bool { return !in.inPlace() }) {
		return "Terragrunt configures the backend of " + covered[0].home + "; change remote_state there, or remove the flag"
	}
	return a.checkPlaceholders(an)
}

// Notes on answers that did not take effect everywhere.
const (
	noteNoWorkspace = "--workspace does not apply, because nothing suggests that this root uses workspaces. " +
		"If it does, pass --workspace ROOT:NAME"
	noteNoBackendConfig = "--backend-config does not apply, because the source has all backend settings. " +
		"To override those of a Terraform root, pass --backend-config ROOT:VALUE"
	noteNoSuchEnvironment = "no Unit is in this environment, because no directory, file or workspace has its name. " +
		"Assign roots with --environments ROOT:NAMES"
)

func noteKept(flag string) string {
	return fmt.Sprintf("--%s does not apply, because the Unit exists and differs. Edit it, or delete its file and run init again", flag)
}

// reportIgnoredAnswers notes the Units that an answer covers but does not change, and the environments that got no Unit.
func (a *adoption) reportIgnoredAnswers() {
	for _, in := range a.instances {
		namesWorkspace := slices.ContainsFunc(in.answers(a.Answers.Workspaces), func(name string) bool { return name != defaultWorkspace })
		if namesWorkspace && len(a.workspaceAnswers(in)) == 0 {
			in.remarks.add(noteNoWorkspace, in.home)
		}
		if len(in.answers(a.Answers.BackendConfig)) > 0 && len(a.backendAnswers(in)) == 0 {
			in.remarks.add(noteNoBackendConfig, in.home)
		}
		if in.existing != nil {
			a.compareExisting(in)
		}
	}
	for _, name := range append(a.Answers.declaredEnvironments(), a.Answers.Environment) {
		if name != "" && !slices.ContainsFunc(a.instances, func(in *instance) bool { return in.environment == name }) {
			a.notes.add(noteNoSuchEnvironment, name)
		}
	}
}

// compareExisting notes the answers that contradict the document of the instance's existing Unit, which init does not overwrite.
func (a *adoption) compareExisting(in *instance) {
	place := in.environment + "/" + in.name
	if names := a.Answers.environmentsOf(in.root); names != nil && !slices.Contains(names, in.environment) {
		a.notes.add(noteKept("environments"), place)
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
	for _, q := range a.questions() {
		if len(in.answers(q.texts)) > 0 && slices.ContainsFunc(q.fields, differs) {
			a.notes.add(noteKept(q.flag), place)
		}
	}
	if in.rendersOtherState(*in.existing) {
		a.notes.add(noteOtherState, place)
	}
}

const noteOtherState = "this Unit exists with other backend settings than the rendered ones. " +
	"If they belong to another environment, pass --environments ROOT:NAME"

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

func noSuchRoot(pattern string) string {
	return fmt.Sprintf("%q matches no root module; use a directory relative to the top of the repository", pattern)
}

func checkEnvironments(an answer) string {
	if an.environment != "" {
		return "use the form [ROOT:]NAMES, without @ENVIRONMENT"
	}
	for name := range strings.SplitSeq(an.value, ",") {
		if err := resource.CheckUID(name); err != nil {
			return err.Error()
		}
	}
	return ""
}

func (a *adoption) checkPlaceholders(an answer) string {
	for _, in := range filter(a.instances, an.covers) {
		for _, name := range placeholder.FindAllString(an.value, -1) {
			if in.expand(name) == name {
				return fmt.Sprintf("%s has no value for %s; use {environment}, {path}, {dir} or the number of a path element", name, in.home)
			}
		}
	}
	return ""
}

func (a *adoption) checkVariable(an answer) string {
	name, _, ok := strings.Cut(an.value, "=")
	if !ok {
		return "use the form [ROOT:]NAME=VALUE"
	}
	if !slices.ContainsFunc(a.instances, func(in *instance) bool { return an.covers(in) && in.accepts(an, name) }) {
		return fmt.Sprintf("no selected root module declares the variable %q", name)
	}
	return ""
}

// checkProducer checks a --remote-state answer: it must name the root that reads a state, and another root that writes it.
func (a *adoption) checkProducer(an answer) string {
	if an.root == "" {
		return "use the form ROOT:PRODUCER"
	}
	coversOtherRoot := slices.ContainsFunc(a.instances, func(in *instance) bool { return an.covers(in) && in.home != path.Clean(an.value) })
	if an.value != "" && !coversOtherRoot {
		return "a root cannot read its own state; use the form ROOT:PRODUCER"
	}
	for _, in := range a.instances {
		for _, dir := range in.answers(a.Answers.RemoteStates) {
			if dir != "" && len(a.instancesAt(dir)) == 0 {
				return noSuchRoot(dir)
			}
		}
	}
	return ""
}
