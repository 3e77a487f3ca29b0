package report

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestProblems(t *testing.T) {
	t.Parallel()
	first := &document.Error{File: "a.yaml", Line: 3, Column: 4, Pointer: "/spec", Message: "bad", Fix: "mend"}
	second := &document.Error{File: "b.yaml", Message: "worse"}
	wantFirst := Problem{Severity: Error, Position: Position{File: "a.yaml", Line: 3, Column: 4, Pointer: "/spec"}, Message: "bad", Fix: "mend"}
	wantSecond := Problem{Severity: Error, Position: Position{File: "b.yaml"}, Message: "worse"}
	tests := []struct {
		name string
		err  error
		want []Problem
	}{
		{"none", nil, nil},
		{"faults of a document", fmt.Errorf("load: %w", document.Errors{first, second}), []Problem{wantFirst, wantSecond}},
		{"one fault", fmt.Errorf("load: %w", first), []Problem{wantFirst}},
		{"several documents", errors.Join(document.Errors{first}, second, errors.New("other")), []Problem{wantFirst, wantSecond, {Severity: Error, Message: "other"}}},
		{"context around a fault", fmt.Errorf("%w: %w", errors.New("load"), first), []Problem{{Severity: Error, Message: "load"}, wantFirst}},
		{"context of two causes", fmt.Errorf("%w in %w", errors.New("load"), errors.New("dev")), []Problem{{Severity: Error, Message: "load in dev"}}},
		{"anything else", errors.New("no network"), []Problem{{Severity: Error, Message: "no network"}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(tt.want, Problems(tt.err)); diff != "" {
				t.Errorf("Problems (-want +got):\n%s", diff)
			}
		})
	}
}
