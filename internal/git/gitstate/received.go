package gitstate

import (
	"bytes"
	"crypto/sha1" // Git ends its packs with a SHA-1; it protects nothing here.
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// received holds the objects of packs that the remote has sent, unpacked. Their contents lie one after the other in a few large
// pieces, and what finds them holds no pointers: tens of thousands of objects cost the garbage collector nothing.
type received struct {
	index  map[plumbing.Hash]place
	pieces [][]byte
}

// A place is where the content of an object is.
type place struct {
	piece, start, size uint32
	kind               plumbing.ObjectType
}

const (
	packHeader  = 12 // "PACK", the version, and the number of objects
	packTrailer = sha1.Size
	// largestPiece is the size of the pieces of a large pack in bytes.
	largestPiece = 1 << 20
)

// unpack reads a whole pack; its error is errCutPack for one that was damaged on its way, and another one for what go-git has to read:
// differences to objects that do not come before them. known finds the objects that differences may build on and that the pack does not hold.
func unpack(pack []byte, known func(plumbing.Hash) (plumbing.ObjectType, []byte, error)) (*received, error) {
	end := len(pack) - packTrailer
	if end < packHeader || string(pack[:4]) != "PACK" || binary.BigEndian.Uint32(pack[4:]) != 2 {
		return nil, errLeftToGoGit
	}
	if sum := sha1.Sum(pack[:end]); !bytes.Equal(sum[:], pack[end:]) {
		return nil, errCutPack
	}
	count := int(binary.BigEndian.Uint32(pack[8:]))
	u := unpacking{
		received: &received{index: make(map[plumbing.Hash]place, min(count, end/8))}, in: bytes.NewReader(pack[:end]), known: known,
		offsets: make([]int64, 0, min(count, end/8)), places: make([]place, 0, min(count, end/8)),
		piece: min(largestPiece, 4*len(pack)),
	}
	u.naming = newNaming(u.index)
	defer u.naming.end()
	_, _ = u.in.Seek(packHeader, io.SeekStart)
	for range count {
		if err := u.next(); err != nil {
			return nil, err
		}
	}
	if u.in.Len() > 0 {
		return nil, errLeftToGoGit
	}
	return u.received, nil
}

// unpacking is a pack that is being read.
type unpacking struct {
	*received
	inflater
	in    *bytes.Reader
	known func(plumbing.Hash) (plumbing.ObjectType, []byte, error)
	piece int // size of the next piece in bytes
	// offsets are where the objects so far begin in the pack, ascending, and places what they came to.
	offsets []int64
	places  []place
	delta   []byte
	naming  *naming
}

// next reads one object.
func (u *unpacking) next() error {
	offset := u.in.Size() - int64(u.in.Len())
	kind, size, err := objectHeader(u.in)
	if err != nil || size > math.MaxInt32 {
		return errors.Join(err, errLeftToGoGit)
	}
	var base []byte
	isDelta := kind.IsDelta()
	switch kind {
	case plumbing.OFSDeltaObject:
		distance, err := deltaDistance(u.in)
		at, found := slices.BinarySearch(u.offsets, offset-distance)
		if err != nil || !found {
			return errors.Join(err, errLeftToGoGit)
		}
		base, kind = u.content(u.places[at]), u.places[at].kind
	case plumbing.REFDeltaObject:
		var id plumbing.Hash
		if _, err := io.ReadFull(u.in, id[:]); err != nil {
			return errors.Join(err, errLeftToGoGit)
		}
		u.naming.catchUp()
		if at, found := u.index[id]; found {
			base, kind = u.content(at), at.kind
		} else if kind, base, err = u.known(id); err != nil {
			return errors.Join(err, errLeftToGoGit)
		}
	}
	var p place
	if isDelta {
		u.delta = slices.Grow(u.delta[:0], int(size))[:size]
		if err := u.inflate(u.in, u.delta); err != nil {
			return err
		}
		content, err := packfile.PatchDelta(base, u.delta)
		if err != nil {
			return fmt.Errorf("%w: %w", errLeftToGoGit, err)
		}
		p = u.room(len(content))
		copy(u.content(p), content)
	} else {
		p = u.room(int(size))
		if err := u.inflate(u.in, u.content(p)); err != nil {
			return err
		}
	}
	p.kind = kind
	u.naming.add(p, u.content(p))
	u.offsets, u.places = append(u.offsets, offset), append(u.places, p)
	return nil
}

// room makes room for the content of an object.
func (u *unpacking) room(size int) place {
	last := len(u.pieces) - 1
	if last < 0 || cap(u.pieces[last])-len(u.pieces[last]) < size {
		u.pieces = append(u.pieces, make([]byte, 0, max(size, u.piece)))
		last++
	}
	start := len(u.pieces[last])
	u.pieces[last] = u.pieces[last][:start+size]
	return place{piece: uint32(last), start: uint32(start), size: uint32(size)}
}

// content is what is at a place. It must not be changed.
func (r *received) content(p place) []byte {
	return r.pieces[p.piece][p.start : p.start+p.size : p.start+p.size]
}

// add takes the objects of another one in.
func (r *received) add(other *received) {
	if r.index == nil {
		*r = *other
		return
	}
	first := uint32(len(r.pieces))
	r.pieces = append(r.pieces, other.pieces...)
	for id, p := range other.index {
		p.piece += first
		r.index[id] = p
	}
}

// object finds an object.
func (r *received) object(id plumbing.Hash) (plumbing.EncodedObject, bool) {
	p, found := r.index[id]
	if !found {
		return nil, false
	}
	obj := &plumbing.MemoryObject{}
	obj.SetType(p.kind)
	_, _ = obj.Write(r.content(p)) // copies; never fails
	return obj, true
}
