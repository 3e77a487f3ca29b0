package application

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// helmArguments matches a command that installs a release, and captures its arguments.
	helmArguments = regexp.MustCompile(`(?m)^[^#\n]*?\bhelm3? +(?:-\S+ +(?:\S+ +)?|secrets +)*(?:upgrade|install) +([^\n;&|#]*)`)
	// jobExpression matches an expression of a CI system or the shell, which may contain spaces.
	jobExpression = regexp.MustCompile(`\$?\{\{.*?\}\}|\$\(.*?\)`)
	// repositoryChart matches REPOSITORY/CHART, which may also be a path.
	repositoryChart = regexp.MustCompile(`^\w[\w-]*/[\w-]+$`)
	// helmSwitches are the common flags of helm that take no value.
	helmSwitches = strings.Fields(`-i --install --wait --wait-for-jobs --atomic --rollback-on-failure --create-namespace --debug --force --devel
		--cleanup-on-fail --reuse-values --reset-values --reset-then-reuse-values --dependency-update --no-hooks --skip-crds --take-ownership`)
)

// remarkOnPublishedCharts notes the jobs and scripts that deploy a chart from outside the repository, unless a Unit has that chart.
func (p *proposer) remarkOnPublishedCharts() {
	hasUnit := map[string]bool{}
	for _, e := range p.environments {
		for _, u := range e.Units {
			hasUnit[u.Spec.Path("chart", "name").Str()] = true
		}
	}
	for _, file := range p.JobFiles {
		data, _ := fs.ReadFile(p.Repository.tree, file) // an unreadable file deploys nothing
		text := jobExpression.ReplaceAllString(strings.ReplaceAll(string(data), "\\\n", " "), "$$X")
		for _, match := range helmArguments.FindAllStringSubmatch(text, -1) {
			if name := p.publishedChartIn(strings.Fields(match[1])); name != "" && !hasUnit[name] {
				p.notes.Add(notePublishedChart, fmt.Sprintf("%s (%s)", file, name))
			}
		}
	}
}

// publishedChartIn returns the name of the chart in the arguments of helm install, or "" if it may be one of the repository. It leaves
// out the address, which may hold credentials.
func (p *proposer) publishedChartIn(arguments []string) string {
	var positional []string
	for i, word := range arguments {
		isValue := i > 0 && strings.HasPrefix(arguments[i-1], "-") && !strings.Contains(arguments[i-1], "=") && !slices.Contains(helmSwitches, arguments[i-1])
		if !strings.HasPrefix(word, "-") && !isValue {
			positional = append(positional, strings.Trim(word, `"'`))
		}
	}
	hasFlag := func(name string) bool {
		return slices.ContainsFunc(arguments, func(word string) bool { return word == name || strings.HasPrefix(word, name+"=") })
	}
	if len(positional) < 2 || hasFlag("--dry-run") {
		return ""
	}
	chart := positional[1]
	isPath := slices.ContainsFunc(p.Repository.Paths(), func(dir string) bool { return strings.HasSuffix("/"+dir, "/"+chart) })
	if !hasFlag("--repo") && !strings.Contains(chart, "://") && (isPath || !repositoryChart.MatchString(chart)) {
		return ""
	}
	address, _, _ := strings.Cut(chart, "?")
	name, _, _ := strings.Cut(path.Base(address), ":")
	return name
}
