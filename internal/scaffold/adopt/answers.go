package adopt

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Answers supply facts that the repository does not hold. Each has the form [ROOT[@ENVIRONMENT]:]VALUE, where ROOT is a directory
// pattern that also covers the roots below it. Exclude holds bare patterns.
type Answers struct {
	Environments, Workspaces, VarFiles, BackendConfig, Variables, RemoteStates []string
	Exclude                                                                    []string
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

// answers returns the values that apply to the instance, in order, with placeholders expanded.
func (in *instance) answers(texts []string) (values []string) {
	for _, text := range texts {
		if an := parseAnswer(text); an.covers(in) {
			values = append(values, placeholder.ReplaceAllStringFunc(an.value, in.expand))
		}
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

// environmentsOf returns the names that were given for this root. The last answer wins.
func (as Answers) environmentsOf(r *root) []string {
	for _, text := range slices.Backward(as.Environments) {
		if an := parseAnswer(text); an.root != "" && an.coversRoot(r) {
			return strings.Split(an.value, ",")
		}
	}
	return nil
}

// statePerEnvironment reports whether the answers give the root a different state in each environment.
func (as Answers) statePerEnvironment(r *root) bool {
	varies := func(an answer) bool { return an.environment != "" || strings.Contains(an.value, "{environment}") }
	var workspace answer
	for _, text := range as.Workspaces {
		if an := parseAnswer(text); an.coversRoot(r) && (an.root != "" || r.mayUseWorkspaces()) {
			workspace = an
		}
	}
	return varies(workspace) || slices.ContainsFunc(as.BackendConfig, func(text string) bool {
		an := parseAnswer(text)
		return an.coversRoot(r) && varies(an) && (an.root != "" || r.hasPartialBackend())
	})
}

// scopedUnless drops the answers without a root, unless the question is open. A general answer must not move the state of a root
// whose source already determines it.
func scopedUnless(open bool, texts []string) []string {
	return filter(texts, func(text string) bool { return open || parseAnswer(text).root != "" })
}

// checkAnswers rejects answers that contain a likely typo. Its messages never repeat the value of a variable or setting.
func (a *adoption) checkAnswers() error {
	for _, f := range []struct {
		flag  string
		texts []string
		check func(answer) string
	}{
		{"environments", a.Answers.Environments, checkEnvironments},
		{"workspace", a.Answers.Workspaces, a.checkPlaceholders},
		{"var-file", a.Answers.VarFiles, a.checkPlaceholders},
		{"backend-config", a.Answers.BackendConfig, a.checkPlaceholders},
		{"var", a.Answers.Variables, a.checkVariable},
		{"remote-state", a.Answers.RemoteStates, a.checkProducer},
	} {
		for _, text := range f.texts {
			an := parseAnswer(text)
			if an.root+an.environment != "" && !slices.ContainsFunc(a.instances, an.covers) {
				scope, _, _ := strings.Cut(text, ":")
				return &AnswerError{f.flag, noSuchRoot(scope)}
			}
			if problem := f.check(an); problem != "" {
				return &AnswerError{f.flag, problem}
			}
		}
	}
	if err := resource.CheckUID(a.Environment); err != nil {
		return &AnswerError{"environment", err.Error()}
	}
	return nil
}

func noSuchRoot(pattern string) string {
	return fmt.Sprintf("%q matches no root module; use a directory relative to the top of the repository", pattern)
}

func checkEnvironments(an answer) string {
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
	if !slices.ContainsFunc(a.instances, func(in *instance) bool { return an.covers(in) && in.declares(name) }) {
		return fmt.Sprintf("no selected root module declares the variable %q", name)
	}
	return ""
}

func (a *adoption) checkProducer(an answer) string {
	if an.root == "" {
		return "use the form ROOT:PRODUCER"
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
