// Package answerflag parses the answer flags of init and create, which supply facts that the repository does not contain.
//
// An answer has the form [ROOT[@ENVIRONMENT]:]VALUE, where ROOT is a directory pattern that also covers the directories below it. For
// example, --workspace 'apps/*@prod:live' selects the workspace live for the roots in apps, in prod. If several answers cover a
// directory, the narrowest wins. The package does not know what the values mean.
package answerflag

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An Answer is one value of an answer flag. An empty Root or Environment means that the answer is not limited to one.
type Answer struct{ Root, Environment, Value string }

// An Error reports an answer that cannot be used.
type Error struct{ Flag, Problem string }

func (e *Error) Error() string { return "--" + e.Flag + ": " + e.Problem }

// Parse splits the text of a flag into its scope and its value.
func Parse(text string) Answer {
	scope, value, scoped := strings.Cut(text, ":")
	if !scoped || strings.Contains(scope, "=") { // the colon is part of a value, as in address=https://…
		return Answer{Value: text}
	}
	root, environment, _ := strings.Cut(scope, "@")
	return Answer{Root: root, Environment: environment, Value: value}
}

// IsScoped reports whether the answer is limited to a root or an environment.
func (a Answer) IsScoped() bool { return a.Root != "" || a.Environment != "" }

// CoversDir reports whether the answer applies to a directory in some environment.
func (a Answer) CoversDir(dir string) bool { return a.Root == "" || Matches(a.Root, dir) }

// Covers reports whether the answer applies to a directory in an environment.
func (a Answer) Covers(dir, environment string) bool {
	return a.CoversDir(dir) && (a.Environment == "" || a.Environment == environment)
}

// Matches reports whether a pattern matches dir or one of its parents. "." matches only the top of the repository.
func Matches(pattern, dir string) bool {
	for {
		if ok, _ := path.Match(path.Clean(pattern), dir); ok { // a malformed pattern is reported as matching nothing
			return true
		}
		if dir = path.Dir(dir); dir == "." {
			return false
		}
	}
}

// Compare orders answers from broad to narrow.
func (a Answer) Compare(other Answer) int {
	return slices.Compare(a.specificity(), other.specificity())
}

// specificity returns the sort key of Compare. An answer is narrower if its root is deeper, then if its root has fewer wildcards,
// and then if it names an environment.
func (a Answer) specificity() []int {
	namesEnvironment := min(len(a.Environment), 1)
	if a.Root == "" {
		return []int{0, 0, namesEnvironment}
	}
	root := path.Clean(a.Root)
	depth := 1 + strings.Count(root, "/")
	wildcards := strings.Count(root, "*") + strings.Count(root, "?")
	return []int{depth, -wildcards, namesEnvironment}
}

// BroadestFirst parses answers and sorts them, so that the last one wins. Equally narrow ones keep their order.
func BroadestFirst(texts []string) (answers []Answer) {
	for _, text := range texts {
		answers = append(answers, Parse(text))
	}
	slices.SortStableFunc(answers, Answer.Compare)
	return answers
}

// EnvironmentsOf returns the names that the values of --environments give for a directory in particular, or nil.
func EnvironmentsOf(texts []string, dir string) []string {
	for _, a := range slices.Backward(BroadestFirst(texts)) {
		if a.Root != "" && a.CoversDir(dir) {
			return strings.Split(a.Value, ",")
		}
	}
	return nil
}

var placeholder = regexp.MustCompile(`\{(\w+)\}`)

// Expand returns the value with its placeholders replaced. An unknown placeholder stays.
func (a Answer) Expand(dir, environment string) string {
	return placeholder.ReplaceAllStringFunc(a.Value, func(name string) string { return expand(name, dir, environment) })
}

// CheckPlaceholders returns the problem of a placeholder that has no value for a directory, such as {3} for apps/web, or "".
func (a Answer) CheckPlaceholders(dir string) string {
	for _, name := range placeholder.FindAllString(a.Value, -1) {
		if expand(name, dir, "") == name {
			return name + " has no value for " + dir + "; use {environment}, {path}, {dir} or the number of a path element"
		}
	}
	return ""
}

// expand returns the value of a placeholder, such as {environment}, or {2} for the second element of the directory's path.
func expand(name, dir, environment string) string {
	switch name {
	case "{environment}":
		return environment
	case "{path}":
		return dir
	case "{dir}":
		return path.Base(dir)
	}
	parts := strings.Split(dir, "/")
	n, err := strconv.Atoi(strings.Trim(name, "{}"))
	if err != nil || n < 1 || n > len(parts) {
		return name
	}
	return parts[n-1]
}
