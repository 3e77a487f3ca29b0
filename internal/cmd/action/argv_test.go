package action

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
)

// argv renders a Request in the format of the vectors in f-promotion/action-argv.txt.
func argv(r Request) string {
	args := []string{"--repository", r.Directory, string(r.Operation)}
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				args = append(args, flag, v)
			}
		}
	}
	on := func(flag string, set bool) {
		if set {
			args = append(args, flag)
		}
	}
	documents := func(d apply.Request, units ...string) {
		add("--environment", d.Environment)
		add("--unit", units...)
		add("--file", d.Files...)
		add("--partition", d.Partition)
		add("--source-revision", d.SourceRevision)
		add("--candidate-ref", d.CandidateRef)
		on("--dry", d.Dry)
	}
	switch c := r.Call.(type) {
	case *prepareCall: // the Python implementation ignores configured refs
		ref := c.DesiredRef
		if ref == "" {
			ref = "gitopsctr/desired/" + c.Environment
		}
		args[2] = "resolve-desired"
		add("--desired-ref", ref)
	case *applyCall:
		documents(*c.Request)
	case *convergeCall:
		documents(c.Request.ApplyRequest, c.Request.Units...)
	case *reconcileCall:
		add("--environment", c.Request.Environment)
		add("--unit", c.Request.Unit)
		add("--desired-revision", c.Request.DesiredRevision)
		add("--report", c.Request.ReportDir)
		on("--plan", c.Request.Plan)
		on("--reapply", c.Request.Reapply)
	case *promoteCall:
		add("--from-environment", c.Request.From)
		add("--to-environment", c.Request.To)
		add("--specification-revision", c.Request.SpecificationRevision)
		add("--file", c.Request.Files...)
		add("--partition", c.Request.Partition)
		add("--source-desired-revision", c.Request.SourceDesiredRevision)
		add("--candidate-ref", c.Request.CandidateRef)
		on("--dry", c.Request.Dry)
	case *rollbackCall:
		add("--environment", c.Request.Environment)
		add("--to-desired-revision", c.Request.ToDesiredRevision)
		add("--reason", c.Request.Reason)
		add("--unit", c.Request.Units...)
		add("--candidate-ref", c.Request.CandidateRef)
		on("--dry", c.Request.Dry)
	}
	return "[" + strings.Join(args, "] [") + "]"
}

// A vector is one case of action-argv.txt.
type vector struct {
	name   string
	inputs map[string]string
	call   string // "" when the wrapper refuses
	code   string
}

func readVectors(t *testing.T) []vector {
	t.Helper()
	data, err := os.ReadFile("../../../testdata/vectors/f-promotion/action-argv.txt")
	if err != nil {
		t.Fatal(err)
	}
	var out []vector
	for _, block := range strings.Split("\n"+string(data), "\n# ")[1:] {
		head, rest, _ := strings.Cut(block, "rc=")
		v := vector{name: strings.Split(head, "\n")[0], code: rest[:1]}
		if env, call, found := strings.Cut(head, "\nCALL "); found {
			head, v.call = env, strings.TrimSpace(call)
		}
		switch v.name {
		case "prepare":
			head = "OPERATION=prepare ENVIRONMENT=dev"
			_, call, _ := strings.Cut(rest, "desired_revision=CALL ")
			v.call = strings.TrimSpace(call)
		case "prepare fails": // a failure of the CLI, not of the inputs
			continue
		}
		v.inputs = assignments(strings.ReplaceAll(head, "<CR>", "\r"))
		out = append(out, v)
	}
	return out
}

// assignments parses NAME=value pairs. Values may contain spaces and line breaks.
func assignments(text string) map[string]string {
	names := map[string]string{"ROLLBACK_REASON": "reason", "ROLLBACK_UNITS": "units"}
	inputs := map[string]string{}
	current := ""
	for field := range strings.SplitSeq(text, " ") {
		name, value, found := strings.Cut(field, "=")
		if !found || strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") != "" {
			inputs[current] += " " + field
			continue
		}
		current = names[name]
		if current == "" {
			current = strings.ToLower(strings.ReplaceAll(name, "_", "-"))
		}
		inputs[current] = value
	}
	for name := range inputs {
		inputs[name] = strings.TrimSpace(inputs[name]) // as the library's GetInput does
	}
	return inputs
}

func TestArgvVectors(t *testing.T) {
	t.Parallel()
	event := Event{Name: "push", SHA: strings.Repeat("a", 40)}
	vectors := readVectors(t)
	if len(vectors) != 17 {
		t.Fatalf("read %d vectors, want 17", len(vectors))
	}
	for _, v := range vectors {
		switch { // turn off the defaults that the vectors do not have
		case v.inputs["operation"] == "converge" && v.inputs["files"] == "":
			v.inputs["authored"] = "false"
		case v.inputs["operation"] == "rollback":
			v.inputs["converge"] = "false"
		}
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			get := func(name string) string { return v.inputs[name] }
			refused := func(in params.Option) bool {
				return get(in.Name) != "" && get(in.Name) != in.Default && in.RefusedBy(params.Operation(get("operation")))
			}
			if job, err := Parse(get, event, "$REPO"); v.code != "2" && slices.ContainsFunc(params.Inputs, refused) {
				// The Python implementation ignores unused selecting inputs; we refuse them (docs/reference/compatibility.md).
				if usage := (*params.InputError)(nil); !errors.As(err, &usage) {
					t.Fatalf("Parse = %v, %v, want an InputError", job, err)
				}
				for name := range v.inputs {
					if !params.Named(name).InputOf(params.Operation(v.inputs["operation"])) {
						delete(v.inputs, name)
					}
				}
			}
			job, err := Parse(get, event, "$REPO")
			if v.code == "2" {
				if usage := (*params.InputError)(nil); !errors.As(err, &usage) {
					t.Errorf("Parse = %v, want an InputError", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if len(job.Requests) != 1 {
				t.Fatalf("%d requests, want 1", len(job.Requests))
			}
			if diff := cmp.Diff(v.call, argv(job.Requests[0])); diff != "" {
				t.Errorf("call (-want +got):\n%s", diff)
			}
		})
	}
}
