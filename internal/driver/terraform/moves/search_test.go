package moves_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/moves"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// instancesOf reads a plan. "+a" creates an instance, "-a" destroys, "!a" replaces, "?a" forgets and "=a" keeps it. "=a>b" also moves it.
func instancesOf(plan string) (instances []plans.Instance) {
	actions := map[byte]changeset.Action{'+': changeset.Create, '-': changeset.Destroy, '!': changeset.Replace, '?': changeset.Forget}
	for word := range strings.FieldsSeq(plan) {
		stored, address, isMove := strings.Cut(word[1:], ">")
		if !isMove {
			address = stored
		}
		if word[0] == '+' {
			stored = ""
		}
		instances = append(instances, plans.Instance{Address: address, Stored: stored, Action: actions[word[0]]})
	}
	return instances
}

func errorsOf(text string) []plans.Diagnostic {
	output := &plans.Output{}
	for line := range strings.Lines(text) {
		_, _ = output.Write([]byte(line))
	}
	return output.Errors()
}

// describeBlocks returns the blocks of a search as "a>b".
func describeBlocks(s *moves.Search) string {
	return strings.TrimSpace(strings.NewReplacer("moved {\n  from = ", "", "\n  to   = ", ">", "\n}\n", " ").Replace(string(s.File())))
}

const (
	ambiguous = `Error: Ambiguous move statements

  on main.tf line 2:
   2: moved {

A statement at gitopsctr_recorded_moves.tf:1,1 declared that t.b moved to
t.a, but this statement instead declares that t.old moved there.
`
	stillExists = `Error: Moved object still exists

  on gitopsctr_recorded_moves.tf line 5:
   5: moved {
`
	protected = "Error: Instance cannot be destroyed\n\nResource\nt.b has lifecycle.prevent_destroy set, but the plan calls for\n"
	timeout   = "Error: timeout\n\n  with t.a,\n  on main.tf line 1\n"
)

