package gitstate

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/idxfile"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/klauspost/compress/zlib"
)

// clonePacks read file content from the clone's packfiles. go-git's storage serves one reader at a time and hashes all that it reads,
// which takes longer than unpacking it; a run reads tens of thousands of small files. Whatever is not found here, or not understood, is
// left to that storage.
type clonePacks struct {
	dirs  []string // object directories
	open  sync.Once
	packs []*clonePack
}

// clonePack is one packfile. It may be used concurrently.
type clonePack struct {
	index *idxfile.MemoryIndex
	file  *os.File
	whole []byte // the file, where maxWhole has room for it

	mu sync.Mutex
	// bases are contents that others are differences to, by offset; size is that of all.
	bases map[int64]packedObject
	size  int
}

type packedObject struct {
	kind plumbing.ObjectType
	data []byte
}

const (
	// maxBases is how many bytes of bases are kept for each pack.
	maxBases = 8 << 20
	// maxDeltas is the longest chain of differences that is followed; Git makes shorter ones.
	maxDeltas = 256
	// maxWhole is how many bytes of packfiles are read at once, in place of once for each object: of the small ones, as long as they fit.
	maxWhole = 8 << 20
	// maxPacked is the size from which on an object is left to go-git.
	maxPacked = 16 << 20
)

var errLeftToGoGit = errors.New("left to go-git")

// content reads that of an object into memory that the caller may change.
func (c *clonePacks) content(kind plumbing.ObjectType, id plumbing.Hash) ([]byte, bool) {
	c.open.Do(c.openAll)
	for _, p := range c.packs {
		offset, err := p.index.FindOffset(id)
		if err != nil {
			continue
		}
		object, err := p.read(offset, 0)
		if err != nil || object.kind != kind {
			return nil, false
		}
		return object.data, true
	}
	return nil, false
}

func (c *clonePacks) openAll() {
	room := maxWhole
	for _, dir := range c.dirs {
		names, _ := filepath.Glob(filepath.Join(escapeGlob(dir), "pack", "pack-*.idx")) // the pattern is well-formed
		for _, name := range names {
			if p, err := openClonePack(name, room); err == nil {
				room -= len(p.whole)
				c.packs = append(c.packs, p)
			}
		}
	}
}

// escapeGlob is a path as a pattern that matches nothing else.
func escapeGlob(path string) string {
	return strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(path)
}

func openClonePack(name string, room int) (*clonePack, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	p := &clonePack{index: idxfile.NewMemoryIndex(), bases: map[int64]packedObject{}}
	if err := idxfile.NewDecoder(bufio.NewReader(f)).Decode(p.index); err != nil {
		return nil, err
	}
	if p.file, err = os.Open(strings.TrimSuffix(name, ".idx") + ".pack"); err != nil {
		return nil, err
	}
	if info, err := p.file.Stat(); err == nil && info.Size() <= int64(room) {
		p.whole = make([]byte, info.Size())
		if _, err := io.ReadFull(p.file, p.whole); err != nil {
			p.whole = nil // each object is read by itself, and says what is wrong
		}
	}
	return p, nil
}

func (c *clonePacks) close() error {
	c.open.Do(func() {}) // nothing is opened any more
	var err error
	for _, p := range c.packs {
		err = errors.Join(err, p.file.Close())
	}
	return err
}

// inflater unpacks one object at a time and is used again.
type inflater struct{ out io.ReadCloser }

// inflate fills data with the content that begins in a reader, and checks that it ends there. It reads no byte more.
func (f *inflater) inflate(in io.Reader, data []byte) error {
	var err error
	if f.out == nil {
		f.out, err = zlib.NewReader(in)
	} else if again, ok := f.out.(zlib.Resetter); ok {
		err = again.Reset(in, nil)
	}
	if err != nil {
		return err
	}
	if _, err := io.ReadFull(f.out, data); err != nil {
		return err
	}
	var more [1]byte
	if n, err := f.out.Read(more[:]); n != 0 || !errors.Is(err, io.EOF) { // the checksum is compared at the end
		return fmt.Errorf("%w: an object is not as large as it says", errLeftToGoGit)
	}
	return nil
}

