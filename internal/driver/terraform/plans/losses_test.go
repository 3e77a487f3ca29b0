package plans

import (
	"encoding/json"
	"slices"
	"testing"

	tfjson "github.com/hashicorp/terraform-json"
)

func TestCertainLosses(t *testing.T) {
	t.Parallel()
	const replace = `"actions": ["delete", "create"], "replace_paths": [["vpc"]], `
	const unknown = `, "after_unknown": {"vpc": true}`
	for name, c := range map[string]struct {
		change  string
		certain bool
		id      string
	}{
		"a destruction":           {`"actions": ["delete"], "before": {"id": "subnet-1234"}`, true, "subnet-1234"},
		"a known argument":        {replace + `"before": {"id": "subnet-1234", "vpc": "a"}`, true, "subnet-1234"},
		"an unknown argument":     {replace + `"before": {"id": "subnet-1234", "vpc": "vpc-stays"}` + unknown, false, ""},
		"an argument that's lost": {replace + `"before": {"id": "subnet-1234", "vpc": ["vpc-lost"]}` + unknown, true, "subnet-1234"},
		"no named cause":          {`"actions": ["delete", "create"], "before": {"id": "subnet-1234"}`, false, ""},
		"an update":               {`"actions": ["update"], "before": {"id": "subnet-1234"}`, false, ""},
		"an ID that is a name":    {replace + `"before": {"id": "orders-bucket", "bucket": "orders-bucket"}`, true, ""},
		"an ID with a name":       {replace + `"before": {"id": "projects/shop/networks/main", "name": "main"}`, true, ""},
		"a short ID":              {replace + `"before": {"id": "1"}`, true, ""},
	} {
		r := tfjson.ResourceChange{Address: "a.b"}
		if err := json.Unmarshal([]byte("{"+c.change+"}"), &r.Change); err != nil {
			t.Fatal(err)
		}
		p := New()
		p.add(&r)
		addresses, ids := p.CertainLosses([]string{"vpc-lost"})
		if slices.Contains(addresses, "a.b") != c.certain || slices.Contains(ids, c.id) != (c.id != "") || (c.id == "" && len(ids) > 0) {
			t.Errorf("%s: want %t and the ID %q, got %q and %q", name, c.certain, c.id, addresses, ids)
		}
	}
}

func TestDiagnosticsOfARemoteRun(t *testing.T) {
	t.Parallel()
	o := &Output{Parsed: New()}
	for _, line := range []string{"╷", "│ Warning: Deprecated", "│ ", "│ Use another.", "╵", "other text",
		"╷", "│ Error: Invalid index", "│ ", "│   on main.tf line 1:", "│     │ var.zones is empty", "╵", "Operation failed"} {
		_, _ = o.Write([]byte(line + "\n"))
	}
	want := []Diagnostic{{Summary: "Invalid index", Detail: " on main.tf line 1: │ var.zones is empty "}}
	if !slices.Equal(want, o.Errors()) || !slices.Equal([]string{"Deprecated:\nUse another."}, o.Warnings()) {
		t.Errorf("want one error and one warning, got %q and %q", o.Errors(), o.Warnings())
	}
}
