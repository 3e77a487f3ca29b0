package chart

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

func TestCertainFailures(t *testing.T) {
	t.Parallel()
	const (
		syntax   = Failure("parse error at (web/templates/all.yaml:1): unexpected EOF")
		misspelt = Failure("at <.Values.imgae.tag>: nil pointer evaluating interface {}.tag")
		newKey   = Failure("at <.Values.db.replica.host>: nil pointer evaluating interface {}.host")
		required = Failure("execution error at (web/templates/all.yaml:1:3): the Secret is missing")
		yaml     = Failure("YAML parse error on web/templates/all.yaml")
	)
	placeholder, lastValue := document.NewString(expression.Placeholder), document.NewMap()
	for name, c := range map[string]struct {
		failure Failure
		// guess is the value of a reference at db, or nil.
		guess              *document.Node
		readsCluster, want bool
	}{
		"a syntax error beside a placeholder":   {syntax, placeholder, true, true},
		"a misspelt value beside a placeholder": {misspelt, placeholder, true, true},
		"a key that a producer may add":         {newKey, lastValue, false, false},
		"invalid YAML":                          {yaml, lastValue, true, true},
		"invalid YAML beside a placeholder":     {yaml, placeholder, false, false},
		"a required value":                      {required, nil, false, true},
		"an object that may be looked up later": {required, nil, true, false},
	} {
		values, guessed := document.NewMap(), []string(nil)
		if c.guess != nil {
			values, guessed = values.With("db", c.guess), []string{"/values/db"}
		}
		if got := c.failure.IsCertain(document.NewMap().With("values", values), "/values", guessed, c.readsCluster); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
