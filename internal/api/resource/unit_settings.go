package resource

import (
	"fmt"
	"regexp"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Settings are the fields of a Unit's spec that control how its driver runs, whatever the kind.
type Settings struct {
	// DependsOn names the Units that are deployed before this one and destroyed after it.
	DependsOn []string `json:"dependsOn"`
	// RerunAfter names further dependencies. The Unit runs again after each of their deployments that changed something.
	RerunAfter []string `json:"rerunAfter"`
	// Timeout limits one operation, including its retries; 0 is no limit.
	Timeout time.Duration `json:"timeout"`
	Retry   Retry         `json:"retry"`
	// Env holds literal environment variables, and SecretEnv the sources of secret ones.
	Env       document.Table[string]       `json:"env"`
	SecretEnv document.Table[SecretSource] `json:"secretEnv"`
	// Prepare holds shell commands that run in source.path before the driver.
	Prepare []string `json:"prepare"`
	// GitInRoot puts .git into the root of the checkout while the Unit's own commands run.
	GitInRoot bool `json:"gitInRoot"`
}

// Retry says which failures of a driver are retried.
type Retry struct {
	// Attempts is the total number of attempts, at least 1.
	Attempts int `json:"attempts"`
	// Errors holds regular expressions. If it is empty, every error is retried.
	Errors []string `json:"errors"`
	// Delay is the pause before the second attempt.
	Delay time.Duration `json:"delay"`
}

const defaultRetryDelay = 5 * time.Second

// SettingsOf reads the settings from an authored or desired spec that has passed its shape check.
func SettingsOf(spec *document.Node) Settings {
	s := Settings{Retry: Retry{Attempts: 1, Delay: defaultRetryDelay}}
	document.Into(spec, &s)
	return s
}

// DependencyFields are the fields of a spec that list Units to deploy first.
var DependencyFields = []string{"dependsOn", "rerunAfter"}

// A Dependency is one entry of dependsOn or rerunAfter.
type Dependency struct {
	Unit, Field string
	// At is the JSON Pointer of Node below spec.
	At   string
	Node *document.Node
}

// Dependencies returns the entries of dependsOn and rerunAfter in an authored or desired spec.
func Dependencies(spec *document.Node) (all []Dependency) {
	for _, field := range DependencyFields {
		for i, n := range spec.Get(field).Items() {
			all = append(all, Dependency{Unit: n.Str(), Field: field, At: fmt.Sprintf("/%s/%d", field, i), Node: n})
		}
	}
	return all
}

// DependencyNames returns the names in dependsOn and rerunAfter.
func DependencyNames(spec *document.Node) (names []string) {
	for _, field := range DependencyFields {
		names = append(names, spec.Get(field).Strs()...)
	}
	return names
}

var (
	// The bounds on digits and parts keep every match within time.Duration.
	durationRule = shape.Pattern(`^([0-9]{1,5}(ms|s|m|h)){1,3}$`, "a duration such as 90s, 20m or 1h30m")
	envNameRule  = shape.Pattern(`^[A-Za-z_][A-Za-z0-9_-]*$`, "the name of an environment variable")
)

// unitSpec is the shape of a Unit's spec: the fields of its kind, followed by the settings that every kind has.
func unitSpec(doc string, fields ...shape.Field) *shape.Shape {
	return shape.Object(doc, append(fields,
		shape.Added("dependsOn", &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(QualifiedNameRule), Unique: true},
			"Units that are deployed before this one and destroyed after it. A reference implies this order already."),
		shape.Added("rerunAfter", &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(QualifiedNameRule), Unique: true},
			"Like dependsOn. This Unit also runs again after each deployment of these Units that changed something."),
		shape.Added("timeout", shape.Text(durationRule),
			"Time limit for one operation, including retries, for example 30m. The tool is then interrupted and may stop gracefully."),
		shape.Added("retry", shape.Object("When a failed operation is retried.",
			shape.Required("attempts", shape.Integer(0, 1), "Total number of attempts, including the first."),
			shape.Omitted("errors", shape.List(shape.Text(NonEmptyRule)),
				"Regular expressions (RE2). Only errors that match one are retried. Default: all errors."),
			shape.Omitted("delay", shape.Text(durationRule), "Pause before the second attempt; it doubles after each attempt. Default: 5s."),
		), "Retries a failed operation. Each attempt starts from a clean checkout and plans again."),
		shape.Added("env", shape.Table("", envNameRule, shape.AnyText),
			"Environment variables for this Unit's tools and API clients. The values are stored in Git."),
		shape.Added("secretEnv", shape.Table("", envNameRule, secretSource),
			"Secret environment variables, each from a variable of the job, fromOutput or fromSops. The values are redacted and never stored."),
	)...)
}

// prepareField returns the declaration of spec.prepare, for kinds whose driver works in a writable checkout and has no build step of
// its own.
func prepareField() shape.Field {
	return shape.Added("prepare", shape.List(shape.Text(NonEmptyRule)),
		"Shell commands that run in source.path before every operation, for example to build a zip file.")
}

// gitInRootField returns the declaration of spec.gitInRoot, for the kinds that have spec.prepare.
func gitInRootField() shape.Field {
	return shape.Added("gitInRoot", shape.AnyFlag,
		"Puts .git into the root of the checkout while prepare and commands run, for tools such as husky and setuptools-scm.")
}

// checkSettings checks the rules of an authored Unit's settings that a JSON Schema cannot express.
func checkSettings(file string, unit *document.Node) error {
	spec := unit.Get("spec")
	for i, pattern := range spec.Path("retry", "errors").Strs() {
		if _, err := regexp.Compile(pattern); err != nil {
			pointer := fmt.Sprintf("/spec/retry/errors/%d", i)
			line, column := unit.Locate(pointer)
			return document.Errors{{File: file, Line: line, Column: column, Pointer: pointer, Message: err.Error(), Fix: "use RE2 syntax"}}
		}
	}
	for _, v := range SettingsOf(spec).SecretEnv {
		if spec.Path("env", v.Name) != nil {
			return errorAt(file, unit, v.Name+" is also set in spec.env", "remove one of them", "spec", "secretEnv", v.Name)
		}
	}
	for _, use := range SecretsOf(unit.Get("kind").Str(), spec) {
		if use.Sops.File != "" && spec.Get("source").IsNull() {
			return document.Errors{{File: file, Line: use.Node.Line, Column: use.Node.Column, Pointer: "/spec" + use.At,
				Message: "fromSops needs spec.source, because its file is relative to source.path", Fix: "add source.path"}}
		}
	}
	return nil
}
