package stack

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

var (
	// workflowExpression matches an unescaped expression that reads a context of GitHub Actions, and captures the first property.
	workflowExpression = regexp.MustCompile(`(?:^|[^$])\$\{\{(?:[^}]*?[\s(!,])??((?:github|secrets|vars|env|inputs|steps|needs|matrix|runner|job)\.[\w.-]+)`)
	// workflowFile matches the text of a workflow or an Action, which a Unit may write to a repository.
	workflowFile = regexp.MustCompile(`(?m)^\s*(jobs|steps):`)
)

// WorkflowProperties returns the properties, such as github.sha, that a text expects GitHub to fill in.
func WorkflowProperties(text string) (properties []string) {
	if !strings.Contains(text, opening) || workflowFile.MatchString(text) {
		return nil
	}
	for _, match := range workflowExpression.FindAllStringSubmatch(text, -1) {
		properties = append(properties, match[1])
	}
	return properties
}

// WorkflowProblem returns the message and the remedy for an expression that reads a property.
func WorkflowProblem(property string) (message, fix string) {
	return deployedAsText(property, "GitHub expands expressions only in a workflow file"), workflowRemedy(property)
}

// workflowRemedy says how a document gets the value that a workflow would read from a property.
func workflowRemedy(property string) string {
	switch {
	case strings.HasPrefix(property, "secrets."), property == "github.token":
		return "pass the secret to the job as a variable, and name that variable in secretEnv, or in a chart's secretValues"
	case property == "github.sha":
		return "commit the value, or read a built image with fromArtifact; an image's tags and build arguments take {revision}"
	}
	return "commit the value, or read it from another Unit with fromReceipt"
}

// WorkflowExpressions returns a warning for each string of an authored document that has an expression of GitHub Actions. It leaves
// out a template that interpolates, where such an expression is an error.
func WorkflowExpressions(file string, n *document.Node) (warnings []*document.Error) {
	spec := n.Get("spec")
	if document.As[bool](spec.Get("interpolate")) {
		return nil
	}
	for _, found := range findVariables("/spec", spec, WorkflowProperties) {
		message, fix := WorkflowProblem(found.variable)
		warnings = append(warnings, found.warning(file, message, fix))
	}
	return warnings
}
