package action

import (
	"cmp"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// An input that has no entry in its operation's Fields would be accepted and do nothing.
func TestSharedOptionsReachTheRequest(t *testing.T) {
	t.Parallel()
	for _, o := range params.Inputs {
		value := cmp.Or(map[string]string{"true": "false", "false": "true", "5m": "1s"}[o.Default], "7")
		if o.Choices != nil {
			value = o.Choices[1]
		}
		for _, op := range o.For {
			request := func(value string) Request {
				given := map[string]string{"environment": "dev"}
				given[o.Name] = value
				return inputs{&parser{get: func(name string) string { return given[name] }}, op}.request("/repo")
			}
			// The default of authored depends on the operation; TestParse covers it.
			if o.Name != "authored" && gocmp.Equal(request(""), request(value), wholeCalls) {
				t.Errorf("%s ignores the input %s", op, o.Name)
			}
		}
	}
}
