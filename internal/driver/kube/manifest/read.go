package manifest

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maxObjects limits the size of a Unit, because every object is listed in its desired document and in every Receipt.
const maxObjects = 10_000

// Read parses a payload in file order. A List is replaced by its items.
func Read(files map[string][]byte) (Objects, error) {
	var found Objects
	for _, name := range slices.SortedFunc(maps.Keys(files), resource.ComparePaths) {
		in, err := readFile(name, files[name])
		if err != nil {
			return nil, err
		}
		found = append(found, in...)
		if len(found) > maxObjects {
			return nil, &driver.Error{Op: "read the manifests",
				Detail: fmt.Sprintf("they hold more than %d objects", maxObjects), Fix: "split the Unit"}
		}
	}
	return found, nil
}

// readFile reads a stream of YAML documents as kubectl does.
func readFile(name string, data []byte) (found Objects, err error) {
	// Append a line feed, because the YAML reader can lose the last line of a file that does not end with one.
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(append(bytes.Clone(data), '\n'))))
	at := position{file: name, rest: data, line: 1}
	for {
		text, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		place := at.next(text)
		if err != nil {
			return nil, errorAt(place, err.Error())
		}
		plain, err := yaml.YAMLToJSON(text)
		if err != nil {
			return nil, errorAt(place, err.Error())
		}
		var content any
		if err := json.Unmarshal(plain, &content); err != nil { // unlike encoding/json, this package decodes integers as int64
			return nil, errorAt(place, err.Error())
		}
		keepLetters(text, content)
		if content == nil {
			continue
		}
		first := len(found)
		if found, err = found.withContent(place, content); err != nil {
			return nil, err
		}
		for i := first; i < len(found); i++ {
			found[i].Template = at.template
		}
	}
}

// A position finds the line at which each YAML document of a file starts, which the YAML reader does not report. rest is the text
// after the last document that was found, and line is the number of its first line.
type position struct {
	file string
	rest []byte
	line int
	// template is the last "# Source:" comment. Helm writes only one for a CRD file with several documents.
	template string
}

// next returns the location of the next document: "manifest.yaml:12 (web/templates/service.yaml)".
func (p *position) next(text []byte) string {
	text = bytes.TrimSpace(text)
	for bytes.HasPrefix(text, []byte("---")) { // the reader sometimes includes the separator
		_, text, _ = bytes.Cut(text, []byte("\n"))
		text = bytes.TrimSpace(text)
	}
	begin := bytes.Index(p.rest, text)
	if len(text) == 0 || begin < 0 {
		return p.file
	}
	p.line += bytes.Count(p.rest[:begin], []byte("\n"))
	place := fmt.Sprintf("%s:%d", p.file, p.line)
	p.line += bytes.Count(text, []byte("\n"))
	p.rest = p.rest[begin+len(text):]
	first, _, _ := bytes.Cut(text, []byte("\n"))
	if template, ok := strings.CutPrefix(string(first), "# Source: "); ok {
		p.template = template
		place += " (" + template + ")"
	}
	return place
}

// keepLetters repairs a name or namespace that is just "y" or "n". The YAML library parses these as booleans, unlike other
// readers. text is the document and content its parsed form.
func keepLetters(text []byte, content any) {
	fields, _ := content.(map[string]any)
	metadata, _ := fields["metadata"].(map[string]any)
	var written struct {
		Metadata map[string]yamlv3.Node `yaml:"metadata"`
	}
	for _, key := range []string{"name", "namespace"} {
		if _, lost := metadata[key].(bool); !lost || yamlv3.Unmarshal(text, &written) != nil {
			continue
		}
		if letter := written.Metadata[key].Value; len(letter) == 1 {
			metadata[key] = letter
		}
	}
}

// GenerateNameRemedy is the remedy for an object whose name the server would choose.
const GenerateNameRemedy = "replace metadata.generateName with a fixed metadata.name, by which later runs find the object; " +
	"a Job then runs again if it is a Helm hook, or if it changes and delivery.recreate is true"

// withContent appends an object, or the items of a List.
func (o Objects) withContent(place string, content any) (Objects, error) {
	fields, ok := content.(map[string]any)
	if !ok {
		return nil, errorAt(place, "is not a Kubernetes object")
	}
	u := &unstructured.Unstructured{Object: fields}
	id := ID{}
	for _, f := range []struct {
		path     []string
		to       *string
		optional bool
	}{
		{[]string{"apiVersion"}, &id.APIVersion, false},
		{[]string{"kind"}, &id.Kind, false},
		{[]string{"metadata", "name"}, &id.Name, false},
		{[]string{"metadata", "namespace"}, &id.Namespace, true},
	} {
		// A List has no name, so it must be recognized as soon as the kind has been read.
		if items, isList := fields["items"].([]any); isList && strings.HasSuffix(id.Kind, "List") {
			return o.withItems(place, id, items)
		}
		value, _, err := unstructured.NestedFieldNoCopy(fields, f.path...)
		text, isText := value.(string)
		switch {
		case err != nil, value != nil && !isText:
			return nil, errorAt(place, strings.Join(f.path, ".")+" is not a string; put it in quotes if it looks like something else")
		case text == "" && f.to == &id.Name && u.GetGenerateName() != "":
			return nil, &driver.Error{Op: place, Detail: "has no metadata.name", Fix: GenerateNameRemedy}
		case text == "" && !f.optional:
			return nil, errorAt(place, "has no "+strings.Join(f.path, "."))
		}
		*f.to = text
	}
	return append(o, Object{ID: id, Location: place, Content: u}), nil
}

// withItems appends the items of a List. An item without a type gets the one that the List's kind implies.
func (o Objects) withItems(place string, list ID, items []any) (Objects, error) {
	var err error
	for i, item := range items {
		fields, _ := item.(map[string]any)
		if fields != nil && fields["kind"] == nil && fields["apiVersion"] == nil { // of a ConfigMapList, for example
			fields["apiVersion"], fields["kind"] = list.APIVersion, strings.TrimSuffix(list.Kind, "List")
		}
		if o, err = o.withContent(fmt.Sprintf("%s, item %d", place, i), item); err != nil {
			return nil, err
		}
	}
	return o, nil
}

func errorAt(place, detail string) error {
	return &driver.Error{Op: place, Detail: detail}
}
