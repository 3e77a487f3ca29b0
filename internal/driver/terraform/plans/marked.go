package plans

import (
	"slices"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// Marked collects the attributes that one plan or state marks as sensitive. Providers mark an attribute whatever its value, so some of
// them are public, and redacting those would hide the addresses in a plan.
type Marked struct {
	attributes Secrets
	// parameters are the values of unencrypted SSM parameters.
	parameters Secrets
	// names are the labels and the unmarked names of all resources. IDs and instance keys are none, because they can be passwords.
	names map[string]bool
}

// Register redacts the collected values from now on, except the public ones.
func (m *Marked) Register(mask *driver.Masker) {
	mask.Add(slices.DeleteFunc(slices.Clone(m.attributes.Values), func(value string) bool { return m.names[value] })...)
}

// An object is one state of a resource instance.
type object struct {
	// text returns a top-level attribute, or "" unless it is a string.
	text func(attribute string) string
	// sensitive has all marked strings.
	sensitive Secrets
}

// objectOf returns an object of the tool's JSON output.
func objectOf(values, mask any) object {
	attributes, _ := values.(map[string]any)
	o := object{text: func(attribute string) string {
		text, _ := attributes[attribute].(string)
		return text
	}}
	o.sensitive.addSensitive(values, mask)
	return o
}

// addChange collects the values and names of both states of a resource.
func (m *Marked) addChange(r *tfjson.ResourceChange) {
	m.addNames(moved.Labels(r.PreviousAddress)...)
	m.addResource(r.Address, r.Type, objectOf(r.Change.Before, r.Change.BeforeSensitive), objectOf(r.Change.After, r.Change.AfterSensitive))
}

// addResource collects the values and names of an instance. A name does not count if any state of the same instance marks that value.
func (m *Marked) addResource(address, resourceType string, states ...object) {
	m.addNames(moved.Labels(address)...)
	var names, sensitive []string
	for _, o := range states {
		names = append(names, o.text("name"), o.text("bucket"))
		isPlainParameter := resourceType == "aws_ssm_parameter" && slices.Contains([]string{"String", "StringList"}, o.text("type"))
		for _, value := range o.sensitive.Values {
			if isPlainParameter && value == o.text("value") {
				m.parameters.Add(value)
			} else {
				m.attributes.Add(value)
			}
		}
		sensitive = append(sensitive, o.sensitive.Values...)
	}
	m.addNames(slices.DeleteFunc(names, func(name string) bool { return slices.Contains(sensitive, name) })...)
}

func (m *Marked) addNames(names ...string) {
	if m.names == nil {
		m.names = map[string]bool{}
	}
	for _, name := range names {
		m.names[name] = true
	}
}

// ReadState collects the field "values" of a state as "terraform show -json" prints it. The value of a sensitive output is no name.
func (m *Marked) ReadState(stream *jsonstream.Reader) error {
	var outputs Secrets
	err := stream.Object("values", func(key string) error {
		switch key {
		case "root_module":
			return m.readModule(stream)
		case "outputs":
			return stream.Object(key, func(string) error { return outputs.readOutput(stream) })
		}
		return stream.Skip(key, nil)
	})
	for _, value := range outputs.Values {
		delete(m.names, value)
		if slices.Contains(m.parameters.Values, value) {
			m.attributes.Add(value)
		}
	}
	return err
}

// readOutput adds the strings of an output in a state, if it is sensitive.
func (s *Secrets) readOutput(stream *jsonstream.Reader) error {
	sensitive := false
	return stream.Object("an output", func(key string) error {
		switch {
		case key == "sensitive": // the tools print it before the value
			return stream.Decode(&sensitive)
		case key == "value" && sensitive:
			return stream.Skip(key, s.Add)
		}
		return stream.Skip(key, nil)
	})
}

// readModule collects a module in the state, and its children.
func (m *Marked) readModule(stream *jsonstream.Reader) error {
	return stream.Object("a module", func(key string) error {
		switch key {
		case "resources":
			return stream.Array(key, func() error {
				stream.Allow("a resource")
				var r struct {
					Address   string `json:"address"`
					Type      string `json:"type"`
					Values    any    `json:"values"`
					Sensitive any    `json:"sensitive_values"`
				}
				err := stream.Decode(&r)
				m.addResource(r.Address, r.Type, objectOf(r.Values, r.Sensitive))
				return err
			})
		case "child_modules":
			return stream.Array(key, func() error { return m.readModule(stream) })
		}
		return stream.Skip(key, nil)
	})
}
