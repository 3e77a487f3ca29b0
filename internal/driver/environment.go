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

// Withheld lists the variables that tools do not inherit; "*" ends a prefix. With them a tool could act as the runner or the
// controller, or change later steps of the job.
func Withheld() []string {
	return []string{
		"ACTIONS_*", "INPUT_*", "GITOPSCTR_*",
		"GITHUB_ENV", "GITHUB_PATH", "GITHUB_OUTPUT", "GITHUB_STATE", "GITHUB_STEP_SUMMARY", "GITHUB_ARTIFACTS",
		"GITHUB_TOKEN", "GH_TOKEN", "GITHUB_ENTERPRISE_TOKEN", "GH_ENTERPRISE_TOKEN", "GITEA_TOKEN", "FORGEJO_TOKEN",
	}
}

// Environment removes the Withheld variables from parent ("NAME=value"), except those in allow. See CheckAllowed.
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

// CheckAllowed checks the names of variables that a user wants to pass to tools. It refuses those with which a tool could
// set the job's outputs and variables or read all inputs. Other withheld variables, such as a forge token or those of the
// runner's OpenID service, may be passed.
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

// matches reports whether a name equals a pattern, or starts with one that ends in "*".
func matches(patterns []string, name string) bool {
	name = platform.VariableKey(name)
	return slices.ContainsFunc(patterns, func(p string) bool {
		prefix, isPrefix := strings.CutSuffix(p, "*")
		return name == p || (isPrefix && strings.HasPrefix(name, prefix))
	})
}

// Lookup returns the value of a variable in env. If the variable occurs several times, the last entry wins.
func Lookup(env []string, name string) (string, bool) {
	for _, entry := range slices.Backward(env) {
		if n, value, ok := strings.Cut(entry, "="); ok && platform.VariableKey(n) == platform.VariableKey(name) {
			return value, true
		}
	}
	return "", false
}

// Variables returns the values of env by name. If a variable occurs several times, the last entry wins.
func Variables(env []string) map[string]string {
	values := map[string]string{}
	for _, entry := range env {
		if name, value, ok := strings.Cut(entry, "="); ok {
			values[name] = value
		}
	}
	return values
}

// HomeVariable returns the variable of env that names the user's home directory. Windows sets only USERPROFILE.
func HomeVariable(env []string) string {
	if home, _ := Lookup(env, "HOME"); home != "" {
		return "HOME"
	}
	return "USERPROFILE"
}

// LookPath is like exec.LookPath, but searches the PATH of env and skips its relative directories.
func LookPath(env []string, name string) (string, error) {
	if filepath.Base(name) != name {
		return name, nil
	}
	file := strings.TrimSuffix(name, platform.ProgramSuffix) + platform.ProgramSuffix
	list, _ := Lookup(env, "PATH")
	for _, dir := range filepath.SplitList(list) {
		if !filepath.IsAbs(dir) {
			continue
		}
		if path := filepath.Join(dir, file); platform.IsProgram(path) {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s: %w in PATH", name, exec.ErrNotFound)
}
