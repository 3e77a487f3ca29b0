package gitstate

import (
	"hash"
	"strconv"

	"github.com/go-git/go-git/v5/plumbing"
	githash "github.com/go-git/go-git/v5/plumbing/hash"
)

// naming computes the names of a pack's objects while the next ones are unpacked, and enters them in an index. The index is its own until
// catchUp or end returns.
type naming struct {
	batch   []unnamed
	batches chan []unnamed // nil asks to tell that all before it are named
	reached chan struct{}
}

// unnamed is an object whose name is not known yet. Its content does not change.
type unnamed struct {
	place
	content []byte
}

// namedAtOnce is how many objects are handed on at a time.
const namedAtOnce = 128

func newNaming(index map[plumbing.Hash]place) *naming {
	n := &naming{batches: make(chan []unnamed, 4), reached: make(chan struct{})}
	go func() {
		defer close(n.reached)
		of := objectNames{hash: githash.New(githash.CryptoType)}
		for batch := range n.batches {
			if batch == nil {
				n.reached <- struct{}{}
			}
			for _, o := range batch {
				index[of.name(o.kind, o.content)] = o.place
			}
		}
	}()
	return n
}

// add has an object named.
func (n *naming) add(p place, content []byte) {
	if n.batch == nil {
		n.batch = make([]unnamed, 0, namedAtOnce)
	}
	if n.batch = append(n.batch, unnamed{p, content}); len(n.batch) == namedAtOnce {
		n.batches <- n.batch
		n.batch = nil
	}
}

// catchUp waits until all objects so far are in the index.
func (n *naming) catchUp() {
	if n.batch != nil {
		n.batches <- n.batch
	}
	n.batch = nil
	n.batches <- nil
	<-n.reached
}

// end is catchUp for the last time.
func (n *naming) end() {
	if n.batch != nil {
		n.batches <- n.batch
	}
	close(n.batches)
	<-n.reached
}

// objectNames computes the names of objects.
type objectNames struct {
	hash hash.Hash
	head []byte
}

func (n *objectNames) name(kind plumbing.ObjectType, content []byte) (id plumbing.Hash) {
	n.head = append(append(n.head[:0], kind.String()...), ' ')
	n.head = append(strconv.AppendInt(n.head, int64(len(content)), 10), 0)
	n.hash.Reset()
	_, _ = n.hash.Write(n.head)
	_, _ = n.hash.Write(content)
	n.hash.Sum(id[:0])
	return id
}
