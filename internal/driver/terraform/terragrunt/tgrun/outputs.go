package tgrun

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// outputs holds the outputs of one dependency, in the format of "terraform output -json". It is immutable: with returns a changed copy.
type outputs struct{ byName *document.Node }

// answers holds the outputs of dependencies, keyed by the directory that Unit.owner returns.
type answers map[string]outputs

// decodeOutputs reads the first JSON object, as Terragrunt does: warnings may surround it.
func decodeOutputs(data []byte) (outputs, bool) {
	start := bytes.IndexByte(data, '{')
	var object json.RawMessage
	if start < 0 || json.NewDecoder(bytes.NewReader(data[start:])).Decode(&object) != nil {
		return outputs{}, false
	}
	n, err := document.DecodeLenient("outputs.json", object)
	return outputs{n}, err == nil
}

func (o outputs) encode() []byte {
	if o.empty() {
		return []byte("{}\n") // Terragrunt compares the text
	}
	return document.CanonicalJSON(o.byName)
}

func (o outputs) empty() bool { return len(o.byName.Fields()) == 0 }

// value returns an output's value, or nil.
func (o outputs) value(name string) *document.Node { return o.byName.Path(name, "value") }

// with sets an output. A null value removes it, and a nil type is inferred from the value.
func (o outputs) with(name string, value, valueType *document.Node) outputs {
	if value.IsNull() {
		return outputs{o.byName.Without(name)}
	}
	if valueType == nil {
		valueType = typeOf(value)
	}
	return outputs{o.byName.With(name, document.NewMap(document.NewField("sensitive", document.NewBool(false)),
		document.NewField("type", valueType), document.NewField("value", value)))}
}

// typeOf returns the JSON notation of the type that a JSON value implies.
func typeOf(value *document.Node) *document.Node {
	switch value.Kind {
	case document.Map:
		return document.NewList(document.NewString("object"), value.Mapped(typeOf))
	case document.List:
		return document.NewList(document.NewString("tuple"), value.Mapped(typeOf))
	case document.Bool:
		return document.NewString("bool")
	case document.Int, document.Float:
		return document.NewString("number")
	}
	return document.NewString("string")
}

// secrets returns the strings of the sensitive outputs.
func (o outputs) secrets() (values []string) {
	for _, output := range o.byName.Fields() {
		if sensitive := output.Value.Get("sensitive"); sensitive != nil && sensitive.Bool {
			values = append(values, output.Value.Get("value").Texts()...)
		}
	}
	return values
}

// storedOutputs holds the outputs that were read from the states of dependencies, and the errors of those that could not be read.
type storedOutputs struct {
	mu       sync.Mutex
	read     answers
	failures map[string]string
}

func (s *storedOutputs) get(owner string) (outputs, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, ok := s.read[owner]
	return o, ok
}

func (s *storedOutputs) put(owner string, o outputs) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.read == nil {
		s.read = answers{}
	}
	s.read[owner] = o
}

// fail records that a dependency's outputs could not be read. It keeps the first error, which causes the later ones.
func (s *storedOutputs) fail(owner, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failures == nil {
		s.failures = map[string]string{}
	}
	if s.failures[owner] == "" {
		s.failures[owner] = text
	}
}

// forgetFailure removes the error of a dependency that is read again in another way.
func (s *storedOutputs) forgetFailure(owner string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.failures, owner)
}

// owners returns the dependencies that were read, sorted.
func (s *storedOutputs) owners() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.read))
}

// asked returns the dependencies that were read or could not be read, sorted.
func (s *storedOutputs) asked() []string {
	owners := s.owners()
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(owners, maps.Keys(s.failures)))))
}

// failure returns the error of reading the unit in dir, or "".
func (s *storedOutputs) failure(dir string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for owner, text := range s.failures {
		if belongsTo(owner, dir) {
			return text
		}
	}
	return ""
}
