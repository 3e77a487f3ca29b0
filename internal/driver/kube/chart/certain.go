package chart

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// IsCertain reports whether a chart will fail again, whatever other Units deploy or produce first. spec, at and guessed are as for
// IsInGuessedValue. readsCluster is set if the chart's output may depend on the cluster.
func (f Failure) IsCertain(spec *document.Node, at string, guessed []string, readsCluster bool) bool {
	switch {
	case f.IsSyntaxError():
		return true
	case f.IsInGuessedValue(spec, at, guessed):
		return false
	case f.IsNilValue():
		return true
	}
	mayLackObject := readsCluster && missingValue.MatchString(string(f))
	return !mayLackObject && len(expression.Placeholders(spec)) == 0
}
