package report

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// awaitedProducer matches the reason of a Unit that needs another Unit to run. Its groups are the producer, the location of the
// reference, and any further explanation.
var awaitedProducer = lazyregexp.New(
	`^(?:receipt is stale|receipt does not exist|dependency is not ready): ([^\s:,]+)((?: \(/spec[^()]*\))?(?: at \S+:\d+)?)(.*)$`)

// stoppedProducer matches the reason of a Unit whose producer failed or was blocked in the same run.
var stoppedProducer = lazyregexp.New(`^(?:the plan of )?its producer (\S+) (failed|is blocked)$`)

var plainCauses = strings.NewReplacer(
	"no observation receipt", "never deployed",
	"desired inputs changed since its last receipt", "changed since its last deployment",
	"wait: receipt is stale: ", "waits for ",
	"wait: receipt does not exist: ", "waits for ",
	"upstream observations changed: ", "new results from ",
	"upstream artifacts changed: ", "new artifacts from ",
	"unit specification changed", "its settings changed",
)

// PlainReason rewords the reason why a Unit runs or waits in the user's terms: "receipt is stale: db" becomes "waits for db". The
// original words are stored on the desired branch and printed as JSON, so they are translated only for display.
//
// stopped maps a producer that will not run to the cause, such as "failed" or "is blocked". It may be nil.
func PlainReason(reason string, stopped map[string]string) string {
	var parts []string
	for part := range strings.SplitSeq(reason, "; ") {
		part = plainClause(part, stopped)
		if sameProducer := strings.HasPrefix(part, "waits for ") && slices.Contains(parts, part); !sameProducer {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "; ")
}

func plainClause(clause string, stopped map[string]string) string {
	match := awaitedProducer.FindStringSubmatch(clause)
	if match == nil {
		return plainCauses.Replace(stoppedProducer.ReplaceAllString(clause, "waits for $1, which $2"))
	}
	producer, location, explanation := match[1], match[2], match[3]
	text := "waits for " + producer
	if cause := stopped[producer]; cause != "" {
		text += ", which " + cause
	}
	if explanation == "" { // the reference needs no correction, so its location does not matter
		return text
	}
	return text + location + explanation
}
