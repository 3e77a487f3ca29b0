package document

import (
	"strings"
	"sync"
)

// Decode reads one mapping in the format of the file's suffix (docs/spec/documents.md). It refuses duplicate keys, unknown tags, several
// documents and values that JSON cannot represent. The error is an *Error.
func Decode(file string, data []byte) (*Node, error) {
	return decode(file, data, false)
}

// DecodeLenient is like Decode, but for stored documents and tool output. It does not limit the number of values, and if a key occurs
// twice, the later value replaces the earlier one.
func DecodeLenient(file string, data []byte) (*Node, error) {
	return decode(file, data, true)
}

// DecodeAuthored is Decode with the tighter limits for documents that users write.
func DecodeAuthored(file string, data []byte) (*Node, error) {
	n, err := Decode(file, data)
	if err != nil {
		return nil, err
	}
	if err := CheckAuthoredLimits(file, n); err != nil {
		return nil, err
	}
	return n, nil
}

// Files are the files of a commit or a working tree.
type Files interface {
	ReadFile(name string) ([]byte, error)
}

// Read reads a file and decodes it with a function such as [Decode]. It returns the error of either step unchanged.
func Read[T any](files Files, name string, decode func(name string, data []byte) (T, error)) (decoded T, _ error) {
	data, err := files.ReadFile(name)
	if err != nil {
		return decoded, err
	}
	return decode(name, data)
}

// SchemaDirective returns the schema that the first line of a YAML document declares for editors, "" when there is none.
// Decoding ignores it like every comment.
func SchemaDirective(data []byte) string {
	rest, found := strings.CutPrefix(string(data[:min(len(data), 4096)]), schemaDirective)
	if !found {
		return ""
	}
	line, _, _ := strings.Cut(rest, "\n")
	return strings.TrimRight(line, " \r")
}

func decode(file string, data []byte, lenient bool) (n *Node, err error) {
	if err := CheckSize(file, int64(len(data))); err != nil {
		return nil, err
	}
	if FormatOf(file) == JSON {
		n, err = decodeJSON(file, data, lenient)
	} else if n, err = recentYAML.decode(file, data, lenient); err != nil {
		if cause := blameNoBreakSpace(file, data); cause != nil {
			return nil, cause
		}
	}
	if err != nil || lenient {
		return n, err
	}
	if err := (&meter{maxDepth: maxDepth, maxValues: maxValues}).check(file, n); err != nil {
		return nil, err
	}
	return n, nil
}

// fieldBuilder collects the fields of a mapping in document order.
type fieldBuilder struct {
	fields []Field
	index  map[string]int
}

// put adds a field, or replaces the field with the same key in its place.
func (b *fieldBuilder) put(f Field) (replaced bool) {
	if i, ok := b.index[f.Key]; ok {
		b.fields[i] = f
		return true
	}
	if b.index == nil {
		b.index = map[string]int{}
	}
	b.index[f.Key] = len(b.fields)
	b.fields = append(b.fields, f)
	return false
}

// maxCachedText is the number of bytes of YAML whose trees are kept. A tree takes about ten times the memory of its text.
// The documents of 100 services in 10 environments fit, and a job of the generated workflow reads those three times.
const maxCachedText = 8 << 20

// recentYAML serves all calls of the process. A run reads the same Project, Environment and Units from several commits and for
// several checks, and parsing is its largest cost.
var recentYAML yamlCache

// A yamlCache keeps the trees of recently decoded texts. It starts again when it is full. Its zero value is empty, and it is safe for
// concurrent use.
type yamlCache struct {
	mu    sync.Mutex
	trees map[yamlInput]*Node
	size  int // of the texts in trees
}

// A yamlInput has all arguments of decodeYAML.
type yamlInput struct {
	file, text string
	lenient    bool
}

// decode is like decodeYAML. Each caller gets a tree of its own.
func (c *yamlCache) decode(file string, data []byte, lenient bool) (*Node, error) {
	if len(data) > maxCachedText {
		return decodeYAML(file, data, lenient)
	}
	input := yamlInput{file, string(data), lenient}
	if n := c.get(input); n != nil {
		return n.clone(), nil
	}
	n, err := decodeYAML(file, data, lenient)
	if err != nil {
		return nil, err
	}
	c.put(input, n)
	return n.clone(), nil
}

func (c *yamlCache) get(input yamlInput) *Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.trees[input]
}

func (c *yamlCache) put(input yamlInput, n *Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.trees == nil || c.size+len(input.text) > maxCachedText {
		c.trees = map[yamlInput]*Node{}
		c.size = 0
	}
	c.trees[input] = n
	c.size += len(input.text)
}
