package desired

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// predicting is a lookup that a plan asks: where a producer's Receipt is missing or stale, because the producer is to run
// first, it serves what the producer's own plan predicts.
type predicting struct {
	expression.Lookup
	predicted func(unit string) (expression.Evidence, bool)
}

// Receipt implements expression.Lookup. Evidence that is there always wins over what is predicted.
func (f predicting) Receipt(unit string) (expression.Evidence, error) {
	e, err := f.Lookup.Receipt(unit)
	var missing *expression.Unavailable
	if !errors.As(err, &missing) {
		return e, err
	}
	if predicted, ok := f.predicted(unit); ok {
		predicted.Planned = true
		return predicted, nil
	}
	return e, err
}
