package stages

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Each row continues from the state that the previous one left.
func TestPreviewShowsTheEffect(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	w := newWorld(t, "form.txtar")
	w.commit("orders", "v0")
	var tested []string
	for _, c := range []struct {
		operation, fields string
		prepare           func()
		want              []string
	}{
		{"converge", "", nil, []string{"deploy cache", "deploy db", "deploy dns", "deploy queue", "deploy web/app"}},
		{"converge", "", func() { w.commit("orders", "v1") }, []string{"deploy web/app"}},
		{"status", "", nil, nil},
		{"plan-promotion", "environment=live", nil, nil},
		{"promote", "environment=live", nil, []string{"deploy web/app"}},
		{"reapply", "unit=dns", nil, []string{"deploy dns"}},
		{"recover", "unit=dns", func() { gittest.Run(t, w.remote, "branch", "--force", "gitopsctr/leases", "leased") }, []string{"unlock dns"}},
		{"rollback", "service=web revision=previous reason=errors", nil, []string{"deploy web/app", "hold web/app"}},
		{"hold", "unit=db,dns reason=audit", nil, []string{"hold db", "hold dns"}},
		{"lift-hold", "unit=db", nil, []string{"lift hold db"}},
		{"lift-hold", "", nil, []string{"lift hold dns", "lift hold web/app"}},
		{"delete", "unit=cache", func() { w.remove("units/cache", "units/db", "units/queue") }, []string{"destroy cache"}},
		{"delete", "unit=queue approve=keep-resources", nil, []string{"stop managing queue"}},
		{"delete-removed", "", nil, []string{"destroy db"}},
		{"delete", "service=web", func() {
			w.remove("stacks/web")
			w.commit("billing", "v1")
			w.publish()
		}, []string{"deploy dns", "destroy web/app"}},
	} {
		tested = append(tested, c.operation)
		if c.prepare != nil {
			c.prepare()
		}
		summary, shown, done := w.submit(c.operation, c.fields)
		for name, got := range map[string][]string{"preview": shown, "effect": done} {
			if diff := cmp.Diff(c.want, got, cmpopts.SortSlices(strings.Compare), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s of %s %s (-want +got):\n%s\n%s", name, c.operation, c.fields, diff, summary)
			}
		}
		if summary == "" || (len(done) > 0 && strings.Contains(summary, "nothing to")) {
			t.Errorf("%s %s has the summary %q", c.operation, c.fields, summary)
		}
	}
	if missing := without(formOperations(t), tested); len(missing) > 0 {
		t.Errorf("the table lacks %v", missing)
	}
}

// formOperations returns the first list of choices in the generated workflow, apart from the incidentOperations.
func formOperations(t *testing.T) []string {
	t.Helper()
	workflow, err := os.ReadFile("../../examples/workflows/gitopsctr.yml")
	if err != nil {
		t.Fatal(err)
	}
	list := regexp.MustCompile(`options:((?:\s+- \S+)+)`).FindSubmatch(workflow)[1]
	return without(strings.Fields(string(list)), append([]string{"-"}, incidentOperations...))
}

// incidentOperations need Terraform or a killed run. The scenarios of engine/unblock and the scripts about Terraform test them and their pages.
var incidentOperations = []string{"cancel-delete", "confirm-destroyed", "replace-resource", "rebuild-without-state", "release-lease",
	"unlock-state", "push-unsaved-state", "confirm-state-stored"}

