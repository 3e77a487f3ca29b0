package releases

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A sampleCommit writes one file. Later commits refer to its ID as $NAME, and to the file's as ${NAME.blob}.
type sampleCommit struct{ name, branch, author, message, file, content string }

var sampleCommits = []sampleCommit{
	{"one", "main", "test", "change", "version", "v1"},
	{"two", "main", "test", "change", "version", "v2"},
	{"stack", "gitopsctr/desired/dev", "gitopsctr", "Apply $one", "stacks/s.json", `{"kind": "Stack", "metadata": {"name": "s", "uid": "$uid"}}`},
	{"unit", "gitopsctr/desired/dev", "gitopsctr", "Apply $two", "units/a.json", `{"revision": "$two", "inputHash": "sha256:0123456789abcdef"}`},
	{"receipt", "gitopsctr/observed/dev", "gitopsctr", "Observe a", "units/a.json", `{"unitBlob": "${unit.blob}", "desired": "$unit", "at": "$date"}`},
	{"hold", "gitopsctr/holds/dev", "gitopsctr", "Hold dev", "hold.json", `{"nonce": "$nonce", "reason": "errors"}`},
}

// sampleState returns the state that sampleCommits give at a time, after an edit of their fields and of the live value.
func sampleState(t *testing.T, at time.Time, edit *strings.Replacer) state {
	t.Helper()
	values := map[string]string{"date": at.UTC().Format(time.RFC3339), "nonce": strings.Repeat(at.UTC().Format("Jan")[:1], 26)}
	expand := func(text string) string {
		return os.Expand(edit.Replace(text), func(name string) string { return values[name] })
	}
	var stream string
	var h history
	for i, c := range sampleCommits {
		ref, message, content := "refs/heads/"+expand(c.branch), expand(c.message), expand(c.content)
		signature := fmt.Sprintf("%s <a@example.test> %d +0000", expand(c.author), at.Unix())
		stream += fmt.Sprintf("blob\nmark :%d\ndata %d\n%s\n", i+1, len(content), content)
		stream += fmt.Sprintf("commit %s\nauthor %s\ncommitter %[2]s\ndata %d\n%s", ref, signature, len(message), message)
		if parent := h.refs[ref]; parent != "" {
			stream += "from " + parent + "\n"
		}
		stream += "M " + expand("100644") + " :" + strconv.Itoa(i+1) + " " + expand(c.file) + "\n\n"

		var err error
		h, err = history{}.extend(stream)
		check(t, err)
		values[c.name], values[c.name+".blob"] = h.refs[ref], document.BlobID([]byte(content))
		values["uid"] = resource.RootUID("Stack", "s", values["one"], nil)
		values["uidOfTwo"] = resource.RootUID("Stack", "s", values["two"], nil)
		values["uidByOtherRule"] = document.UID(values["one"])
	}
	s, err := state{}.extend(&txtar.Archive{Files: []txtar.File{
		{Name: "branches", Data: []byte(stream)},
		{Name: "live", Data: []byte(expand("dev-a:running"))},
	}})
	check(t, err)
	return s
}

