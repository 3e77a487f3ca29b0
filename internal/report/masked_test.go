package report_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

const canary = "canary-4711"

// plain are the texts of events that are names, ids or words of our own: programs compare them, so no mask may touch them. Every
// other text is masked. A field that is new has to be masked, or to be named here.
var plain = []string{
	"DriversRan", "NextDestroys", "Environment", "Kind", "Operation", "Producers", "Result", "Outcome", "State", "Action", "Severity", "Verb", "Word", "Certainty",
	"About", "Focus", "Remaining", "Publication", "CommentIn",
	"Unit", "Units", "StoppedBy", "Service", "UID", "Token", "On", "Plane", "Holds.ID", "Holds.Scope", "Holds.Lift",
	"Ref", "DesiredRef", "ObservedRef", "Revision", "Old", "New", "DesiredBefore", "DesiredRevision", "ObservedBefore", "ObservedRevision", "SourceRevision", "ReceiptRevision",
	"Lineage.Source", "Lineage.Selected", "Lineage.SpecificationRevision", "Lineage.SourceHead",
	"File", "Document", "SourceDir", "Pointer", "At", "Receipt", "Page", "Template", "OutdatedTemplate",
	"Status.Name", "EnvironmentStatus.Name", "Flags", "Deployed.Time", "LastRun", "Undeployed.Branch", "Changes.Files", "Promotion.Held.Files",
	"Promotion.Source", "Promotion.Unclean", "Approvals.Code", "Approvals.Whole",
}

func TestMaskedHidesEveryText(t *testing.T) {
	t.Parallel()
	for _, event := range []report.Event{
		report.RunStarted{}, report.RefRead{}, report.Preview{}, report.UnitState{}, report.RefUpdated{}, report.RefKept{}, report.UnitStarted{},
		report.UnitOutput{}, report.UnitRunning{}, report.UnitFinished{}, report.Problem{}, report.Note{}, report.RunFinished{},
		report.StatusTable{},
	} {
		t.Run(fmt.Sprintf("%T", event), func(t *testing.T) {
			t.Parallel()
			full := reflect.New(reflect.TypeOf(event)).Elem()
			fill(full)
			given, _ := full.Interface().(report.Event)
			before := texts(full, "")
			got := texts(reflect.ValueOf(report.Masked(given, func(s string) string { return strings.ReplaceAll(s, canary, "***") })), "")
			var shown []string
			for _, at := range got {
				if !isPlain(at) {
					shown = append(shown, at)
				}
			}
			if diff := cmp.Diff([]string(nil), shown); diff != "" {
				t.Errorf("texts that are not masked (-want +got):\n%s", diff)
			}
			if after := texts(full, ""); !cmp.Equal(before, after) {
				t.Errorf("the given event was changed: %s", cmp.Diff(before, after))
			}
		})
	}
}

func isPlain(at string) bool {
	for _, name := range plain {
		if at == name || strings.HasSuffix(at, "."+name) {
			return true
		}
	}
	return false
}

// fill writes the canary into every text below v; lists get one item, and pointers a value.
func fill(v reflect.Value) {
	if v.Type() == reflect.TypeFor[reason.List]() { // it contains itself
		v.Set(reflect.ValueOf(reason.Text(canary).And(reason.NowWaits.Quoting(reason.Replaces.Naming(canary)))))
		return
	}
	if v.Type() == reflect.TypeFor[remedy.Remedy]() { // it has only names
		return
	}
	switch v.Kind() { // the others hold no text
	case reflect.String:
		v.SetString(canary)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				fill(v.Field(i))
			}
		}
	}
}

// texts are the places below v where the canary can be read.
func texts(v reflect.Value, at string) []string {
	var found []string
	switch v.Kind() {
	case reflect.String:
		if strings.Contains(v.String(), canary) {
			found = []string{at}
		}
	case reflect.Slice:
		for i := range v.Len() {
			found = append(found, texts(v.Index(i), at)...)
		}
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			found = texts(v.Elem(), at)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				found = append(found, texts(v.Field(i), strings.TrimPrefix(at+"."+v.Type().Field(i).Name, "."))...)
			}
		}
	}
	return found
}
