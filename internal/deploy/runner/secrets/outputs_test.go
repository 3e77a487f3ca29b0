package secrets

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestCheckOutputs(t *testing.T) {
	t.Parallel()
	node := func(text string) *document.Node {
		n, err := document.Decode("x.yaml", []byte("{"+text+"}"))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	const pem = "-----BEGIN KEY-----\nprivate\n"
	for _, tc := range []struct {
		name, own, other, outputs, variables, previous string
		refused                                        bool
	}{
		{name: "within a string", own: "hunter2", outputs: `x: [{a: "u:hunter2@db"}]`, refused: true},
		{name: "as a key", own: "hunter2", outputs: `x: {hunter2: 1}`, refused: true},
		{name: "as a number", own: "12345678", outputs: `x: 12345678`, refused: true},
		{name: "URL-encoded", own: "hunter/2", outputs: `x: "u:hunter%2F2@db"`, refused: true},
		{name: "in base64", own: "hunter2", outputs: `x: aHVudGVyMg==`, refused: true},
		{name: "of another Unit", other: "hunter2", outputs: `x: hunter2`, refused: true},
		{name: "several lines", own: pem, outputs: `x: "-----BEGIN KEY-----\nprivate"`, refused: true},
		{name: "one common line", own: pem, outputs: `x: "-----BEGIN KEY-----\npublic"`},
		{name: "short and whole", own: "4711", outputs: `x: "4711"`, refused: true},
		{name: "short within a string", own: "4711", outputs: `x: vpc-04711a`},
		{name: "short and of another Unit", other: "5432", outputs: `x: 5432`},
		{name: "unset", outputs: `x: ""`},
		{name: "not observed", own: "hunter2", outputs: `z: hunter2`},
		{name: "already in the spec", own: "hunter2", outputs: `x: hunter2`, variables: `url: "u:hunter2@db"`},
		{name: "already recorded", own: "hunter2", outputs: `x: hunter2@new`, previous: `outputs: {x: hunter2@old}`},
		{name: "rotated", own: "hunter3", outputs: `x: hunter3`, previous: `outputs: {x: hunter2}`, refused: true},
	} {
		g := NewGuard([]string{"OWN=" + tc.own, "OTHER=" + tc.other}, nil, nil, nil)
		g.Declare("Terraform", node(`secretEnv: {A: OTHER}`))
		u := driver.Unit{Kind: "Terraform", Previous: driver.Previous{Result: node(tc.previous)},
			Spec: node(`secretEnv: {A: OWN}, terraform: {observeOutputs: [x], variables: {` + tc.variables + `}}`)}
		if err := g.CheckOutputs(drivertest.Stub{}, u, node(tc.outputs)); (err != nil) != tc.refused {
			t.Errorf("%s: want refused %t, got %v", tc.name, tc.refused, err)
		}
	}
}
