package console_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
)

func TestFailureLines(t *testing.T) {
	t.Parallel()
	in := func(file, fix string) error {
		return &document.Error{File: file, Pointer: "/x", Message: "is empty", Fix: fix}
	}
	for name, tc := range map[string]struct {
		err  error
		want []string
	}{
		"the remedy is on the next line": {errors.New("the Unit's state is locked; wait"), []string{"the Unit's state is locked\nwait"}},
		"quoted text stays whole":        {errors.New(`"a\"; b" (c; d) failed; run sh -c 'e; f'`), []string{`"a\"; b" (c; d) failed` + "\nrun sh -c 'e; f'"}},
		"tool output stays whole":        {errors.New("apply failed:\na; b"), []string{"apply failed:\na; b"}},
		"a wrapper's context is kept":    {fmt.Errorf("read dev: %w", in("a", "set it")), []string{"read dev: a: /x: is empty\nset it"}},
		"one cause is printed once": {errors.Join(in("a", "set it"), in("b", "remove it"), in("c", "set it"), in("d", "set it")),
			[]string{"a: /x: is empty\nset it\nalso at c: /x\nalso at d: /x", "b: /x: is empty\nremove it"}},
	} {
		var got []string
		for _, line := range console.FailureLines(tc.err, 0) {
			got = append(got, strings.TrimPrefix(line.Text(), "gitopsctr: "))
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestSecretsAreRedactedBeforeTheyCanBeSplit(t *testing.T) {
	t.Parallel()
	problem := report.Problem{Severity: report.Error, Message: "cannot use user=a; password=b", Fix: "correct it"}
	group := report.ProblemGroup{First: problem}
	redact := strings.NewReplacer("user=a; password=b", "***").Replace
	for _, event := range []report.Event{problem, group.Note(), report.Notef("INVALID", "%s", group)} {
		var transcript console.Transcript
		if got := transcript.Lines(report.Masked(event, redact))[0].Text(); got != "cannot use ***\ncorrect it" {
			t.Errorf("%T is rendered as %q", event, got)
		}
	}
}
