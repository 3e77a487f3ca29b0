package inspect

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

var (
	mentionsOutputs = lazyregexp.New(`\boutputs?\b`)
	// lastKey matches the last field of the first path.
	lastKey = lazyregexp.New(`([\w-]+)['\]]*(?:\}|$)`)
)

// OutputHints says where the outputs of a Unit are, if the query's jsonpath looks for one in a single document and finds nothing. As
// in kubectl that is no error, so a script would otherwise go on with an empty value.
func (q *Query) OutputHints(list List) []report.Note {
	if q.Output != JSONPath || q.Name == "" || len(list.Items) != 1 {
		return nil
	}
	item := list.Items[0]
	if item.Family != observed.UnitFamily && item.Family != observed.ReceiptFamily {
		return nil
	}
	var recorded []string
	for _, output := range item.Document.Path("status", "result", "outputs").Fields() {
		recorded = append(recorded, output.Key)
	}
	name := "NAME"
	if key := lastKey.FindStringSubmatch(q.Expression); key != nil && !mentionsOutputs.MatchString(key[1]) {
		name = key[1]
	}
	isRecorded := slices.Contains(recorded, name)
	if seeksOutput := isRecorded || mentionsOutputs.MatchString(q.Expression); !seeksOutput || q.matches(list) {
		return nil
	}
	hint := "the jsonpath matches nothing; "
	if item.Family == observed.ReceiptFamily && !isRecorded {
		hint += fmt.Sprintf("%s records only the outputs in its observeOutputs (%s)", item.Name, wording.OrNone(recorded))
		name = "NAME"
	} else {
		hint += "outputs are in the result of the Receipt"
	}
	return []report.Note{report.Notef("NOTE", "%s; to read one: gitopsctr get receipt %s -e %s -o jsonpath='{.status.result.outputs.%s}'",
		hint, item.Name, item.Environment, name)}
}

// matches reports whether each path in the query's jsonpath finds a value, even an empty one.
func (q *Query) matches(list List) bool {
	path, err := q.path()
	if err != nil {
		return false
	}
	results, err := path.FindResults(plain(q.node(list)))
	return err == nil && !slices.ContainsFunc(results, func(values []reflect.Value) bool { return len(values) == 0 })
}
