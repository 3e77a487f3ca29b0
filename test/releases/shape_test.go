package releases

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// shapesOf returns the shapes of the data in a snapshot. A shape describes a branch, a commit or one mapping of a document, without its
// values.
func shapesOf(t *testing.T, snapshot *txtar.Archive) (shapes []string) {
	t.Helper()
	for _, file := range snapshot.Files {
		switch {
		case file.Name == "branches":
			shapes = append(shapes, shapesOfBranches(t, string(file.Data))...)
		case file.Name == "objects":
			shapes = append(shapes, shapesOfDocuments(t, "live objects", "objects.yaml", string(file.Data))...)
		case savedPlan.MatchString(file.Name) && len(file.Data) > 0:
			shapes = append(shapes, shapesOfDocuments(t, "a plan", file.Name, string(file.Data))...)
		}
	}
	return shapes
}

var (
	savedPlan  = regexp.MustCompile(`^(plan|saved/.*)\.json$`)
	byUnit     = regexp.MustCompile(`\.(units|content)$`)
	branchKind = regexp.MustCompile(`^refs/heads/gitopsctr/[a-z-]+`)
	trailer    = regexp.MustCompile(`(?m)^[A-Z][A-Za-z-]+:`)
)

// shapesOfBranches returns the shapes in a fast-export stream: of the branches and commits of gitopsctr, of their files, and of the
// generated workflow.
func shapesOfBranches(t *testing.T, stream string) (shapes []string) {
	t.Helper()
	blobs := map[string]string{} // by mark
	var mark string
	var inCommit, isOurs bool
	for stream != "" {
		var line string
		line, stream, _ = strings.Cut(stream, "\n")
		switch keyword, rest, _ := strings.Cut(line, " "); keyword {
		case "blob", "commit", "reset":
			inCommit = keyword == "commit"
			if kind := branchKind.FindString(rest); kind != "" {
				shapes = append(shapes, "a branch below "+kind)
			}
		case "mark":
			mark = rest
		case "author":
			isOurs = strings.HasPrefix(rest, "gitopsctr ")
		case "data":
			size, err := strconv.Atoi(rest)
			check(t, err)
			blobs[mark], stream = stream[:size], stream[size:]
			if inCommit && isOurs {
				shapes = append(shapes, shapeOfCommit(blobs[mark]))
			}
		case "M":
			fields := strings.SplitN(rest, " ", 3)
			content, isNew := blobs[fields[1]] // otherwise it is a file of the project's start
			if file := fields[2]; isNew && (isOurs || file == workflowFile) {
				shapes = append(shapes, shapesOfFile(t, file, content)...)
			}
		}
	}
	return shapes
}

// workflowFile is the generated workflow of a recording.
const workflowFile = ".github/workflows/gitopsctr.yml"

func shapeOfCommit(message string) string {
	subject, body, _ := strings.Cut(message, "\n")
	verb, _, _ := strings.Cut(subject, " ")
	return "a commit " + verb + " with " + sortedSet(trailer.FindAllString(body, -1))
}

func shapesOfFile(t *testing.T, file, content string) []string {
	t.Helper()
	switch extension := path.Ext(file); {
	case file == workflowFile:
		return []string{"the workflow " + document.BlobID([]byte(content))}
	case extension == ".json" || extension == ".yaml":
		return shapesOfDocuments(t, "a "+extension+" file", file, content)
	default:
		return []string{"the file " + path.Base(file)}
	}
}

// shapesOfDocuments returns the shapes of the mappings in a file. Each starts with subject and the kind of its document.
func shapesOfDocuments(t *testing.T, subject, file, content string) (shapes []string) {
	t.Helper()
	for part := range strings.SplitSeq(strings.TrimPrefix(content, "---\n"), "\n---\n") { // rendered manifests have several documents
		doc, err := document.DecodeLenient(file, []byte(part))
		check(t, err)
		shapes = append(shapes, shapesOfMappings(subject+": "+doc.Get("kind").Str(), doc)...)
	}
	return shapes
}

// shapesOfMappings returns the place and the keys of each mapping in a value. A null and a list with items count as other keys.
//
// Each mapping is a shape of its own. The keys of a whole document would make a new shape of each combination of its optional parts.
func shapesOfMappings(place string, n *document.Node) (shapes []string) {
	if n.Kind == document.List {
		for _, item := range n.Items() {
			shapes = append(shapes, shapesOfMappings(place+"[]", item)...)
		}
	}
	if n.Kind != document.Map {
		return shapes
	}
	var keys []string
	for _, field := range n.Fields() {
		key := objectID.ReplaceAllString(field.Key, "ID")
		if byUnit.MatchString(place) {
			key = "UNIT"
		}
		shapes = append(shapes, shapesOfMappings(place+"."+key, field.Value)...)
		switch {
		case field.Value.IsNull():
			key += "=null"
		case field.Value.Kind == document.List && len(field.Value.Items()) > 0:
			key += "[]"
		}
		keys = append(keys, key)
	}
	return append(shapes, place+" with "+sortedSet(keys))
}

func sortedSet(words []string) string {
	slices.Sort(words)
	return strings.Join(slices.Compact(words), " ")
}

func TestShapesIgnoreOnlyValues(t *testing.T) {
	t.Parallel()
	shapes := func(edit ...string) []string {
		replace := strings.NewReplacer(edit...).Replace
		data := func(text string) string { return "data " + strconv.Itoa(len(replace(text))) + "\n" + replace(text) }
		return shapesOfBranches(t, "blob\nmark :1\n"+data(`{"kind": "Hold", "holds": [{"reason": "errors"}]}`)+"\n"+
			replace("commit refs/heads/gitopsctr/holds/dev\nmark :2\nauthor gitopsctr <a@example.test> 1 +0000\n")+
			data("Hold dev\n\nRequested-By: test\n")+"M 100644 :1 hold.json\n")
	}
	for name, test := range map[string]struct {
		old, new string
		wantSame bool
	}{
		"another value":          {"errors", "freeze", true},
		"another environment":    {"dev", "prod", true},
		"another trailer value":  {"By: test", "By: operator", true},
		"a further key":          {`"reason"`, `"by": "", "reason"`, false},
		"a null":                 {`"errors"`, "null", false},
		"a missing key":          {`"reason": "errors"`, "", false},
		"an empty list":          {`{"reason": "errors"}`, "", false},
		"a key in another place": {`[{"reason": "errors"}]`, `[{}], "reason": "errors"`, false},
		"another kind":           {`"Hold"`, `"Lease"`, false},
		"another trailer":        {"Requested-By", "Reason", false},
		"another operation":      {"Hold dev", "Lift dev", false},
		"another kind of branch": {"holds/", "locks/", false},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(shapes(), shapes(test.old, test.new)); (diff == "") != test.wantSame {
				t.Errorf("want equal shapes %t, got the difference:\n%s", test.wantSame, diff)
			}
		})
	}
}
