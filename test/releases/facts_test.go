package releases

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

var (
	objectID      = regexp.MustCompile(`[0-9a-f]{12,64}`)
	volatileField = regexp.MustCompile(`(\.durationMs|At|\.plan)$`)
	stepOutput    = regexp.MustCompile(`(?m)^([a-z_-]+)(?:=|<<.*\n)(.*)$`)
	movedBranch   = regexp.MustCompile(`gitopsctr/(desired|observed|candidates)/\w+`)
	flagLine      = regexp.MustCompile(`(?m)^ {2,6}(?:(-\w), )?(--[a-z-]+)(?: (\w+))?.*?(\(default [^)]+\))?$`)
	commandLine   = regexp.MustCompile(`(?m)^  ([a-z-]+) +[A-Z]`)
)

// facts runs a call, written as in testdata/calls.txtar, and returns everything about it that a script can rely on.
func (l *lab) facts(program, call string) []string {
	args := strings.Fields(call)
	if condition, ok := strings.CutSuffix(args[0], ":"); ok {
		writeFile(l.t, l.path(condition), "")
		args = args[1:]
	}
	writeFile(l.t, l.path("effects"), "")
	before := l.remoteRefs()
	var facts []string
	if args[0] == "action" {
		facts = l.stepFacts(program, args[1], args[2:])
	} else {
		facts = l.commandFacts(program, args)
	}
	moved := slices.DeleteFunc(l.remoteRefs(), func(branch string) bool { return slices.Contains(before, branch) })
	facts = append(facts, fmt.Sprintf("moved %q", movedBranch.FindAllString(strings.Join(moved, " "), -1)),
		fmt.Sprintf("effects %q", lines(readFile(l.t, l.path("effects")))))
	slices.Sort(facts)
	return slices.Compact(facts)
}

func (l *lab) commandFacts(program string, args []string) []string {
	stdout, _, code := l.run(nil, program, args...)
	exit := fmt.Sprint("exit ", code)
	if args[0] == "get" { // stored documents must read back exactly
		return []string{exit, fmt.Sprintf("stdout sha256 %x", sha256.Sum256([]byte(stdout)))}
	}
	if value, err := document.Decode("stdout.json", []byte(stdout)); err == nil {
		return append(jsonFacts("", value), exit)
	}
	switch objectID.ReplaceAllString(stdout, "ID") {
	case "":
		return []string{exit, "stdout empty"}
	case "ID\n":
		return []string{exit, "stdout revision"}
	}
	return []string{exit, "stdout text"}
}

// jsonFacts returns a fact for each scalar. Times and prose keep only their path.
func jsonFacts(path string, n *document.Node) (facts []string) {
	switch {
	case n.Kind == document.List:
		for _, item := range n.Items() {
			facts = append(facts, jsonFacts(path+"[]", item)...)
		}
		return facts
	case n.Kind == document.Map:
		for _, field := range n.Fields() {
			facts = append(facts, jsonFacts(path+"."+field.Key, field.Value)...)
		}
		return facts
	case volatileField.MatchString(path) || strings.Contains(n.Str(), " "):
		return []string{"json " + path}
	}
	return []string{"json " + path + "=" + objectID.ReplaceAllString(strings.TrimSpace(string(document.EncodeJSON(n))), "ID")}
}

func (l *lab) stepFacts(program, event string, inputs []string) []string {
	writeFile(l.t, l.path("event"), `{"repository": {"default_branch": "main", "full_name": "example/lab"}}`)
	writeFile(l.t, l.path("outputs"), "")
	env := []string{"GITHUB_ACTIONS=true", "GITHUB_WORKSPACE=" + l.path("clone"), "GITHUB_REF=refs/heads/main",
		"GITHUB_SHA=" + l.git("rev-parse", "HEAD"), "GITHUB_EVENT_NAME=" + event,
		"GITHUB_EVENT_PATH=" + l.path("event"), "GITHUB_OUTPUT=" + l.path("outputs"), "GITHUB_STEP_SUMMARY=" + l.path("summary")}
	for _, input := range inputs {
		name, value, _ := strings.Cut(input, "=")
		env = append(env, "INPUT_"+strings.ToUpper(name)+"="+value)
	}
	_, _, code := l.run(env, program, "action")
	facts := []string{fmt.Sprint("exit ", code)}
	for _, output := range stepOutput.FindAllStringSubmatch(readFile(l.t, l.path("outputs")), -1) {
		if output[1] == "headline" { // its wording may change
			continue
		}
		facts = append(facts, "output "+output[1]+"="+objectID.ReplaceAllString(output[2], "ID"))
	}
	return facts
}

// flags returns the flags, shorthands, types and defaults in the help of a command and of its subcommands.
func (l *lab) flags(program string, command ...string) []string {
	help, _, _ := l.run(nil, program, slices.Concat(command, []string{"--help"})...)
	help, _, _ = strings.Cut(help, "Global Flags:")
	name := strings.Join(slices.Concat([]string{current}, command), " ")
	var facts []string
	for _, m := range flagLine.FindAllStringSubmatch(regexp.MustCompile(`\n {8,}`).ReplaceAllString(help, " "), -1) {
		if m[2] == "--dry-run" { // the help does not list its alias, so ask the parser
			if _, _, code := l.run(nil, program, slices.Concat(command, []string{"--dry", "--help"})...); code == 0 {
				facts = append(facts, name+" --dry")
			}
		}
		for _, detail := range []string{"", m[3], m[1], m[4]} {
			facts = append(facts, strings.Join(strings.Fields(name+" "+m[2]+" "+detail), " "))
		}
	}
	if _, usage, hasCommands := strings.Cut(help, " [command]\n"); hasCommands {
		for _, m := range commandLine.FindAllStringSubmatch(usage, -1) {
			if m[1] != "help" && m[1] != "completion" {
				facts = append(facts, l.flags(program, slices.Concat(command, m[1:])...)...)
			}
		}
	}
	if len(command) == 0 { // the help lists these as subcommands of recover
		for _, alias := range []string{"recover-effect-lease", "recover-opaque-unit", "resolve-opaque-unit"} {
			facts = append(facts, l.flags(program, alias)...)
		}
	}
	slices.Sort(facts)
	return slices.Compact(facts)
}

// actionInterface returns the inputs, defaults and outputs that an action.yml declares.
func actionInterface(t *testing.T, text string) []string {
	t.Helper()
	var declared struct {
		Inputs  map[string]struct{ Default string }
		Outputs map[string]struct{}
	}
	check(t, yaml.Unmarshal([]byte(text), &declared))
	var facts []string
	for name, input := range declared.Inputs {
		facts = append(facts, fmt.Sprintf("input %s default %q", name, input.Default))
	}
	for name := range declared.Outputs {
		facts = append(facts, "output "+name)
	}
	slices.Sort(facts)
	return facts
}
