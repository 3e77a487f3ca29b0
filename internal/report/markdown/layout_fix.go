package markdown

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// releaseFixSteps offers the run's Fix in place of its rollback. occasion begins the sentence.
func (l layout) releaseFixSteps(occasion string) []string {
	style := l.advising(prose)
	return []string{occasion + ", release a fix in place of the rollback. Once it is merged, " + style.RunDespiteRisk(l.run.Fix.Lift) + ".",
		"After that lift, " + style.Run(l.run.Fix.Release) + "."}
}

// lossDecision asks whether a blocked Unit may do some harm, and says how to keep the things that it would lose.
func (l layout) lossDecision(u report.UnitResult, harm, lost string) []string {
	question := "Decide whether " + codeSpan(u.Unit) + " may " + harm + "."
	if !l.run.Fix.Has(u.Unit) {
		return []string{question + " The error above says how to keep " + lost + "."}
	}
	return append([]string{question}, l.releaseFixSteps("To keep "+lost)...)
}

// strandedLosses words the actions on a Unit's stranded resources, and its loss of data, as in "destroy `a` and forget `b`".
func strandedLosses(u report.UnitResult) string {
	byAction := map[string][]string{}
	for _, c := range u.Stranded {
		byAction[c.Action] = append(byAction[c.Action], c.Address)
	}
	var losses []string
	for _, action := range slices.Sorted(maps.Keys(byAction)) {
		losses = append(losses, inline(action)+" "+prose.Names(byAction[action], 5))
	}
	if len(u.GuardedData) > 0 {
		losses = append(losses, "lose the data of "+prose.Names(u.GuardedData, 5))
	}
	return wording.All(losses)
}
