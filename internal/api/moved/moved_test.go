package moved_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
)

// logOf reads steps that are separated by "; ". In a step, "a>b" is a move, "+a" a creation, "<a" an import, "?a" a forgotten resource,
// and "rollback" marks it as one. Its UnitBlob is its number, from 1.
func logOf(steps string) (log moved.Log) {
	for i, text := range strings.Split(steps, "; ") {
		step := moved.Step{UnitBlob: fmt.Sprint(i + 1)}
		for word := range strings.FieldsSeq(text) {
			if from, to, isMove := strings.Cut(word, ">"); isMove {
				step.Moves = append(step.Moves, moved.Move{From: from, To: to})
			} else if address, isCreation := strings.CutPrefix(word, "+"); isCreation {
				step.Created = append(step.Created, address)
			} else if address, isImport := strings.CutPrefix(word, "<"); isImport {
				step.Created, step.Imported = append(step.Created, address), append(step.Imported, address)
			} else if address, isForgotten := strings.CutPrefix(word, "?"); isForgotten {
				step.Forgotten = append(step.Forgotten, address)
			} else {
				step.Rollback = true
			}
		}
		log, _ = log.With(step)
	}
	return log
}

func describe(routes moved.Routes) string {
	var words []string
	for _, from := range slices.Sorted(maps.Keys(routes.To)) {
		words = append(words, from+">"+strings.Join(routes.To[from], ","))
	}
	for _, address := range slices.Sorted(maps.Keys(routes.Imported)) {
		if routes.Imported[address] {
			words = append(words, "<"+address)
		}
	}
	for _, address := range slices.Sorted(maps.Keys(routes.Forgotten)) {
		words = append(words, "?"+address)
	}
	return strings.Join(words, " ")
}

func TestUndo(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name, steps string
		target      int // the last step of the target
		want        string
	}{
		{"no record", "", 0, ""},
		{"one move", "a>b", 0, "b>a"},
		{"a chain, whichever of its moves were made", "a>b; b>c", 0, "b>a c>a"},
		{"a part of a chain", "a>b; b>c; c>d", 1, "a>b c>b d>b"},
		{"each instance by itself", "a[0]>b[x] a[1]>b[y]", 0, "b[x]>a[0] b[y]>a[1]"},
		{"a move that was killed and then made differently", "a>b; a>c", 0, "b>a c>a"},
		{"an earlier rollback", "a>b; b>c; rollback c>a", 1, "a>b c>b"},
		{"forward again", "a>b; rollback b>a", 1, "a>b"},
		{"the repetition of a killed rollback", "a>b; rollback b>a", 2, "b>a"},
		{"a new resource at the former address", "a>b; +a; a>c", 0, "b>a c>a"},
		{"that resource, which was there at the target", "a>b; +a; a>c", 2, "c>a"},
		{"a resource that was created again at its address", "a>b; +b", 0, "b>a"},
		{"a swap over three releases", "a>t; b>a; t>b", 0, "a>b b>a t>a"},
		{"only the imports since the target", "<a; <b", 1, "<b"},
		{"an import that has moved", "<a; a>b", 0, "b>a <a <b"},
		{"a new resource in place of an import", "<a; +a", 0, ""},
		{"a moved resource in place of an import", "<a; b>a", 0, "a>b"},
		{"an import at a former address", "a>b; <a", 0, "b>a <a"},
		{"only the resources that were forgotten since the target", "?a; ?b", 1, "?b"},
		{"a forgotten resource that had moved", "a>b; b>c; ?c", 1, "a>b c>b ?b ?c"},
		{"a moved resource in place of a forgotten one", "?a; b>a", 0, "a>b ?a"},
		{"a swap in one step", "a>b b>a; a>c", 0, "a>b b>a c>b"},
	} {
		reached := func(s moved.Step) bool { return s.UnitBlob <= fmt.Sprint(row.target) }
		if got := describe(logOf(row.steps).Undo(reached)); got != row.want {
			t.Errorf("%s: want %q, got %q", row.name, row.want, got)
		}
	}
}

