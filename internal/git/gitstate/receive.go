package gitstate

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// errTruncatedPack reports an incomplete or damaged download.
var errTruncatedPack = errors.New("the connection ended before all objects were received")

// memoryPackLimit is the size in bytes of the largest pack that is unpacked into memory.
const memoryPackLimit = 16 << 20

// receive stores all objects of a pack or none, because a commit without its files would look complete.
func (o *objects) receive(pack io.Reader) error {
	var start bytes.Buffer
	switch _, err := io.CopyN(&start, pack, memoryPackLimit); {
	case err == nil: // the pack is too large for memory
		return o.disk.receive(io.MultiReader(&start, pack))
	case !errors.Is(err, io.EOF):
		return fmt.Errorf("%w: %w", errTruncatedPack, err)
	}
	staged := &staging{objects: o, received: map[plumbing.Hash]plumbing.EncodedObject{}}
	parser, err := packfile.NewParserWithStorage(packfile.NewScanner(bytes.NewReader(start.Bytes())), staged)
	if err != nil {
		return fmt.Errorf("%w: %w", errTruncatedPack, err)
	}
	if _, err := parser.Parse(); err != nil {
		return fmt.Errorf("%w: %w", errTruncatedPack, err)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	maps.Copy(o.memory, staged.received)
	return nil
}

// A staging holds the objects of a pack until it is complete. Deltas may also refer to objects of the store.
type staging struct {
	*objects
	received map[plumbing.Hash]plumbing.EncodedObject
}

// SetEncodedObject stages an object for the pack parser.
func (s *staging) SetEncodedObject(obj plumbing.EncodedObject) (plumbing.Hash, error) {
	id := obj.Hash()
	s.received[id] = obj
	return id, nil
}

// EncodedObject looks an object up among the received ones, then in the store.
func (s *staging) EncodedObject(t plumbing.ObjectType, id plumbing.Hash) (plumbing.EncodedObject, error) {
	obj, ok := s.received[id]
	if !ok {
		return s.objects.EncodedObject(t, id)
	}
	if t != plumbing.AnyObject && obj.Type() != t {
		return nil, plumbing.ErrObjectNotFound
	}
	return obj, nil
}
