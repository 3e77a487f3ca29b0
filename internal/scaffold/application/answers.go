package application

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// Answers are the flags that say where an application is published and deployed. Package answerflag describes their form. ROOT
// is matched against the directory of a Dockerfile, a chart or manifests.
type Answers struct{ Registries, KubeContexts, Namespaces []string }

// A Flag is one of the flags in Answers.
type Flag struct {
	Name string
	// Placeholder stands for the value in a printed command. It is never a valid answer.
	Placeholder string
	valid       *regexp.Regexp
	// form describes a valid value.
	form string
}

var (
	registryFlag = &Flag{"registry", "REGISTRY", regexp.MustCompile(`^[a-z0-9][a-z0-9.-]*(:\d+)?(/[a-z0-9][a-z0-9._-]*)*$`),
		"a registry's host and path in lower case, such as ghcr.io/acme"}
	contextFlag = &Flag{"kube-context", "CONTEXT", regexp.MustCompile(`^[[:print:]]+$`),
		"a name that kubectl config get-contexts lists"}
	namespaceFlag = &Flag{"namespace", "NAMESPACE", regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`),
		"at most 63 lower-case letters, digits and hyphens"}
	flags = []*Flag{registryFlag, contextFlag, namespaceFlag}
)

func distinctFlags(some []*Flag) []*Flag {
	return filter(flags, func(flag *Flag) bool { return slices.Contains(some, flag) })
}

// IsEmpty reports whether no flag was given.
func (as Answers) IsEmpty() bool {
	return len(as.Registries)+len(as.KubeContexts)+len(as.Namespaces) == 0
}

// unscopedValue matches the values whose first colon ends no ROOT: a host with a port, and the contexts of EKS and OpenShift.
var unscopedValue = regexp.MustCompile(`^arn:|^[^:]*:\d+/|^([^:]*\.[^:]*|localhost):\d+$`)

// of returns the answers of a flag, broadest first.
func (as Answers) of(flag *Flag) []answerflag.Answer {
	texts := map[*Flag][]string{registryFlag: as.Registries, contextFlag: as.KubeContexts, namespaceFlag: as.Namespaces}[flag]
	var scoped []string
	for _, text := range texts {
		if unscopedValue.MatchString(text) {
			text = ":" + text
		}
		scoped = append(scoped, text)
	}
	return answerflag.BroadestFirst(scoped)
}

// value returns the narrowest answer of a flag for a directory in an environment, or "".
func (as Answers) value(flag *Flag, dir, environment string) (string, error) {
	for _, a := range slices.Backward(as.of(flag)) {
		if !a.Covers(dir, environment) {
			continue
		}
		if problem := a.CheckPlaceholders(dir); problem != "" {
			return "", &answerflag.Error{Flag: flag.Name, Problem: problem}
		}
		value := a.Expand(dir, environment)
		if flag == registryFlag {
			value = strings.TrimSuffix(value, "/")
		}
		if value == flag.Placeholder || !flag.valid.MatchString(value) {
			return "", &answerflag.Error{Flag: flag.Name, Problem: "the value for " + dir + " is not valid; write " + flag.form}
		}
		return value, nil
	}
	return "", nil
}

// checkScopes refuses an answer whose ROOT or ENVIRONMENT is a likely typo. paths returns the paths that a ROOT may name.
func (as Answers) checkScopes(paths func() []string, environments environmentNames) error {
	for _, flag := range flags {
		for _, a := range as.of(flag) {
			problem := ""
			switch {
			case a.Root != "" && !slices.ContainsFunc(paths(), a.CoversDir):
				problem = fmt.Sprintf("%q matches no Dockerfile, chart or manifests; use a directory relative to the top of the repository", a.Root)
			case a.Environment != "" && !slices.Contains(environments, a.Environment):
				problem = fmt.Sprintf("there is no environment %q; use one of %s", a.Environment, strings.Join(environments, ", "))
			default:
				continue
			}
			return &answerflag.Error{Flag: flag.Name, Problem: problem + ", or put a colon before a value that has one"}
		}
	}
	return nil
}
