package plans

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// An instance is a resource with its attributes in JSON, of which one may be marked as sensitive.
type instance struct{ module, kind, label, key, attributes, marked string }

// maskersAfter returns a Masker for each format in which resources are read. They come with one sensitive output.
func maskersAfter(t *testing.T, output string, instances ...instance) map[string]*driver.Masker {
	t.Helper()
	var changes, shown, stored []string
	for _, i := range instances {
		identity := fmt.Sprintf(`"address": %q, "type": %q`, strings.TrimPrefix(i.module+"."+i.kind+"."+i.label+i.key, "."), i.kind)
		changes = append(changes, fmt.Sprintf(`{%s, "change": {"actions": ["create"], "after": {%s}, "after_sensitive": {%q: true}}}`, identity, i.attributes, i.marked))
		shown = append(shown, fmt.Sprintf(`{%s, "values": {%s}, "sensitive_values": {%q: true}}`, identity, i.attributes, i.marked))
		stored = append(stored, fmt.Sprintf(`{"module": %q, "type": %q, "name": %q, "instances": [{"attributes": {%s}, "sensitive_attributes": [[{"value": %q}]]}]}`,
			i.module, i.kind, i.label, i.attributes, i.marked))
	}
	maskers := map[string]*driver.Masker{"plan": driver.NewMasker(), "state": driver.NewMasker(), "empty plan": driver.NewMasker()}
	planWithFields(t, `"resource_changes": [`+strings.Join(changes, ",")+"], "+updateOfOutput(`"after_sensitive": true, "after": "`+output+`"`), nil).
		RegisterSecrets(maskers["plan"])

	outputs := `{"outputs": {"o": {"sensitive": true, "value": "` + output + `"}}, `
	var marked Marked
	if err := marked.ReadState(jsonstream.NewReader(strings.NewReader(outputs + `"root_module": {"resources": [` + strings.Join(shown, ",") + "]}}"))); err != nil {
		t.Fatal(err)
	}
	marked.Register(maskers["state"])

	state, err := document.DecodeLenient("state.json", []byte(outputs+`"resources": [`+strings.Join(stored, ",")+"]}"))
	if err != nil {
		t.Fatal(err)
	}
	(&States{refreshed: state}).EmptyPlan().RegisterSecrets(maskers["empty plan"])
	return maskers
}

func TestNameIsNotASecret(t *testing.T) {
	t.Parallel()
	beside := func(i instance) []instance {
		return []instance{{kind: "file", label: "f", attributes: `"content": "orders"`, marked: "content"}, i}
	}
	parameter := func(kind, valueType string) []instance {
		return []instance{{kind: kind, label: "p", attributes: `"value": "orders", "type": "` + valueType + `"`, marked: "value"}}
	}
	for name, c := range map[string]struct {
		instances []instance
		want      string
	}{
		"a label":               {beside(instance{label: "orders", key: `["a.b"]`}), "orders"},
		"a module":              {beside(instance{module: `module.a["x"].module.orders[0]`, kind: "k", label: "l"}), "orders"},
		"a name":                {beside(instance{attributes: `"name": "orders"`}), "orders"},
		"a bucket":              {beside(instance{attributes: `"bucket": "orders"`}), "orders"},
		"a String":              {parameter("aws_ssm_parameter", "String"), "orders"},
		"a StringList":          {parameter("aws_ssm_parameter", "StringList"), "orders"},
		"a SecureString":        {parameter("aws_ssm_parameter", "SecureString"), "***"},
		"another type's String": {parameter("vault_entry", "String"), "***"},
		"a secret in a String":  {beside(parameter("aws_ssm_parameter", "String")[0]), "***"},
		"a part of a label":     {beside(instance{label: "orders_v2"}), "***"},
		"a type":                {beside(instance{kind: "orders", label: "l"}), "***"},
		"a marked name":         {beside(instance{attributes: `"name": "orders"`, marked: "name"}), "***"},
		"a nested name":         {beside(instance{attributes: `"user": {"name": "orders"}`}), "***"},
		"an ID":                 {beside(instance{attributes: `"id": "orders"`}), "***"},
		"an instance key":       {beside(instance{module: `module.a["x.module.orders.y"]`, label: "l", key: `["orders"]`}), "***"},
	} {
		for format, mask := range maskersAfter(t, "other", c.instances...) {
			if got := mask.String("orders"); got != c.want {
				t.Errorf("%s, %s: want %q, got %q", name, format, c.want, got)
			}
		}
		for format, mask := range maskersAfter(t, "orders", c.instances...) {
			if mask.String("orders") != "***" {
				t.Errorf("%s, %s: a sensitive output is not redacted", name, format)
			}
		}
	}
}

func TestNamesOfAChange(t *testing.T) {
	t.Parallel()
	const move = `"resource_changes": [{"address": "a.b", "previous_address": "a.orders",
		"change": {"actions": ["no-op"], "after": {"a": "orders"}, "after_sensitive": {"a": true}}}]`
	for name, c := range map[string]struct{ plan, declared, want string }{
		"the label before a move": {move, "", "orders"},
		"a declared secret":       {move, "orders", "***"},
		"a sensitive variable":    {move + `, "variables": {"v": {"value": "orders"}}, ` + rootModule(`"variables": {"v": {"sensitive": true}}`), "", "***"},
		"a name gets a mark":      {updateOfResource(`"before": {"name": "orders"}, "after": {"name": "orders"}, "after_sensitive": {"name": true}`), "", "***"},
	} {
		mask := driver.NewMasker(c.declared)
		planWithFields(t, c.plan, mask).RegisterSecrets(mask)
		if got := mask.String("orders"); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
