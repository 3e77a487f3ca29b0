package config

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclparse"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/hashicorp/terraform-config-inspect/tfconfig"
)

// Root modules of one repository are much alike: thousands have the same variables, outputs and settings, and differ in a block or two.
// So files are read in stretches of whole blocks, and a text that was there before is not parsed again.
//
// Where a file is cut needs no knowledge of its syntax: stretches that are each without fault by themselves say together what the file
// says. If one is not, the file is read as a whole.

// mostText is how many bytes of text are remembered. What a repository has often comes up early.
const mostText = 2 << 20

// texts are what was read, by text. It may be used concurrently.
type texts struct {
	mu   sync.Mutex
	size int
	said map[string]*Module
}

// read summarizes a file, in one or several parts that Module.add puts together. They are shared: nobody changes them.
func (t *texts) read(name string, data []byte) []*Module {
	if strings.HasSuffix(name, ".json") || bytes.IndexByte(data, '\r') >= 0 || bytes.Contains(data, byteOrderMark) {
		return []*Module{summary(name, data)}
	}
	var parts []*Module
	for rest := data; ; {
		var text []byte
		if text, rest = stretch(rest); len(text) == 0 {
			return parts
		}
		part := t.known(text)
		if !part.Complete {
			return []*Module{summary(name, data)}
		}
		parts = append(parts, part)
	}
}

// byteOrderMark means nothing at the beginning of a file, and is a mistake elsewhere.
var byteOrderMark = []byte("\uFEFF")

// stretch cuts the next blocks off a text, up to a line that begins at the margin and ends with a brace. It leaves out the empty lines
// and the comments before them. What it returns is empty when nothing else is left.
func stretch(data []byte) (text, rest []byte) {
	for len(data) > 0 {
		line, after, _ := bytes.Cut(data, []byte("\n"))
		if len(line) > 0 && line[0] != '#' && !bytes.HasPrefix(line, []byte("//")) {
			break
		}
		data = after
	}
	for end := 0; end < len(data); {
		line, _, _ := bytes.Cut(data[end:], []byte("\n"))
		end = min(end+len(line)+1, len(data))
		if bytes.HasSuffix(line, []byte("}")) && line[0] != ' ' && line[0] != '\t' {
			return data[:end], data[end:]
		}
	}
	return data, nil
}

// known summarizes a text, or remembers its summary.
func (t *texts) known(text []byte) *Module {
	t.mu.Lock()
	part := t.said[string(text)]
	t.mu.Unlock()
	if part != nil {
		return part
	}
	part = summary("", text)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.size += len(text); t.size <= mostText {
		put(&t.said, string(text), part)
	}
	return part
}

// summary reads a text as if the module had no other. Its Calls have modules of all sources, and "" for one without.
func summary(name string, data []byte) (m *Module) {
	m = &Module{Complete: true}
	defer func() {
		if recover() != nil { // tfconfig was not made for hostile files
			m.Complete = false
		}
	}()
	parser := hclparse.NewParser()
	parse := parser.ParseHCL
	if strings.HasSuffix(name, ".json") {
		parse = parser.ParseJSON
	}
	file, diagnostics := parse(data, name)
	m.Broken = syntaxError(name, diagnostics)
	if file == nil || file.Body == nil {
		m.Complete = false
		return m
	}
	// A broken file says what it can: that a variable is a secret, for example.
	declared := tfconfig.NewModule("")
	m.Complete = !tfconfig.LoadModuleFromFile(file, declared).HasErrors() && !diagnostics.HasErrors()
	for _, name := range slices.Sorted(maps.Keys(declared.Variables)) {
		v := declared.Variables[name]
		m.Variables = append(m.Variables, Variable{Name: name, Type: v.Type, Required: v.Required, Secret: v.Sensitive})
	}
	for _, name := range slices.Sorted(maps.Keys(declared.Outputs)) {
		m.Outputs = append(m.Outputs, Output{Name: name, Secret: declared.Outputs[name].Sensitive})
	}
	for name, call := range declared.ModuleCalls {
		put(&m.Calls, name, call.Source)
	}
	for name, provider := range declared.RequiredProviders {
		if provider.Source != "" {
			put(&m.required, name, provider.Source)
		}
	}
	m.readFile(file)
	return m
}

// readFile takes in what tfconfig leaves out.
func (m *Module) readFile(file *hcl.File) {
	m.Complete = m.Complete && understood(file.Body)
	m.readBackend(file.Body)
	if native, ok := file.Body.(*hclsyntax.Body); ok {
		m.Providers = slices.ContainsFunc(native.Blocks, func(b *hclsyntax.Block) bool { return b.Type == "provider" })
		m.readExpressions(native)
	}
}
