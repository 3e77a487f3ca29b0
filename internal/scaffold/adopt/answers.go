package adopt

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Answers supply facts that the repository does not hold. Each has the form [ROOT[@ENVIRONMENT]:]VALUE, where ROOT is a directory
// pattern that also covers the roots below it. Exclude holds bare patterns.
type Answers struct {
	Environments, Workspaces, VarFiles, BackendConfig, Variables, RemoteStates []string
	Exclude                                                                    []string
	// Environment repeats Options.Environment if the user chose it.
	Environment string
}

// An AnswerError reports an answer that cannot be used.
type AnswerError struct{ Flag, Problem string }

func (e *AnswerError) Error() string { return "--" + e.Flag + ": " + e.Problem }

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

// compare orders answers from broad to narrow: by the depth of the root, then by its wildcards, then by the environment.
func (an answer) compare(other answer) int {
	rank := func(an answer) []int {
		if an.root == "" {
			return []int{0, 0, min(len(an.environment), 1)}
		}
		root := path.Clean(an.root)
		return []int{1 + strings.Count(root, "/"), -strings.Count(root, "*") - strings.Count(root, "?"), min(len(an.environment), 1)}
	}
	return slices.Compare(rank(an), rank(other))
}

// broadestFirst parses answers and sorts them, so that the last one wins. Equally narrow ones keep their order.
func broadestFirst(texts []string) (answers []answer) {
	for _, text := range texts {
		answers = append(answers, parseAnswer(text))
	}
	slices.SortStableFunc(answers, answer.compare)
	return answers
}

// covering returns the answers that apply to the instance, broadest first, with placeholders expanded. An empty answer cancels
// the broader ones.
func (in *instance) covering(texts []string) (answers []answer) {
	for _, an := range broadestFirst(texts) {
		if !an.covers(in) {
			continue
		}
		if an.value = placeholder.ReplaceAllStringFunc(an.value, in.expand); an.value == "" {
			answers = filter(answers, func(other answer) bool { return other.compare(an) == 0 })
		}
		answers = append(answers, an)
	}
	return answers
}

// answers returns the values of covering.
func (in *instance) answers(texts []string) (values []string) {
	for _, an := range in.covering(texts) {
		values = append(values, an.value)
	}
	return values
}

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
	if n, err := strconv.Atoi(strings.Trim(name, "{}")); err == nil && n >= 1 && n <= len(parts) {
		return parts[n-1]
	}
	return name
}

// declaredEnvironments returns the names that were given without a root.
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

// environmentsOf returns the names that were given for this root. The narrowest answer wins.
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
		if an.coversRoot(r) && (an.root != "" || r.takesWorkspace) {
			workspace = an
		}
	}
	return varies(workspace) || !r.inPlace() && slices.ContainsFunc(broadestFirst(as.BackendConfig), func(an answer) bool {
		return an.coversRoot(r) && varies(an) && (an.root != "" || r.takesBackend)
	})
}

// aimGeneralAnswers finds the roots to which a workspace or backend setting without ROOT applies. Such an answer moves a state,
// so it goes to the roots that most likely need it: those of the first test that any root passes.
func (a *adoption) aimGeneralAnswers() {
	first := func(tests ...func(*root) bool) []*root {
		for _, test := range tests {
			if roots := filter(a.roots, test); len(roots) > 0 {
				return roots
			}
		}
		return a.roots
	}
	for _, r := range first((*root).mayUseWorkspaces, (*root).hasVariants) {
		r.takesWorkspace = true
	}
	for _, r := range first((*root).hasPartialBackend) {
		r.takesBackend = true
	}
}

func (a *adoption) workspaceAnswers(in *instance) []answer {
	return filter(in.covering(a.Answers.Workspaces), func(an answer) bool { return an.root != "" || in.takesWorkspace })
}

func (a *adoption) backendAnswers(in *instance) []answer {
	return filter(in.covering(a.Answers.BackendConfig), func(an answer) bool { return !in.inPlace() && (an.root != "" || in.takesBackend) })
}

// accepts reports whether an answer may set a variable. The variables of a remote module are unknown, so it must be named.
func (in *instance) accepts(an answer, variable string) bool {
	return in.declares(variable) || in.inPlace() && in.terragrunt.Module == "" && an.root != ""
}

// overridden reports whether a file of a narrower answer sets the NAME of a NAME=VALUE answer. Terraform would prefer the latter.
func (in *instance) overridden(an answer, files []answer) bool {
	name, _, _ := strings.Cut(an.value, "=")
	return slices.ContainsFunc(files, func(file answer) bool {
		at := path.Join(in.dir, file.value)
		data, _ := in.tree.ReadFile(at) // a missing file is reported later
		return an.compare(file) < 0 && slices.Contains(config.VariableNames(at, data), name)
	})
}
