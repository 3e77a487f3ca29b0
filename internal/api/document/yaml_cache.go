package document

import "sync"

// maxCachedText is the number of bytes of YAML whose trees are kept. A tree takes about ten times the memory of its text.
const maxCachedText = 1 << 20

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
