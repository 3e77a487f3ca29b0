package kubernetes

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// maxObjects is how many objects one Unit may have: each of them is listed in its desired document and in every Receipt.
const maxObjects = 10_000

// An identity names an object as an inventory does. Namespace is "" when the manifest has none.
type identity struct{ APIVersion, Kind, Namespace, Name string }

func (i identity) String() string {
	name := i.Kind + " " + i.Name
	if i.Namespace != "" {
		name = i.Kind + " " + i.Namespace + "/" + i.Name
	}
	if group, _, found := strings.Cut(i.APIVersion, "/"); found && strings.Contains(group, ".") {
		name += " (" + group + ")" // "apps" and "batch" say nothing that the kind does not
	}
	return name
}

func (i identity) gvk() schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(i.APIVersion, i.Kind)
}

func compareIdentities(a, b identity) int {
	return slices.Compare([]string{a.APIVersion, a.Kind, a.Namespace, a.Name}, []string{b.APIVersion, b.Kind, b.Namespace, b.Name})
}

// An object is one object of a payload, and where it stands there.
type object struct {
	identity
	place   string
	content *unstructured.Unstructured
}

// objects are those of a payload in the order of its files, and in each of them from top to bottom.
type objects []object

// readObjects reads the payload as the cluster will get it. Lists stand for their items.
func readObjects(files map[string][]byte) (objects, error) {
	var found objects
	for _, name := range slices.SortedFunc(maps.Keys(files), source.ComparePaths) {
		in, err := readFile(name, files[name])
		if err != nil {
			return nil, err
		}
		if found = append(found, in...); len(found) > maxObjects {
			return nil, &driver.Error{Op: "read the manifests",
				Detail: fmt.Sprintf("they hold more than %d objects", maxObjects), Fix: "cut the Unit into several"}
		}
	}
	return found, nil
}

// readFile reads a stream of YAML documents as kubectl does.
func readFile(name string, data []byte) (found objects, err error) {
	// The line feed is for the reader, which loses the last line of some files without one.
	reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(append(bytes.Clone(data), '\n'))))
	at := position{file: name, rest: data, line: 1}
	for {
		text, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		place := at.next(text)
		if err != nil {
			return nil, faulty(place, err.Error())
		}
		plain, err := yaml.YAMLToJSON(text)
		if err != nil {
			return nil, faulty(place, err.Error())
		}
		var content any
		if err := json.Unmarshal(plain, &content); err != nil { // integers stay integers
			return nil, faulty(place, err.Error())
		}
		keepLetters(text, content)
		if content == nil {
			continue
		}
		if found, err = found.withContent(place, content); err != nil {
			return nil, err
		}
	}
}

// A position is how far the documents of a file are read.
type position struct {
	file string
	rest []byte
	line int
}

// next is the place of the next document in words: "manifest.yaml:12 (web/templates/service.yaml)".
func (p *position) next(text []byte) string {
	text = bytes.TrimSpace(text)
	for bytes.HasPrefix(text, []byte("---")) { // the reader leaves it at some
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
		place += " (" + template + ")"
	}
	return place
}

// keepLetters gives names back what they are: the reader takes a bare y or n for a truth value, which YAML as others read it does not.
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

// withContent adds what a document holds: an object, or the items of a List.
func (o objects) withContent(place string, content any) (objects, error) {
	fields, ok := content.(map[string]any)
	if !ok {
		return nil, faulty(place, "is not a Kubernetes object")
	}
	u := &unstructured.Unstructured{Object: fields}
	id := identity{}
	for _, f := range []struct {
		path []string
		to   *string
		may  bool
	}{
		{[]string{"apiVersion"}, &id.APIVersion, false},
		{[]string{"kind"}, &id.Kind, false},
		{[]string{"metadata", "name"}, &id.Name, false},
		{[]string{"metadata", "namespace"}, &id.Namespace, true},
	} {
		if items, isList := fields["items"].([]any); isList && strings.HasSuffix(id.Kind, "List") {
			return o.withItems(place, id, items)
		}
		value, exists, err := unstructured.NestedFieldNoCopy(fields, f.path...)
		text, isText := value.(string)
		switch {
		case err != nil, exists && !isText:
			return nil, faulty(place, strings.Join(f.path, ".")+" is not a string; put it in quotes if it looks like something else")
		case text == "" && !f.may:
			return nil, faulty(place, "has no "+strings.Join(f.path, "."))
		}
		*f.to = text
	}
	return append(o, object{identity: id, place: place, content: u}), nil
}

func (o objects) withItems(place string, list identity, items []any) (objects, error) {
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

func faulty(place, detail string) error {
	return &driver.Error{Op: place, Detail: detail}
}

// check refuses what no payload may hold.
func (o objects) check(allowSecrets bool) error {
	if len(o) == 0 {
		return &driver.Error{Op: "read the manifests", Detail: "they hold no object"}
	}
	first := map[identity]string{}
	for _, object := range o {
		if before, twice := first[object.identity]; twice {
			return faulty(object.place, object.String()+" is in "+before+" too")
		}
		first[object.identity] = object.place
		if object.secret() && !allowSecrets {
			return &driver.Error{Op: object.place, Pointer: "/materialize/allowSecrets",
				Detail: object.place + " holds " + object.String() + ", which everybody could read who reads the desired ref",
				Fix:    "let the cluster fetch the secret (External Secrets, Sealed Secrets), or set materialize.allowSecrets to true if it is none"}
		}
	}
	return nil
}

func (i identity) secret() bool { return i.APIVersion == "v1" && i.Kind == "Secret" }

// secretValues are the values of a Secret as they are written and as they are read.
func secretValues(o *unstructured.Unstructured) []string {
	var out []string
	data, _ := o.Object["data"].(map[string]any)
	for _, value := range data {
		if text, ok := value.(string); ok {
			out = append(out, text)
			if plain, err := base64.StdEncoding.DecodeString(text); err == nil {
				out = append(out, string(plain))
			}
		}
	}
	plain, _ := o.Object["stringData"].(map[string]any)
	for _, value := range plain {
		if text, ok := value.(string); ok {
			out = append(out, text)
		}
	}
	return out
}

// inventory lists the objects, sorted, as desired documents and Receipts do.
func (o objects) inventory() *document.Node {
	sorted := slices.SortedFunc(maps.Keys(o.identities()), compareIdentities)
	items := make([]*document.Node, len(sorted))
	for i, id := range sorted {
		items[i] = document.NewMap(
			document.NewField("apiVersion", document.NewString(id.APIVersion)),
			document.NewField("kind", document.NewString(id.Kind)),
			document.NewField("namespace", document.NewString(id.Namespace)),
			document.NewField("name", document.NewString(id.Name)))
	}
	return document.NewList(items...)
}

func (o objects) identities() map[identity]bool {
	out := make(map[identity]bool, len(o))
	for _, object := range o {
		out[object.identity] = true
	}
	return out
}
