package publish_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
)

var (
	ours   = strings.Repeat("a", 40)
	newer  = strings.Repeat("b", 40)
	target = strings.Repeat("c", 40)
)

func TestMessagesAreReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	const subject = "Apply desired resources to dev"
	for _, test := range []struct {
		name string
		message
	}{
		{"a candidate", message{publish.Message{Subject: subject}, subject}},
		{"a commit", message{publish.Message{Subject: subject, Source: ours}, subject + "\n\nSource-Revision: " + ours}},
		{"a commit beside newer Units", message{publish.Message{Subject: subject, Source: ours, Newest: newer},
			subject + "\n\nSource-Revision: " + ours + "\nNewest-Source-Revision: " + newer}},
		{"a commit that goes back", message{publish.Message{Subject: subject, Source: ours, OlderThan: newer, OlderWhy: "as asked (twice)"},
			subject + "\n\nOlder-Source-Than: " + newer + " (as asked (twice))\nSource-Revision: " + ours}},
		{"a commit that was approved before", message{publish.Message{Subject: subject, Source: ours, Approved: newer, Level: "level 2 of 5"},
			subject + "\n\nSource-Revision: " + ours + "\nApproved-Change: " + newer + " (level 2 of 5)"}},
		{"a candidate that was approved before", message{publish.Message{Subject: subject, Approved: newer, Level: "level 2 of 5"},
			subject + "\n\nApproved-Change: " + newer + " (level 2 of 5)"}},
		{"a candidate that goes back", message{publish.Message{Subject: subject, OlderThan: newer, OlderWhy: "as asked"},
			subject + "\n\nOlder-Source-Than: " + newer + " (as asked)"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if want, got := test.text, test.value.String(); want != got {
				t.Errorf("the text is %q, want %q", got, want)
			}
			for _, text := range []string{test.text, test.text + "\n"} { // git ends messages with a newline
				if diff := cmp.Diff(test.value, publish.Parse(text)); diff != "" {
					t.Errorf("%q reads (-want +got):\n%s", text, diff)
				}
			}
		})
	}
}

type message struct {
	value publish.Message
	text  string
}

func TestParseTakesNothingFromWhatPeopleWrite(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"in the subject": "Source-Revision: " + ours,
		"abbreviated":    "Mine\n\nSource-Revision: " + ours[:12],
		"in a sentence":  "Mine\n\nthe Source-Revision: " + ours,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := publish.Message{Subject: strings.Split(text, "\n")[0]}
			if diff := cmp.Diff(want, publish.Parse(text)); diff != "" {
				t.Errorf("%q reads (-want +got):\n%s", text, diff)
			}
		})
	}
}

func TestRollbacksAreReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	for _, want := range []publish.Rollback{
		{Environment: "dev", From: ours, Target: target, Materialized: []string{"a", "b"}, Reason: "bad release"},
		{Environment: "dev", From: ours, Target: target, Proof: newer, Requested: []string{"a"}, Materialized: []string{"a"}, Reason: "one\ntwo"},
		{Environment: "dev", From: ours, Target: target, Reason: "nothing was taken"},
	} {
		got, ok := publish.ParseRollback(want.String())
		if diff := cmp.Diff(want, got); diff != "" || !ok {
			t.Errorf("%q reads %t (-want +got):\n%s", want.String(), ok, diff)
		}
	}
	if got, ok := publish.ParseRollback("Rollback dev to " + target + "\n\nby hand\n"); ok {
		t.Errorf("a foreign message reads as %+v", got)
	}
}
