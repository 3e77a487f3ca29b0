package publish

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// The trailers of commits on a desired branch, apart from those of package trailers.
const (
	olderTrailer = "Older-Source-Than"
	// approvedTrailer names the merge that approved the commit's chain. A chain is the series of commits in which the same documents are
	// published, each after the producers in the one before have been deployed.
	approvedTrailer = "Approved-Change"
	// deployerTrailer names the run that has published a promotion in order to deploy it, as the owner of a lease.
	deployerTrailer = "Deployment-Run"
	// requesterTrailer names the user behind a direct commit that no source commit has caused, such as a promotion or a rollback.
	requesterTrailer = trailers.RequesterKey
)

// A Message is the commit message of an apply or promotion. The bytes of its subject are specified.
type Message struct {
	Subject string
	// OlderThan is set if an older source commit is applied on purpose, and names the newer commit that it replaces. OlderWhy
	// names the option that allowed this.
	OlderThan, OlderWhy string
	// Source is the applied commit, "" if it is not recorded.
	Source string
	// Newest is the newest commit applied so far, "" if that is Source.
	Newest string
	// Approved is the merge that approved the chain, or "". Level is its progress, such as "level 2 of 5".
	Approved, Level string
	// Deployer is the run that means to deploy a promotion, or "".
	Deployer string
}

func (m Message) String() string {
	text := m.withSources()
	if m.Approved != "" {
		text = trailers.With(text, approvedTrailer, fmt.Sprintf("%s (%s)", m.Approved, m.Level))
	}
	return trailers.With(text, deployerTrailer, m.Deployer)
}

// withSources returns the subject and the trailers about source commits.
func (m Message) withSources() string {
	text := m.Subject
	if m.OlderThan != "" {
		text += fmt.Sprintf("\n\n%s: %s (%s)", olderTrailer, m.OlderThan, m.OlderWhy)
	}
	text = trailers.With(text, trailers.SourceKey, m.Source)
	if m.Source != "" && m.OlderThan == "" {
		text = trailers.With(text, trailers.NewestKey, m.Newest)
	}
	return text
}

var (
	approvedLine = regexp.MustCompile(`(?m)^` + approvedTrailer + `: ([0-9a-f]{40}) \((.*)\)$`)
	deployerLine = regexp.MustCompile(`(?m)^` + deployerTrailer + `: (.+)$`)
	olderLine    = regexp.MustCompile(`(?m)^` + olderTrailer + `: ([0-9a-f]{40}) \((.*)\)$`)
)

// Parse reads the subject and trailers of any commit message. The first of repeated trailers counts.
func Parse(text string) Message {
	subject, body, _ := strings.Cut(text, "\n")
	m := Message{Subject: subject, Source: trailers.Source(text), Newest: trailers.Newest(text)}
	if line := olderLine.FindStringSubmatch(body); line != nil {
		m.OlderThan = line[1]
		m.OlderWhy = line[2]
	}
	if line := deployerLine.FindStringSubmatch(body); line != nil {
		m.Deployer = line[1]
	}
	if line := approvedLine.FindStringSubmatch(body); line != nil {
		m.Approved = line[1]
		m.Level = line[2]
	}
	return m
}

// A Rollback is the commit message of a rollback, whose bytes are specified.
type Rollback struct {
	Environment string
	// From is the desired commit that was rolled back, and Target the restored one.
	From, Target string
	// Proof is the observed commit that proves Target clean, "" for none.
	Proof string
	// Requested are the selected Units, empty for all. Materialized are the restored ones.
	Requested, Materialized []string
	Reason                  string
}

func (r Rollback) String() string {
	proof := cmp.Or(r.Proof, "None")
	requested := cmp.Or(strings.Join(r.Requested, ", "), "all")
	return fmt.Sprintf("Rollback %s to %s\n\nFrom-Desired-Revision: %s\nTarget-Desired-Revision: %s\nTarget-Observed-Revision: %s\nRequested-Units: %s\nMaterialized-Units: %s\nReason: %s\n",
		r.Environment, r.Target, r.From, r.Target, proof, requested, strings.Join(r.Materialized, ", "), r.Reason)
}

var rollbackText = regexp.MustCompile(`^Rollback (\S+) to [0-9a-f]{40}\n\nFrom-Desired-Revision: ([0-9a-f]{40})\nTarget-Desired-Revision: ([0-9a-f]{40})\n` +
	`Target-Observed-Revision: (None|[0-9a-f]{40})\nRequested-Units: ([^\n]*)\nMaterialized-Units: ([^\n]*)\nReason: ((?s:.*?))\n*$`)

// ParseRollback reads the message of a rollback; ok is false for any other.
func ParseRollback(text string) (r Rollback, ok bool) {
	m := rollbackText.FindStringSubmatch(requesterLine.ReplaceAllString(text, ""))
	if m == nil {
		return Rollback{}, false
	}
	r = Rollback{Environment: m[1], From: m[2], Target: m[3], Proof: m[4], Reason: m[7]}
	if r.Proof == "None" {
		r.Proof = ""
	}
	if m[5] != "all" {
		r.Requested = strings.Split(m[5], ", ")
	}
	if m[6] != "" {
		r.Materialized = strings.Split(m[6], ", ")
	}
	return r, true
}

// rollbackSubject also matches that of a squashed candidate.
var rollbackSubject = regexp.MustCompile(`^Rollback \S+ to ([0-9a-f]{40})\b`)

// RollbackTarget returns the restored commit that the subject of a rollback names, or "" for any other message.
func RollbackTarget(message string) string {
	if m := rollbackSubject.FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return ""
}

// Mark returns the commit message with which the operation delete marks some resources.
func Mark(resources string) string { return "Mark " + resources + " for deletion" }

// markText also matches the subject of a squashed candidate, which ends in the number of its pull request.
var markText = regexp.MustCompile(`^Mark .+ for deletion\b`)

// IsMark reports whether a commit has such a message.
func IsMark(message string) bool { return markText.MatchString(message) }

var requesterLine = regexp.MustCompile(`\n` + requesterTrailer + `: (.+)\n*$`)

// messageBy returns the message of a direct commit, with a trailer that names the user who requested it. Applies and Stack
// progress get no such trailer, and neither does a change if by is "".
func (c *Change) messageBy(by string) string {
	if c.Operation == Apply || c.Operation == StackProgress {
		return c.Message
	}
	return trailers.WithRequester(c.Message, by)
}

// Requester returns the user who requested a commit, without the address of the workflow run, or "" if it is not recorded.
func Requester(message string) string {
	line := requesterLine.FindStringSubmatch(message)
	if line == nil {
		return ""
	}
	user, _, _ := strings.Cut(line[1], " in http")
	return user
}
