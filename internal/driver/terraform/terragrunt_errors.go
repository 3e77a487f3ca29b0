package terraform

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

var (
	// lackingCollection matches the error about a key or an index that a mapping or a list lacks.
	lackingCollection = regexp.MustCompile(`This object does not have an attribute named|does not identify an element in this collection`)
	// computedOperand matches the values that Terragrunt shows if the collection or the key is the result of an expression.
	computedOperand = regexp.MustCompile(` with \S+ (as|set to) `)
)

// judgeTerragruntError makes an error of a plan final if it is Terragrunt's own, and no unknown value can have caused it. An error of the
// relayed init or plan has been judged already.
func (s *session) judgeTerragruntError(op operation, err error, standIns tgrun.StandIns) error {
	gaps := unitGaps(s.unit)
	mayComeFromStandIn := standIns.Any && !readsAbsentKey(err, standIns.Collections)
	mayHaveCause := gaps.lacksInputs() || gaps.provisional || mayComeFromStandIn
	if op.purpose != previewing || s.relayedErr != nil || mayHaveCause {
		return err
	}
	return finalError{err}
}

// readsAbsentKey reports whether Terragrunt has failed at a plain reference to a key or an index that does not exist. uncertain names the
// outputs that may still get it.
func readsAbsentKey(err error, uncertain []string) bool {
	failure, ok := errors.AsType[*driver.Error](err)
	return ok && slices.ContainsFunc(plans.ErrorsIn(failure.Tail), func(d plans.Diagnostic) bool {
		isQuoted := func(text string) bool { return strings.Contains(d.Detail, text) }
		// A line without "dependency." may use an element of such an output, in a for expression.
		mayAppear := len(uncertain) > 0 && (!isQuoted("dependency.") || slices.ContainsFunc(uncertain, isQuoted))
		return lackingCollection.MatchString(d.Detail) && !computedOperand.MatchString(d.Detail) && !mayAppear
	})
}
