package report

import "strings"

// StackProgressSubject starts the subject of the desired commit in which a run without documents gives Units new values. The name of the
// environment follows. Its bytes are specified.
const StackProgressSubject = "Advance durable Stack projections in "

// PlainSubject returns the subject of a commit as logs and tables print it.
func PlainSubject(subject string) string {
	if environment, found := strings.CutPrefix(subject, StackProgressSubject); found {
		return "Pass new values between Units in " + environment
	}
	return subject
}
