package driver

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// Withheld are the variables that a tool does not get: a name, or the beginning of names with a "*" behind it. They would let it
// act as the runner or as the controller, or change later steps of the job: the runner's services and tokens, its file
// commands, the Action's inputs, gitopsctr's settings, and the tokens of the forge.
func Withheld() []string {
	return []string{
		"ACTIONS_*", "INPUT_*", "GITOPSCTR_*",
		"GITHUB_ENV", "GITHUB_PATH", "GITHUB_OUTPUT", "GITHUB_STATE", "GITHUB_STEP_SUMMARY", "GITHUB_ARTIFACTS",
		"GITHUB_TOKEN", "GH_TOKEN", "GITHUB_ENTERPRISE_TOKEN", "GH_ENTERPRISE_TOKEN", "GITEA_TOKEN", "FORGEJO_TOKEN",
	}
}

// Environment returns the part of an environment ("NAME=value") that a tool may see: everything (cloud credentials,
// proxies, TF_* and the like) except what is Withheld.
//
// allow lists names that stay all the same, because the user asked for it, see CheckAllowed. The order of parent is kept.
func Environment(parent []string, allow ...string) []string {
	withheld := Withheld()
	out := make([]string, 0, len(parent))
	for _, entry := range parent {
		name, _, ok := strings.Cut(entry, "=")
		if !ok || name == "" {
			continue
		}
		if !matches(withheld, name) || slices.Contains(allow, name) {
			out = append(out, entry)
		}
	}
	return out
}

// CheckAllowed refuses names that no tool ever gets: with them it could set the job's outputs and variables, or read all
// inputs. Others that are withheld, a token of the forge or the runner's OpenID service, are the user's to give.
func CheckAllowed(names []string) error {
	for _, name := range names {
		switch {
		case !variableName.MatchString(name):
			return fmt.Errorf("%q is not a valid environment variable name", name)
		case reserved(name):
			return fmt.Errorf("%s is never given to a driver, which could change later steps of the job with it; copy the value into a variable of another name", name)
		}
	}
	return nil
}

// reserved reports whether a variable is withheld even from users who ask for it.
func reserved(name string) bool {
	return matches([]string{"INPUT_*", "GITOPSCTR_*", "GITHUB_ENV", "GITHUB_PATH", "GITHUB_OUTPUT", "GITHUB_STATE",
		"GITHUB_STEP_SUMMARY", "GITHUB_ARTIFACTS"}, name)
}

var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// matches tells whether a name is one of the names, or begins as one that ends in "*".
func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool {
		start, open := strings.CutSuffix(p, "*")
		return name == p || open && strings.HasPrefix(name, start)
	})
}

// Lookup returns the value of a variable of an environment; of several entries the last counts, as for a process.
func Lookup(env []string, name string) (string, bool) {
	for _, entry := range slices.Backward(env) {
		if n, value, ok := strings.Cut(entry, "="); ok && n == name {
			return value, true
		}
	}
	return "", false
}

// LookPath returns the program that a name means in an environment: the name itself when it holds a slash, else the
// first executable file of that name in PATH. Relative parts of PATH are passed over. The error wraps exec.ErrNotFound.
func LookPath(env []string, name string) (string, error) {
	if filepath.Base(name) != name {
		return name, nil
	}
	list, _ := Lookup(env, "PATH")
	for _, dir := range filepath.SplitList(list) {
		if !filepath.IsAbs(dir) {
			continue
		}
		if path := filepath.Join(dir, name) + platform.ProgramSuffix; platform.IsProgram(path) {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s: %w in PATH", name, exec.ErrNotFound)
}
