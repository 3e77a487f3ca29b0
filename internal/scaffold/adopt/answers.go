package adopt

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Answers are the flags of init that supply facts which the repository does not contain. Each has the form
// [ROOT[@ENVIRONMENT]:]VALUE, where ROOT is a directory pattern that also covers the roots below it. For example,
// --workspace 'apps/*@prod:live' selects the workspace live for the prod instances of the roots in apps. If several answers cover an
// instance, the narrowest wins. Exclude holds bare patterns.
type Answers struct {
	Environments, Workspaces, VarFiles, BackendConfig, Variables, RemoteStates []string
	Exclude                                                                    []string
	// Environment equals Options.Environment if the user passed it, and is empty if that is a default.
	Environment string
	// Promoting holds the targets and sources that --promote-from names.
	Promoting []string
}

// An AnswerError reports an answer that cannot be used.
type AnswerError struct{ Flag, Problem string }

func (e *AnswerError) Error() string { return "--" + e.Flag + ": " + e.Problem }

// An answer is one parsed value of Answers. An empty root or environment means that the answer is not limited to one.
type answer struct{ root, environment, value string }

func parseAnswer(text string) answer {
	scope, value, scoped := strings.Cut(text, ":")
	if !scoped || strings.Contains(scope, "=") { // the colon is part of a value, as in address=https://…
		return answer{value: text}
	}
	root, environment, _ := strings.Cut(scope, "@")
	return answer{root: root, environment: environment, value: value}
}

func (an answer) coversRoot(r *root) bool { return an.root == "" || matches(an.root, r.home) }

func (an answer) covers(in *instance) bool {
	return an.coversRoot(in.root) && (an.environment == "" || an.environment == in.environment)
}

// matches reports whether a pattern matches dir or one of its parents. "." matches only the top-level root.
func matches(pattern, dir string) bool {
	for {
		if ok, _ := path.Match(path.Clean(pattern), dir); ok { // a malformed pattern is reported as matching no root
			return true
		}
		if dir = path.Dir(dir); dir == "." {
			return false
		}
	}
}

var placeholder = regexp.MustCompile(`\{(\w+)\}`)

// compare orders answers from broad to narrow.
func (an answer) compare(other answer) int {
	return slices.Compare(an.specificity(), other.specificity())
}

// specificity returns the sort key of compare. An answer is narrower if its root is deeper, then if its root has fewer wildcards,
// and then if it names an environment.
func (an answer) specificity() []int {
	namesEnvironment := min(len(an.environment), 1)
	if an.root == "" {
		return []int{0, 0, namesEnvironment}
	}
	root := path.Clean(an.root)
	depth := 1 + strings.Count(root, "/")
	wildcards := strings.Count(root, "*") + strings.Count(root, "?")
	return []int{depth, -wildcards, namesEnvironment}
}

// broadestFirst parses answers and sorts them, so that the last one wins. Equally narrow ones keep their order.
func broadestFirst(texts []string) (answers []answer) {
	for _, text := range texts {
		answers = append(answers, parseAnswer(text))
	}
	slices.SortStableFunc(answers, answer.compare)
	return answers
}

// covering parses the values of one flag and returns those that apply to the instance, broadest first, with placeholders expanded.
// An answer without a value, such as --var-file network:, cancels the broader ones.
func (in *instance) covering(texts []string) (answers []answer) {
	for _, an := range broadestFirst(texts) {
		if !an.covers(in) {
			continue
		}
		an.value = placeholder.ReplaceAllStringFunc(an.value, in.expand)
		if an.value == "" {
			answers = filter(answers, func(other answer) bool { return other.compare(an) == 0 })
		}
		answers = append(answers, an)
	}
	return answers
}

// answers returns the values of the answers that apply to the instance, broadest first.
func (in *instance) answers(texts []string) (values []string) {
	for _, an := range in.covering(texts) {
		values = append(values, an.value)
	}
	return values
}

// expand returns the value of a placeholder, such as {environment}, or {2} for the second element of the root's path. It returns an
// unknown placeholder unchanged.
func (in *instance) expand(name string) string {
	switch name {
	case "{environment}":
		return in.environment
	case "{path}":
		return in.home
	case "{dir}":
		return path.Base(in.home)
	}
	parts := strings.Split(in.home, "/")
	n, err := strconv.Atoi(strings.Trim(name, "{}"))
	if err != nil || n < 1 || n > len(parts) {
		return name
	}
	return parts[n-1]
}

// declaredEnvironments returns the names that --environments gives without a ROOT.
func (as Answers) declaredEnvironments() (names []string) {
	for _, text := range as.Environments {
		if an := parseAnswer(text); an.root == "" {
			for name := range strings.SplitSeq(an.value, ",") {
				names = appendNew(names, name)
			}
		}
	}
	return names
}

// environmentsOf returns the names that --environments gives for this root, or nil. The narrowest answer wins.
func (as Answers) environmentsOf(r *root) []string {
	for _, an := range slices.Backward(broadestFirst(as.Environments)) {
		if an.root != "" && an.coversRoot(r) {
			return strings.Split(an.value, ",")
		}
	}
	return nil
}

// statePerEnvironment reports whether the answers give the root a different state in each environment.
func (as Answers) statePerEnvironment(r *root) bool {
	varies := func(an answer) bool { return an.environment != "" || strings.Contains(an.value, "{environment}") }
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
func (an answer) maySetWorkspace(r *root) bool { return an.root != "" || r.takesWorkspace }

// maySetBackend reports whether a --backend-config answer that covers the root takes effect there. It never does if Terragrunt
// configures the backend.
func (an answer) maySetBackend(r *root) bool {
	return !r.inPlace() && (an.root != "" || r.takesBackend)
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
	if in.declares(variable) {
		return true
	}
	hasRemoteModule := in.inPlace() && in.terragrunt.Module == ""
	return hasRemoteModule && an.root != ""
}

// overridden reports whether the NAME of a NAME=VALUE answer is also set in a file that a narrower answer names. The narrower answer
// must win, but Terraform prefers a single value to any file. The caller therefore drops the NAME=VALUE answer.
func (in *instance) overridden(an answer, files []answer) bool {
	name, _, _ := strings.Cut(an.value, "=")
	return slices.ContainsFunc(files, func(file answer) bool {
		at := path.Join(in.dir, file.value)
		data, _ := in.tree.ReadFile(at) // a missing file is reported later
		return an.compare(file) < 0 && slices.Contains(config.VariableNames(at, data), name)
	})
}
