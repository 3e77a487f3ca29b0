// Package schemas embeds the JSON Schemas of all documents and validates values against them.
//
// The schemas are generated from the shapes in package resource. They are self-contained, so nothing is downloaded.
package schemas

import (
	"embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v5"
)

//go:embed index.json apis outputs
var files embed.FS

// Names lists the schemas in code point order: "<apiVersion>/<Kind>" or "<apiVersion>/<Kind>/<profile>", for example
// "unit.gitopsctr.io/v1/Terraform/authored".
func Names() []string { return slices.Sorted(maps.Keys(index())) }

// Outputs returns the schemas of --output json by name. They are not generated; tests check them against the real output.
func Outputs() map[string][]byte {
	all := map[string][]byte{}
	entries, _ := files.ReadDir("outputs") // embedded: it cannot fail
	for _, entry := range entries {
		if name, ok := strings.CutSuffix(entry.Name(), ".schema.json"); ok {
			all[name], _ = files.ReadFile("outputs/" + entry.Name())
		}
	}
	return all
}

// OutputsIndex is the text of the index of Outputs.
func OutputsIndex() []byte {
	data, _ := files.ReadFile("outputs/index.json") // embedded: it cannot fail
	return data
}

// Path returns the path of a schema in the catalog, for example "apis/gitopsctr.io/v1/Project.schema.json".
func Path(name string) (string, bool) {
	path, ok := index()[name]
	return path, ok
}

// Raw returns the text of a schema.
func Raw(name string) ([]byte, bool) {
	path, ok := Path(name)
	if !ok {
		return nil, false
	}
	data, err := files.ReadFile(path)
	return data, err == nil
}

// Index returns the text of the catalog's index.json.
func Index() []byte {
	data, _ := files.ReadFile("index.json") // embedded: it cannot fail
	return data
}

// index returns the path of each schema, by name.
var index = sync.OnceValue(func() map[string]string {
	var catalog struct {
		APIs map[string]string `json:"apis"`
	}
	if err := json.Unmarshal(Index(), &catalog); err != nil {
		return nil // the file is embedded, and a test checks that it is valid
	}
	return catalog.APIs
})

// compiled is a compiled schema. It keeps the decoded JSON of the schema, from which error messages are built.
type compiled struct {
	schema *jsonschema.Schema
	tree   any
}

// compilers returns one function per schema name, which compiles that schema on its first call and caches the result.
var compilers = sync.OnceValue(func() map[string]func() (compiled, error) {
	all := map[string]func() (compiled, error){}
	for name, path := range index() {
		all[name] = sync.OnceValues(func() (compiled, error) { return compile(path) })
	}
	return all
})

func compile(path string) (compiled, error) {
	data, err := files.ReadFile(path)
	if err != nil {
		return compiled{}, err
	}
	c := jsonschema.NewCompiler()
	c.Draft = jsonschema.Draft2020
	c.LoadURL = refuseURL
	if err := c.AddResource(path, strings.NewReader(string(data))); err != nil {
		return compiled{}, err
	}
	schema, err := c.Compile(path)
	if err != nil {
		return compiled{}, err
	}
	var tree any
	if err := json.Unmarshal(data, &tree); err != nil {
		return compiled{}, err
	}
	return compiled{schema, tree}, nil
}

// Validate checks a value against the named schema and returns the violations, sorted by pointer. Pass numbers as json.Number.
// The error reports an unknown schema or a value that is not JSON.
func Validate(name string, value any) ([]Violation, error) {
	compileOnce, ok := compilers()[name]
	if !ok {
		return nil, fmt.Errorf("there is no schema %q", name)
	}
	c, err := compileOnce()
	if err != nil {
		return nil, fmt.Errorf("schema %s: %w", name, err)
	}
	return c.violations(value)
}
