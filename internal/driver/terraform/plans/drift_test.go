package plans

import (
	"fmt"
	"path/filepath"
	"testing"
)

func TestExternalChangeIsNotableIfThePlanUndoesIt(t *testing.T) {
	t.Parallel()
	const update, replace = `"update"`, `"delete", "create"`
	for name, c := range map[string]struct {
		stored, live, actions, planned, unknown string
		notable                                 bool
	}{
		"a reverted attribute":       {`{"a": 1}`, `{"a": 2}`, update, `{"a": 1}`, `{}`, true},
		"an overwritten attribute":   {`{"a": 1}`, `{"a": 2}`, update, `{}`, `{"a": true}`, true},
		"an unchanged resource":      {`{"a": 1}`, `{"a": 2}`, `"no-op"`, `{"a": 2}`, `{}`, false},
		"another attribute":          {`{"a": 1, "ab": 1}`, `{"a": 2, "ab": 1}`, update, `{"a": 2, "ab": 2}`, `{}`, false},
		"an added tag":               {`{"t": null}`, `{"t": {"a": 1}}`, update, `{"t": {}}`, `{}`, true},
		"another tag":                {`{"t": null}`, `{"t": {"a": 1}}`, update, `{"t": {"a": 1, "b": 1}}`, `{}`, false},
		"another part of a block":    {`{"m": [{"a": 1}]}`, `{"m": [{"a": 2}]}`, update, `{"m": [{"a": 2, "b": 1}]}`, `{}`, false},
		"an added rule":              {`{"r": [1]}`, `{"r": [1, 2]}`, update, `{"r": [1]}`, `{}`, true},
		"the cause of a replacement": {`{"a": 1}`, `{"a": 2}`, replace, `{"a": 1}`, `{}`, true},
		"computed by a replacement":  {`{"m": [{"a": 1}]}`, `{"m": [{"a": 2}]}`, replace, `{"m": [{}]}`, `{"m": [{"a": true}]}`, false},
		"a resource to destroy":      {`{"a": 1}`, `{"a": 2}`, `"delete"`, `null`, `{}`, false},
	} {
		p := planWithFields(t, fmt.Sprintf(`"resource_drift": [{"address": "a.b", "change": {"actions": ["update"], "before": %s, "after": %s}}],
			"resource_changes": [{"address": "a.b", "change": {"before": %[2]s, "actions": [%s], "after": %s, "after_unknown": %s}}]`,
			c.stored, c.live, c.actions, c.planned, c.unknown), nil)
		if got := p.Changes.External; len(got) != 1 || got[0].Incidental == c.notable {
			t.Errorf("%s: want one entry, notable: %t; got %+v", name, c.notable, got)
		}
	}
}

func TestUnknownTriggerIsNoDrift(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		kind, forcedBy, before, after, unknown string
		drifted                                bool
	}{
		"an entry of a map":     {"null_resource", "triggers", `{"at": "1", "b": "x"}`, `{"b": "x"}`, `{"at": true}`, false},
		"an item of a list":     {"terraform_data", "triggers_replace", `["1", "x"]`, `[null, "x"]`, `[true, false]`, false},
		"the whole trigger":     {"terraform_data", "triggers_replace", `"1"`, `null`, `true`, false},
		"a known trigger":       {"terraform_data", "triggers_replace", `"1"`, `"2"`, `false`, true},
		"another entry changes": {"null_resource", "triggers", `{"at": "1", "b": "x"}`, `{"b": "y"}`, `{"at": true}`, true},
		"another entry is new":  {"null_resource", "triggers", `{"at": "1"}`, `{"b": "y"}`, `{"at": true}`, true},
		"another item is lost":  {"terraform_data", "triggers_replace", `["1", "x"]`, `[null]`, `[true]`, true},
		"a real resource":       {"aws_api_gateway_deployment", "triggers", `{"at": "1"}`, `{}`, `{"at": true}`, true},
		"a tainted resource":    {"null_resource", "", `"1"`, `"1"`, `false`, true},
	} {
		p := planWithFields(t, fmt.Sprintf(`"resource_changes": [{"address": "a.b", "type": %q, "change": {"actions": ["delete", "create"],
			"replace_paths": [[%[2]q]], "before": {"id": "1", %[2]q: %[3]s}, "after": {%[2]q: %[4]s}, "after_unknown": {"id": true, %[2]q: %[5]s}}}]`,
			c.kind, c.forcedBy, c.before, c.after, c.unknown), nil)
		if p.Drifted() != c.drifted || p.Changes.Replace != 1 {
			t.Errorf("%s: want drift %t and one replacement, got %t and %+v", name, c.drifted, p.Drifted(), p.Changes)
		}
	}
}