// packReader reads objects of a pack of the clone.
type packReader struct {
	inflater
	in interface {
		io.Reader
		io.ByteReader
	}
	disk   *bufio.Reader
	memory bytes.Reader
}

// goTo has the reader go on at an offset of the pack.
func (r *packReader) goTo(p *clonePack, offset int64) {
	if p.whole != nil && offset <= int64(len(p.whole)) {
		r.memory.Reset(p.whole[offset:])
		r.in = &r.memory
		return
	}
	r.disk.Reset(io.NewSectionReader(p.file, offset, 1<<62-offset))
	r.in = r.disk
}

func (r *packReader) content(size int64) ([]byte, error) {
	data := make([]byte, size)
	return data, r.inflate(r.in, data)
}

var packReaders = sync.Pool{New: func() any { return &packReader{disk: bufio.NewReaderSize(nil, 2048)} }}

// read unpacks the object at an offset.
func (p *clonePack) read(offset int64, depth int) (packedObject, error) {
	if depth > maxDeltas {
		return packedObject{}, errLeftToGoGit
	}
	f, _ := packReaders.Get().(*packReader) // it holds nothing else
	defer packReaders.Put(f)
	f.goTo(p, offset)
	kind, size, err := objectHeader(f.in)
	if err != nil || size > maxPacked {
		return packedObject{}, errors.Join(err, errLeftToGoGit)
	}
	var base int64
	switch kind {
	case plumbing.OFSDeltaObject:
		distance, err := deltaDistance(f.in)
		if err != nil || distance <= 0 || distance > offset {
			return packedObject{}, errors.Join(err, errLeftToGoGit)
		}
		base = offset - distance
	case plumbing.REFDeltaObject:
		var id plumbing.Hash
		if _, err := io.ReadFull(f.in, id[:]); err != nil {
			return packedObject{}, err
		}
		if base, err = p.index.FindOffset(id); err != nil {
			return packedObject{}, err
		}
	default:
		data, err := f.content(size)
		return packedObject{kind, data}, err
	}
	delta, err := f.content(size)
	if err != nil {
		return packedObject{}, err
	}
	from, err := p.base(base, depth+1)
	if err != nil {
		return packedObject{}, err
	}
	data, err := packfile.PatchDelta(from.data, delta)
	return packedObject{from.kind, data}, err
}

// base reads an object that others are differences to. Its content must not be changed.
func (p *clonePack) base(offset int64, depth int) (packedObject, error) {
	p.mu.Lock()
	known, ok := p.bases[offset]
	p.mu.Unlock()
	if ok {
		return known, nil
	}
	object, err := p.read(offset, depth)
	if err != nil {
		return packedObject{}, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.size += len(object.data); p.size > maxBases {
		clear(p.bases)
		p.size = len(object.data)
	}
	p.bases[offset] = packedObject{object.kind, slices.Clip(object.data)}
	return object, nil
}

// objectHeader reads the type and the unpacked size of an object.
func objectHeader(in io.ByteReader) (plumbing.ObjectType, int64, error) {
	b, err := in.ReadByte()
	kind, size := plumbing.ObjectType(b>>4&7), int64(b&15)
	for shift := 4; err == nil && b&0x80 != 0; shift += 7 {
		if shift > 32 {
			return 0, 0, errLeftToGoGit
		}
		b, err = in.ReadByte()
		size |= int64(b&0x7f) << shift
	}
	return kind, size, err
}

// deltaDistance reads how far before a difference its base is.
func deltaDistance(in io.ByteReader) (int64, error) {
	b, err := in.ReadByte()
	distance := int64(b & 0x7f)
	for err == nil && b&0x80 != 0 && distance < 1<<48 {
		b, err = in.ReadByte()
		distance = (distance+1)<<7 | int64(b&0x7f)
	}
	return distance, err
}