func TestComparisonMasksOnlyUnrepeatableValues(t *testing.T) {
	t.Parallel()
	january := time.Date(2026, time.January, 2, 3, 4, 5, 0, time.UTC)
	original := sampleState(t, january, strings.NewReplacer())
	for name, test := range map[string]struct {
		edit     []string // of the later recording: the old text, and the new one
		wantSame bool
	}{
		"other times, nonces and derived hashes are equal": {wantSame: true},

		"a digest of content differs":             {edit: []string{"0123456789abcdef", "0123456789abcdee"}},
		"a UID from another commit differs":       {edit: []string{"$uid", "$uidOfTwo"}},
		"a UID from another rule differs":         {edit: []string{"$uid", "$uidByOtherRule"}},
		"another source commit differs":           {edit: []string{`"$two"`, `"$one"`}},
		"another desired commit differs":          {edit: []string{`"$unit"`, `"$stack"`}},
		"another blob differs":                    {edit: []string{"unit.blob", "stack.blob"}},
		"a field's value differs":                 {edit: []string{"errors", "freeze"}},
		"a further field differs":                 {edit: []string{`"reason"`, `"by": "", "reason"`}},
		"a missing time differs":                  {edit: []string{"$date", "0001-01-01T00:00:00Z"}},
		"a file of an earlier commit differs":     {edit: []string{"v1", "v0"}},
		"a path differs":                          {edit: []string{"stacks/s.json", "stacks/t.json"}},
		"a file mode differs":                     {edit: []string{"100644", "100755"}},
		"a branch's name differs":                 {edit: []string{"holds/dev", "holds/prod"}},
		"a message of a desired commit differs":   {edit: []string{"Apply", "Promote"}},
		"a message of an observed commit differs": {edit: []string{"Observe", "Record"}},
		"an author differs":                       {edit: []string{"test", "operator"}},
		"a live value differs":                    {edit: []string{"running", "stopped"}},
	} {
		t.Run(name, func(t *testing.T) {
			later := sampleState(t, january.AddDate(0, 1, 0), strings.NewReplacer(test.edit...))
			if got := later.masked == original.masked; got != test.wantSame {
				t.Errorf("want equal states %t, got %t:\n%s\n\n%s", test.wantSame, got, original.masked, later.masked)
			}
		})
	}
}

// c46aba6c and cce80a63 store the same content. d4b9fcee adds a trailer to promotions and rollbacks.
func TestScenarioIsReplayedUnlessTheNextReleaseRepeatsIt(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		release  string
		scenario scenario
		want     bool
	}{
		"equal holds and candidates":         {"c46aba6c", scenario{name: "candidate_rollback"}, false},
		"equal plan records":                 {"c46aba6c", scenario{name: "promotion_plan_lifts_hold"}, false},
		"an expectation of a third release":  {"c46aba6c", scenario{name: "candidate_rollback", after: "only_from a7ca6196"}, false},
		"an expectation of the release":      {"c46aba6c", scenario{name: "candidate_rollback", after: "only_from c46aba6c"}, true},
		"an expectation of the next release": {"c46aba6c", scenario{name: "candidate_rollback", after: "only_from cce80a63"}, true},
		"the scenario released":              {"c46aba6c", scenario{name: "released"}, true},
		"an approval code":                   {"c46aba6c", scenario{name: "hotfix_blocked"}, true},
		"no recording of the next release":   {"c46aba6c", scenario{name: "missing"}, true},
		"other content":                      {"cce80a63", scenario{name: "candidate_rollback"}, true},
		"the newest release":                 {releases[len(releases)-1], scenario{name: "candidate_rollback"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			if got := test.scenario.needsReplay(t, test.release, "proven"); got != test.want {
				t.Errorf("want a replay %t, got %t", test.want, got)
			}
		})
	}
}

func TestCallIsReplayedUnlessTheNextReleaseRepeatsIt(t *testing.T) {
	t.Parallel()
	const validate, get = "$ validate --output json", "$ get all --environment dev -o json"
	for name, test := range map[string]struct {
		release, call, difference string
		want                      bool
	}{
		"equal facts":                      {"c46aba6c", validate, "", false},
		"other facts":                      {"c46aba6c", get, "", true},
		"a difference of the release":      {"c46aba6c", validate, "c46aba6c/converged " + validate, true},
		"a difference of the next release": {"c46aba6c", validate, "cce80a63/converged " + validate, true},
		"another state":                    {"fccebba", "$ resolve-desired --environment dev", "", true},
		"the newest release":               {releases[len(releases)-1], validate, "", true},
	} {
		t.Run(name, func(t *testing.T) {
			differences := &txtar.Archive{Files: []txtar.File{{Name: test.difference, Data: []byte("exit 0")}}}
			sections := sectionsToReplay(t, test.release, "converged", differences)
			if got := slices.ContainsFunc(sections, func(file txtar.File) bool { return file.Name == test.call }); got != test.want {
				t.Errorf("want a replay %t, got %t", test.want, got)
			}
		})
	}
}