func TestSearch(t *testing.T) {
	t.Parallel()
	back, forward := map[string][]string{"t.b": {"t.a"}}, map[string][]string{"t.a": {"t.c", "t.b"}}
	for name, row := range map[string]struct {
		rollback bool
		routes   map[string][]string
		// steps alternate between a plan or its errors, and the blocks for the next plan. The last plan ends the search.
		steps []string
		// step has the moves and creations to record, stranded the reasons, and warning a part of the warnings.
		step, stranded, warning string
	}{
		"no routes":                         {steps: []string{"-t.b +t.a =t.c>t.d"}, step: "[{t.c t.d}] [t.a]"},
		"a move back":                       {true, back, []string{"-t.b +t.a", "t.b>t.a", "=t.b>t.a"}, "[{t.b t.a}] []", "", "back…t.b to t.a"},
		"a move that the tool makes":        {true, back, []string{"=t.b>t.a"}, "[{t.b t.a}] []", "", ""},
		"a move that was never made":        {true, back, []string{"!t.a"}, "[] []", "", ""},
		"a resource that the target lacked": {true, back, []string{"-t.b +t.c"}, "[] [t.c]", "", ""},
		"a source that the code has moved":  {true, back, []string{"-t.b>t.c +t.a", "t.c>t.a", "=t.b>t.a"}, "[{t.b t.a}] []", "", "t.b to t.a"},
		"a destination with a block":        {true, back, []string{"-t.b +t.a", "t.b>t.a", ambiguous, "t.b>t.old", "=t.b>t.a"}, "[{t.b t.a}] []", "", "t.b to t.a"},
		"a deletion that fails to plan":     {true, back, []string{protected, "t.b>t.a", "=t.b>t.a"}, "[{t.b t.a}] []", "", "t.b to t.a"},
		"another failure":                   {true, back, []string{timeout, "t.b>t.a", timeout}, "", "", ""},
		"a failure without routes":          {steps: []string{timeout}},
		"a forgotten resource":              {true, back, []string{"?t.b +t.a", "t.b>t.a", "=t.b>t.a"}, "[{t.b t.a}] []", "", "t.b to t.a"},
		"one that the target lacked":        {true, back, []string{"?t.b ?t.c"}, "[] []", "", ""},
		"the named and the newest address of two resources": {true, map[string][]string{"t.b": {"t.a"}, "t.c": {"t.a"}, "u.b": {"u.a"}, "u.c": {"u.a"}},
			[]string{protected, "t.b>t.a u.c>u.a", "=t.b>t.a -u.b +u.a", "t.b>t.a u.b>u.a", "=t.b>t.a =u.b>u.a"}, "[{t.b t.a} {u.b u.a}] []", "", "u.b to u.a"},
		"a passing failure": {true, back, []string{"-t.b +t.a", "t.b>t.a", timeout, "t.b>t.a", "=t.b>t.a"}, "[{t.b t.a}] []", "", "t.b to t.a"},
		"a lasting failure": {true, back, []string{"-t.b +t.a", "t.b>t.a", timeout, "t.b>t.a", timeout, "", "-t.b +t.a"},
			"[{t.b t.a}] [t.a]", "map[t.b:it cannot move to t.a, because the tool refuses that (timeout)]", "deletes…t.b: it cannot"},
		"one refused block of two": {true, map[string][]string{"t.b": {"t.a"}, "t.d": {"t.c"}},
			[]string{"-t.b +t.a -t.d +t.c", "t.b>t.a t.d>t.c", stillExists, "t.b>t.a", "=t.b>t.a -t.d +t.c"}, "[{t.b t.a} {t.d t.c}] [t.c]",
			"map[t.d:it cannot move to t.c, because the tool refuses that (Moved object still exists)]", "t.b to t.a…t.d: it cannot"},
		"another type": {true, map[string][]string{`module.m["a.b"].u.b`: {"t.a"}}, []string{`-module.m["a.b"].u.b +t.a`}, `[{module.m["a.b"].u.b t.a}] [t.a]`,
			`map[module.m["a.b"].u.b:it cannot move to t.a, because that has another type]`, "another type"},
		"a source that the target declares": {true, back, []string{"!t.b +t.a"}, "[{t.b t.a}] [t.b t.a]",
			"map[t.b:it cannot move to t.a, because the code has t.b too]", "takes them for others"},
		"a record with code in it": {false, map[string][]string{"t.a": {"t.b\n}\nt.c"}}, []string{"-t.a +t.c"}, "[] [t.c]", "", ""},

		"a hotfix of the restored code":   {false, forward, []string{"!t.a +t.d"}, "[] [t.d]", "", ""},
		"a hotfix of a release between":   {false, forward, []string{"-t.a +t.b", "t.a>t.b", "=t.a>t.b"}, "[{t.a t.b}] []", "", "again…t.a to t.b"},
		"a release that forgets it":       {false, forward, []string{"?t.a +t.c", "t.a>t.c", "=t.a>t.c"}, "[{t.a t.c}] []", "", "t.a to t.c"},
		"a release that deletes it":       {false, forward, []string{"-t.a +u.d"}, "[] [u.d]", "", ""},
		"a release that moves it further": {false, forward, []string{"-t.a +t.d", "t.a>t.c", "=t.a>t.d"}, "[{t.a t.d}] []", "", "t.a to t.d"},
		"a release that moves it further and takes its address": {false, map[string][]string{"t.a": {"module.old[0].t.a"}}, []string{"!t.a +t.d"},
			"[{t.a module.old[0].t.a}] [t.a t.d]", "map[t.a:it cannot move to module.old[0].t.a, because the code has t.a too]", "takes them for others"},
		"a protected resource at its second destination": {false, map[string][]string{"t.a": {"t.b", "t.c"}},
			[]string{strings.Replace(protected, "t.b", "t.a", 1), "t.a>t.b", protected, "t.a>t.c", "=t.a>t.c"}, "[{t.a t.c}] []", "", "t.a to t.c"},
		"a release that swaps two": {false, map[string][]string{"t.a": {"t.b"}, "t.b": {"t.a"}}, []string{"!t.a =t.b"}, "[{t.a t.b}] [t.a]",
			"map[t.a:it cannot move to t.b, because the code has t.a too]", "takes them for others"},
		"a release that has another": {false, forward, []string{"-t.a +t.d", "t.a>t.c", "-t.a>t.c +t.d", "", "-t.a +t.d", "t.a>t.b", "-t.a>t.b +t.d", "",
			"-t.a +t.d"}, "[] [t.d]", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := moves.NewSearch(moved.Routes{Rollback: row.rollback, To: row.routes, LastSeen: map[string]int{"t.c": 1, "u.c": 1}}, []string{"module.old"})
			var last string
			for i := 0; i < len(row.steps); i += 2 {
				last = row.steps[i]
				var again bool
				if strings.HasPrefix(last, "Error") {
					again = s.Failed(errorsOf(last))
				} else {
					again = s.Planned(instancesOf(last))
				}
				if want := i+1 < len(row.steps); again != want || (want && describeBlocks(s) != row.steps[i+1]) {
					t.Fatalf("after %q: want %q, got the blocks %q and again=%t", last, row.steps[i+1:], describeBlocks(s), again)
				}
			}
			if strings.HasPrefix(last, "Error") {
				return
			}
			o := s.Outcome(instancesOf(last))
			got := []string{fmt.Sprint(o.Step.Moves, o.Step.Created), strings.TrimPrefix(fmt.Sprint(o.Stranded), "map[]")}
			if diff := cmp.Diff([]string{row.step, row.stranded}, got); diff != "" {
				t.Error(diff)
			}
			warnings := strings.Join(o.Warnings, "\n")
			for part := range strings.SplitSeq(row.warning, "…") {
				if !strings.Contains(warnings, part) || (part == "") != (warnings == "") {
					t.Errorf("want the warnings %q, got %q", row.warning, warnings)
				}
			}
		})
	}
}