// submit runs the jobs of a manual run. It returns the summary that the approver reads, the effects in it, and those of the approved job.
func (w *world) submit(operation, fields string) (summary string, shown, done []string) {
	form := append([]string{"operation=" + operation, "environment=lab"}, strings.Fields(fields)...)
	w.env = []string{"STAGES=lab live"}
	first := "route"
	if operation == "promote" || operation == "plan-promotion" {
		first = "plan-promotion"
	}
	gittest.Write(w.t, filepath.Join(w.dir, "effects"), "")
	refs := gittest.Run(w.t, w.remote, "for-each-ref")
	next, succeeded := w.job("main", first, form...)
	if !succeeded || w.read("effects") != "" || gittest.Run(w.t, w.remote, "for-each-ref") != refs {
		w.t.Fatalf("the preview of %v failed or changed something:\n%s", form, w.log)
	}
	summary = w.read("summary")
	w.t.Log(summary)
	if next == 0 {
		return summary, nil, nil
	}
	defer func(env []string) { w.env = env }(w.env) // the outputs belong to this run
	w.env = append(w.env, "PREVIEWED="+last(previewedRevision.FindStringSubmatch(w.read("output"))),
		"EFFECTS="+last(previewedEffects.FindStringSubmatch(w.read("output"))))
	before := w.inventory()
	if _, succeeded := w.job("main", []string{"lab", "live"}[next-1], form...); !succeeded {
		w.t.Fatalf("%v failed:\n%s", form, w.log)
	}
	return summary, effectsIn(summary), w.effectsSince(before)
}

var unitRow = regexp.MustCompile("(?m)^\\| `?([a-z/]+)`?(?: `[^`]+`)? \\| \\**([^|*]+?)\\** \\|")

// effectsIn returns the rows of a summary's first table of Units as "ACTION UNIT".
func effectsIn(summary string) (effects []string) {
	_, table, _ := strings.Cut(summary, "| Unit |")
	table, _, _ = strings.Cut(table, "|\n\n")
	for _, row := range unitRow.FindAllStringSubmatch(table, -1) {
		switch unit, action := row[1], row[2]; {
		case action == "deploy" && strings.Contains(summary, "places a hold"): // a rollback
			effects = append(effects, "deploy "+unit, "hold "+unit)
		case action == "run; effects not shown": // a plan
			effects = append(effects, "deploy "+unit)
		default:
			effects = append(effects, action+" "+unit)
		}
	}
	return effects
}

// An inventory lists the Units that the branches of lab name.
type inventory struct{ managed, held, leased []string }

func (w *world) inventory() (i inventory) {
	branches := gittest.Run(w.t, w.remote, "for-each-ref", "--format=%(refname:short)")
	read := func(branch string, args ...string) string {
		if !slices.Contains(strings.Fields(branches), branch) {
			return ""
		}
		return gittest.Run(w.t, w.remote, append(args, branch)...)
	}
	desired := read("gitopsctr/desired/lab", "ls-tree", "-r")
	leases := read("gitopsctr/leases", "ls-tree", "-r")
	holds := read("gitopsctr/holds/lab", "grep", "-h", ".")
	for _, unit := range []string{"cache", "db", "dns", "queue", "web/app"} {
		if strings.Contains(desired, "\tunits/"+unit+".") {
			i.managed = append(i.managed, unit)
		}
		if strings.Contains(holds, `"`+unit+`"`) {
			i.held = append(i.held, unit)
		}
		if strings.Contains(leases, "/"+unit+".json") {
			i.leased = append(i.leased, unit)
		}
	}
	return i
}

// effectsSince returns the runs that the Units have logged and the changes of the inventory, as "ACTION UNIT".
func (w *world) effectsSince(before inventory) []string {
	effects := strings.FieldsFunc(w.read("effects"), func(r rune) bool { return r == '\n' })
	after := w.inventory()
	for action, units := range map[string][]string{
		"stop managing": without(before.managed, after.managed),
		"hold":          without(after.held, before.held),
		"lift hold":     without(before.held, after.held),
		"unlock":        without(before.leased, after.leased),
	} {
		for _, unit := range units {
			if !slices.Contains(effects, "destroy "+unit) {
				effects = append(effects, action+" "+unit)
			}
		}
	}
	return effects
}

// remove pushes the removal of some documents of lab.
func (w *world) remove(documents ...string) {
	for _, name := range documents {
		gittest.Run(w.t, w.clone, "rm", "deployment/environments/lab/"+name+".yaml")
	}
	gittest.CommitAndPush(w.t, w.clone, "Remove documents")
}

// publish applies the documents of lab without deploying them.
func (w *world) publish() { w.cli("apply", "-e", "lab", "--authored", "--source-revision", "HEAD") }

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(some, s) })
}