func TestRedo(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ name, steps, want string }{
		{"no rollback", "a>b; b>c", ""},
		{"one move", "a>b; rollback b>a", "a>b"},
		{"a chain, for a hotfix of any of its releases", "a>b; b>c; rollback c>a", "a>c,b b>c"},
		{"only the undone part of a chain", "a>b; b>c; rollback c>b", "b>c"},
		{"two rollbacks in a row", "a>b; b>c; rollback c>b; rollback b>a", "a>c,b b>c"},
		{"two withdrawn releases", "a>b; rollback b>a; a>c; rollback c>a", "a>c,b"},
		{"the repetition of a killed release", "a>b; rollback b>a; a>b", "a>b"},
		{"a new resource at the former address", "a>b; rollback b>a; a>b; +a", ""},
		{"a rollback to an address that a release has passed", "a>b; rollback b>a; a>c; rollback c>a; rollback a>b", "a>c,b b>c,a"},
		{"a rollback whose release is not recorded", "rollback b>a", "a>b"},
	} {
		if got := describe(logOf(row.steps).Redo()); got != row.want {
			t.Errorf("%s: want %q, got %q", row.name, row.want, got)
		}
	}
}

func TestLogKeepsOnlyWhatItNeeds(t *testing.T) {
	t.Parallel()
	for steps, want := range map[string]int{"+a +b": 0, "a>b; +b +c": 1, "a>b; +a; +a": 2, "a>b b>a; a>b b>a": 2} {
		if got := len(logOf(steps)); got != want {
			t.Errorf("%s: want %d steps, got %d", steps, want, got)
		}
	}
	once := logOf("a>b <c ?d")
	if _, added := once.With(once[0]); added {
		t.Error("want the repetition of a step to add nothing")
	}
	large := moved.Log{{Moves: slices.Repeat([]moved.Move{{From: "a", To: "b"}}, 20_000)}, {Moves: []moved.Move{{From: "b", To: "c"}}}}
	if got, _ := large.With(moved.Step{Moves: []moved.Move{{From: "c", To: "d"}}}); len(got) != 2 || got[0].Moves[0].To != "c" {
		t.Errorf("want the oldest step to be dropped, got %d steps", len(got))
	}
}

// Releases that do not know imports require the list of moves.
func TestRecordOfAnImportHasMoves(t *testing.T) {
	t.Parallel()
	data, err := moved.Record{UID: "d1", Steps: logOf("<a")}.Encode()
	if got := strings.Join(strings.Fields(string(data)), ""); err != nil || !strings.Contains(got, `"moves":[]`) || !strings.Contains(got, `"imported":["a"]`) {
		t.Errorf("want no moves and one import, got %s, %v", data, err)
	}
}

func TestRecord(t *testing.T) {
	t.Parallel()
	const stored = `{"schema": 1, "kind": "UnitMoves", "uid": "d1", "later": 1, "steps": [
		{"desiredRevision": "d", "unitBlob": "s", "rollback": true, "moves": [{"from": "a", "to": "b[\"x\"]"}], "created": ["a"], "later": 1},
		{"desiredRevision": "e", "unitBlob": "t", "moves": [], "forgotten": ["c"]}]}`
	want := moved.Record{UID: "d1", Steps: moved.Log{{DesiredRevision: "d", UnitBlob: "s", Rollback: true,
		Moves: []moved.Move{{From: "a", To: `b["x"]`}}, Created: []string{"a"}},
		{DesiredRevision: "e", UnitBlob: "t", Moves: []moved.Move{}, Forgotten: []string{"c"}}}}
	encoded, err := want.Encode()
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{stored, string(encoded)} {
		if got, err := moved.Decode("app.json", []byte(data)); err != nil || !cmp.Equal(want, got) {
			t.Errorf("%v: %s", err, cmp.Diff(want, got))
		}
	}
	_, err = moved.Decode("app.json", []byte(strings.Replace(stored, `"from": "a", `, "", 1)))
	if err == nil || !strings.Contains(err.Error(), "/steps/0/moves/0") {
		t.Errorf("want an error with the place of the incomplete move, got %v", err)
	}
}
