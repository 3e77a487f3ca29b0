package plans

import (
	"regexp"
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// instanceKey matches the index of a module or a resource in an address.
var instanceKey = regexp.MustCompile(`\[(\d+|"(\\.|[^"\\])*")\]`)

// addUnknownUpdate notes an update that changes no known value. A list that becomes unknown may come from a dynamic block, which the
// plan's configuration omits, so such an update is only counted.
func (p *Plan) addUnknownUpdate(r *tfjson.ResourceChange) {
	p.unknownUpdates++
	before, _ := r.Change.Before.(map[string]any)
	mask, _ := r.Change.AfterUnknown.(map[string]any)
	var names []string
	for name, unknown := range mask {
		if !anyTrue(unknown) {
			continue
		}
		if _, isList := before[name].([]any); isList {
			return
		}
		names = append(names, name)
	}
	p.unknownAttributes[r.Address] = names
}

// onlyRecomputes reports whether the update of a resource does nothing but make attributes unknown that its block does not set. The provider
// has then asked for it, and not a value such as timestamp(). That is how kubectl_manifest plans to repair an edited object.
func (p *Plan) onlyRecomputes(address string) bool {
	unknown := p.unknownAttributes[address]
	if len(unknown) == 0 {
		return false
	}
	arguments, declared := p.arguments[instanceKey.ReplaceAllString(address, "")]
	return declared && !slices.ContainsFunc(unknown, func(name string) bool { return slices.Contains(arguments, name) })
}

// readArguments reads the names of the arguments that one resource block sets. module is the prefix of the addresses in its module.
func (p *Plan) readArguments(stream *jsonstream.Reader, module string) error {
	var address string
	var names []string
	err := stream.Object("a resource", func(key string) error {
		switch key {
		case "address":
			return stream.Decode(&address)
		case "expressions":
			return stream.Object(key, func(name string) error {
				names = append(names, name)
				return stream.Skip(key, nil)
			})
		}
		return stream.Skip(key, nil)
	})
	p.arguments[module+address] = names
	return err
}