func TestUpdateOfUnknownValuesIsNoDrift(t *testing.T) {
	t.Parallel()
	const stored = `{"hash": "1", "size": 1, "seen": 1}`
	for name, c := range map[string]struct {
		live, after, unknown string
		drifted              bool
	}{
		"only an unknown value":        {stored, `{"size": 1, "seen": 1}`, `{"hash": true}`, false},
		"a known value too":            {stored, `{"size": 2, "seen": 1}`, `{"hash": true}`, true},
		"nothing is unknown":           {stored, stored, `{}`, true},
		"an edit under that value":     {`{"hash": "2", "size": 1, "seen": 1}`, `{"size": 1, "seen": 1}`, `{"hash": true}`, true},
		"an incidental outside change": {`{"hash": "1", "size": 1, "seen": 2}`, `{"size": 1, "seen": 2}`, `{"hash": true}`, false},
	} {
		p := planWithFields(t, fmt.Sprintf(`"resource_drift": [{"address": "a.b", "change": {"actions": ["update"], "before": %s, "after": %s}}],
			"resource_changes": [{"address": "a.b", "change": {"before": %[2]s, "actions": ["update"], "after": %s, "after_unknown": %s}}]`,
			stored, c.live, c.after, c.unknown), nil)
		if p.Drifted() != c.drifted || p.Changes.Update != 1 {
			t.Errorf("%s: want drift %t and one update, got %t and %+v", name, c.drifted, p.Drifted(), p.Changes)
		}
	}
}

// The provider of a.b keeps the live object in the attribute live, and plans its repair by making others unknown.
func TestUpdateOfComputedValuesAfterAnEditIsDrift(t *testing.T) {
	t.Parallel()
	const (
		block    = `{"resources": [{"address": "a.b", "expressions": {"body": {}}}]}`
		inModule = `{"resources": [{"address": "a.b", "expressions": {"hash": {}}}], "module_calls": {"m": {"module": ` + block + `}}}`
		computed = `{"hash": true, "body": false}`
	)
	for name, c := range map[string]struct {
		address, refreshed, module, unknown string
		drifted                             bool
	}{
		"a computed attribute":         {"a.b", "a.b", block, computed, true},
		"an instance in a module":      {`module.m["x\"].y"].a.b[0]`, `module.m["x\"].y"].a.b[0]`, inModule, computed, true},
		"its namesake sets the value":  {"a.b", "a.b", inModule, computed, false},
		"an argument is unknown too":   {"a.b", "a.b", block, `{"hash": true, "body": true}`, false},
		"a dynamic block may set it":   {"a.b", "a.b", block, `{"hash": true, "rule": [{"at": true}]}`, false},
		"another resource was changed": {"a.b", "a.c", block, computed, false},
	} {
		const object = `{"body": "x", "hash": "1", "rule": [{"at": "1"}], "live": %d}`
		stored, live := fmt.Sprintf(object, 1), fmt.Sprintf(object, 2)
		p := planWithFields(t, fmt.Sprintf(`"resource_drift": [{"address": %q, "change": {"actions": ["update"], "before": %s, "after": %s}}],
			"resource_changes": [{"address": %q, "change": {"actions": ["update"], "before": %[3]s, "after": %[3]s, "after_unknown": %[5]s}}],
			"configuration": {"root_module": %s}`, c.refreshed, stored, live, c.address, c.unknown, c.module), nil)
		if listed := len(p.Changes.NotableExternal()) == 1; p.Drifted() != c.drifted || listed != c.drifted {
			t.Errorf("%s: want drift %t, got %t and %+v", name, c.drifted, p.Drifted(), p.Changes)
		}
	}
}

func TestFileInTheCheckoutIsNoDrift(t *testing.T) {
	t.Parallel()
	checkout := t.TempDir()
	for _, c := range []struct {
		kind, file string
		drifted    bool
	}{
		{"local_file", "./inventory", false},
		{"local_sensitive_file", "../key", false},
		{"local_file", filepath.Join(checkout, "inventory"), false},
		{"local_file", "../../inventory", true},
		{"local_file", checkout + "-other", true},
		{"local_file", "", true},
		{"aws_lambda_function", "./code.zip", true},
	} {
		p := planWithFields(t, fmt.Sprintf(`"resource_drift": [{"address": "a.b", "change": {"actions": ["delete"], "before": {"id": "1"}}}],
			"resource_changes": [{"address": "a.b", "type": %q, "change": {"actions": ["create"], "after": {"filename": %q}}}]`, c.kind, c.file), nil)
		p.MarkTemporaryFiles(filepath.Join(checkout, "root"), checkout)
		if listed := len(p.Changes.NotableExternal()) == 1; p.Drifted() != c.drifted || listed != c.drifted || p.Changes.Create != 1 {
			t.Errorf("%+v: got drift %t and %+v", c, p.Drifted(), p.Changes)
		}
	}
}
