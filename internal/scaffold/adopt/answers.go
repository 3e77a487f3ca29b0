package adopt

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// Answers are the flags of init that supply facts which the repository does not contain. Package answerflag describes
// their form. Exclude holds bare patterns.
type Answers struct {
	Environments, Workspaces, VarFiles, BackendConfig, Variables, RemoteStates []string
	Exclude                                                                    []string
	// Environment equals Options.Environment if the user passed it, and is empty if that is a default.
	Environment string
	// Promoting holds the targets and sources that --promote-from names.
	Promoting []string
}

// An answer is one parsed value of Answers.
type answer struct{ answerflag.Answer }

func parseAnswer(text string) answer { return answer{answerflag.Parse(text)} }

func (an answer) coversRoot(r *root) bool { return an.CoversDir(r.home) }

func (an answer) covers(in *instance) bool { return an.Covers(in.home, in.environment) }

// broadestFirst parses answers and sorts them, so that the last one wins.
func broadestFirst(texts []string) (answers []answer) {
	for _, an := range answerflag.BroadestFirst(texts) {
		answers = append(answers, answer{an})
	}
	return answers
}

// covering parses the values of one flag and returns those that apply to the instance, broadest first, with placeholders expanded.
// An answer without a value, such as --var-file network:, cancels the broader ones.
func (in *instance) covering(texts []string) (answers []answer) {
	for _, an := range broadestFirst(texts) {
		if !an.covers(in) {
			continue
		}
		an.Value = an.Expand(in.home, in.environment)
		if an.Value == "" {
			answers = filter(answers, func(other answer) bool { return other.Compare(an.Answer) == 0 })
		}
		answers = append(answers, an)
	}
	return answers
}

// answers returns the values of the answers that apply to the instance, broadest first.
func (in *instance) answers(texts []string) (values []string) {
	for _, an := range in.covering(texts) {
		values = append(values, an.Value)
	}
	return values
}

// declaredEnvironments returns the names that --environments gives without a ROOT.
func (as Answers) declaredEnvironments() (names []string) {
	for _, text := range as.Environments {
		if an := parseAnswer(text); an.Root == "" {
			for name := range strings.SplitSeq(an.Value, ",") {
				names = lists.AppendNew(names, name)
			}
		}
	}
	return names
}

// environmentsOf returns the names that --environments gives for this root, or nil. The narrowest answer wins.
func (as Answers) environmentsOf(r *root) []string {
	return answerflag.EnvironmentsOf(as.Environments, r.home)
}

// statePerEnvironment reports whether the answers give the root a different state in each environment.
func (as Answers) statePerEnvironment(r *root) bool {
	varies := func(an answer) bool { return an.Environment != "" || strings.Contains(an.Value, "{environment}") }
	var workspace answer
	for _, an := range broadestFirst(as.Workspaces) {
		if an.coversRoot(r) && an.maySetWorkspace(r) {
			workspace = an
		}
	}
	if varies(workspace) {
		return true
	}
	return slices.ContainsFunc(broadestFirst(as.BackendConfig), func(an answer) bool {
		return an.coversRoot(r) && an.maySetBackend(r) && varies(an)
	})
}

// maySetWorkspace reports whether a --workspace answer that covers the root takes effect there.
func (an answer) maySetWorkspace(r *root) bool { return an.Root != "" || r.takesWorkspace }

// maySetBackend reports whether a --backend-config answer that covers the root takes effect there. It never does if Terragrunt
// configures the backend.
func (an answer) maySetBackend(r *root) bool {
	return !r.inPlace() && (an.Root != "" || r.takesBackend)
}

// targetUnscopedAnswers marks the roots to which --workspace and --backend-config apply if they name no ROOT. Such an answer
// selects another state, and a root with the wrong state would create its resources a second time. The answer therefore applies only
// to the roots that show signs of needing it. If no root does, it applies to all.
func (a *adoption) targetUnscopedAnswers() {
	// first returns the roots that pass the first test that any root passes.
	first := func(tests ...func(*root) bool) []*root {
		for _, test := range tests {
			if roots := filter(a.roots, test); len(roots) > 0 {
				return roots
			}
		}
		return a.roots
	}
	for _, r := range first((*root).mayUseWorkspaces, (*root).hasJobWorkspace, (*root).hasVariants) {
		r.takesWorkspace = true
	}
	for _, r := range first((*root).hasPartialBackend) {
		r.takesBackend = true
	}
}

// workspacesFor returns the --workspace answers that take effect for the instance, broadest first.
func (as Answers) workspacesFor(in *instance) []answer {
	return filter(in.covering(as.Workspaces), func(an answer) bool { return an.maySetWorkspace(in.root) })
}

// backendConfigFor returns the --backend-config answers that take effect for the instance, broadest first.
func (as Answers) backendConfigFor(in *instance) []answer {
	return filter(in.covering(as.BackendConfig), func(an answer) bool { return an.maySetBackend(in.root) })
}

// accepts reports whether an answer may set a variable of the instance. The variables of a remote module are unknown, so such an
// instance accepts any variable from an answer that names a ROOT.
func (in *instance) accepts(an answer, variable string) bool {
	return in.declares(variable) || (an.Root != "" && in.mayDeclare(variable))
}

// overridden reports whether the NAME of a NAME=VALUE answer is also set in a file that a narrower answer names. The narrower answer
// must win, but Terraform prefers a single value to any file. The caller therefore drops the NAME=VALUE answer.
func (in *instance) overridden(an answer, files []answer) bool {
	name, _, _ := strings.Cut(an.Value, "=")
	return slices.ContainsFunc(files, func(file answer) bool {
		at := path.Join(in.dir, file.Value)
		data, _ := in.tree.ReadFile(at) // a missing file is reported later
		return an.Compare(file.Answer) < 0 && slices.Contains(config.VariableNames(at, data), name)
	})
}

// secretAnswers returns the values of --var and --backend-config that set a secret.
func (a *adoption) secretAnswers() []string {
	return filter(slices.Concat(a.Answers.Variables, a.Answers.BackendConfig), func(text string) bool {
		name, value, isSetting := strings.Cut(parseAnswer(text).Value, "=")
		isSensitive := slices.ContainsFunc(a.roots, func(r *root) bool {
			declared, _ := r.module.Variable(name) // not secret if it is not declared
			return declared.Secret
		})
		if slices.Contains(a.Answers.Variables, text) {
			return isSensitive || looksSecret(name, document.NewString(value))
		}
		return isSetting && isSecretSetting(name, document.NewString(value))
	})
}
