package inspect

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

var (
	mentionsOutputs = regexp.MustCompile(`\boutputs?\b`)
	// lastKey matches the last field of the first path.
	lastKey = regexp.MustCompile(`([\w-]+)['\]]*(?:\}|$)`)
)

// OutputHints says where the outputs of a Unit are, if the query's jsonpath looks for one in a single document and finds nothing. As
// in kubectl that is no error, so a script would otherwise go on with an empty value. In a terminal, it also explains a whole Receipt
// that has no outputs.
func (q *Query) OutputHints(list List, inTerminal bool) []report.Note {
	if q.Name == "" || len(list.Items) != 1 {
		return nil
	}
	item := list.Items[0]
	if item.Family != observed.UnitFamily && item.Family != observed.ReceiptFamily {
		return nil
	}
	outputs := outputsIn(item.Document, item.Environment, item.Name)
	printsDocument := q.Output == YAML || q.Output == JSON
	showsReceipt := inTerminal && printsDocument && item.Family == observed.ReceiptFamily
	asksForOutputs := q.Output == JSONPath && mentionsOutputs.MatchString(q.Expression)
	if outputs.recordsNone() && (showsReceipt || asksForOutputs) {
		return []report.Note{report.Notef("NOTE", "%s", outputs.explainMissing())}
	}
	if q.Output != JSONPath || q.matches(list) {
		return nil
	}
	name := anyOutput
	if key := lastKey.FindStringSubmatch(q.Expression); key != nil && !mentionsOutputs.MatchString(key[1]) {
		name = key[1]
	}
	isRecorded := slices.Contains(outputs.recorded, name)
	switch {
	case !isRecorded && !asksForOutputs:
		return nil
	case !isRecorded && name != anyOutput && outputs.kind.OutputsField != "":
		return []report.Note{report.Notef("NOTE", "the jsonpath matches nothing; %s", outputs.explainMissing())}
	}
	return []report.Note{report.Notef("NOTE", "the jsonpath matches nothing; outputs are in the result of the Receipt; "+
		"to read one: gitopsctr get receipt %s -e %s -o jsonpath='{.status.result.outputs.%s}'", item.Name, item.Environment, name)}
}

// anyOutput stands for the name of an output in a printed command.
const anyOutput = "NAME"

// unitOutputs are the outputs that a Unit records in its Receipt.
type unitOutputs struct {
	environment, unit string
	kind              resource.UnitKind
	recorded          []string
}

// outputsIn reads the recorded outputs from a Unit's desired document or from its Receipt.
func outputsIn(n *document.Node, environment, unit string) unitOutputs {
	kind, _ := resource.UnitKindOf(cmp.Or(n.Path("spec", "subject", "kind").Str(), n.Get("kind").Str()))
	o := unitOutputs{environment: environment, unit: unit, kind: kind}
	o.recorded = n.Path(strings.Split(o.kind.OutputsField, ".")...).Strs()
	for _, output := range n.Path("status", "result", "outputs").Fields() {
		o.recorded = append(o.recorded, output.Key)
	}
	return o
}

// recordsNone reports whether the Unit could record outputs, and does not.
func (o unitOutputs) recordsNone() bool { return o.kind.OutputsField != "" && len(o.recorded) == 0 }

// explainMissing says how to get an output that is not recorded.
func (o unitOutputs) explainMissing() string {
	text := fmt.Sprintf("%s records only the outputs in its observeOutputs (%s)", o.unit, wording.List(o.recorded))
	if o.recordsNone() {
		text = fmt.Sprintf("%s records no outputs; to record some, list them in %s", o.unit, o.kind.OutputsField)
	}
	if o.kind.OutputsInState {
		read := remedy.Remedy{Operation: remedy.ShowOutputs, Environment: o.environment, Name: o.unit}
		text += "; " + read.Purpose() + ": " + read.Short()
	}
	return text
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

// MissingOutputs explains why a Receipt records none of the outputs that its Unit's state may have. It returns "" for any other Receipt.
func MissingOutputs(receipt *document.Node, environment, unit string) string {
	if outputs := outputsIn(receipt, environment, unit); outputs.recordsNone() && outputs.kind.OutputsInState {
		return outputs.explainMissing()
	}
	return ""
}
