package source

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Hasher hashes files and caches the digests, because Units share files. The zero value is ready for concurrent use.
type Hasher struct {
	mu      sync.Mutex
	digests map[string]*cachedDigest // by blob ID
}

// A cachedDigest is empty until its blob has been read successfully. Concurrent callers wait for that read instead of repeating it.
type cachedDigest struct {
	mu    sync.Mutex
	value string
}

// Hash returns the entries of the input hash for the result of Select, in the same order.
func (h *Hasher) Hash(ctx context.Context, x *Index, inputs []Input) ([]resource.InputFile, error) {
	files := make([]resource.InputFile, 0, len(inputs))
	for _, in := range inputs {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		digest, err := h.digest(x.tree, in.File)
		if errors.Is(err, ErrLFS) {
			return nil, pointerError(in)
		}
		if err != nil {
			return nil, fmt.Errorf("hash %s: %w", in.File.Path, err)
		}
		files = append(files, resource.InputFile{Path: in.Path, Mode: hashMode(in.File.Mode), SHA256: digest})
	}
	return files, nil
}

func (h *Hasher) digest(t Tree, f File) (string, error) {
	if f.Mode == ModeSubmodule {
		return document.SHA256Hex([]byte(f.Blob)), nil
	}
	if f.Blob == "" {
		return readDigest(t, f.Path)
	}
	cached := h.entry(f.Blob)
	cached.mu.Lock()
	defer cached.mu.Unlock()
	var err error
	if cached.value == "" {
		cached.value, err = readDigest(t, f.Path)
	}
	return cached.value, err
}

// entry returns the cache entry of a blob, which it adds if necessary.
func (h *Hasher) entry(blob string) *cachedDigest {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.digests == nil {
		h.digests = map[string]*cachedDigest{}
	}
	if h.digests[blob] == nil {
		h.digests[blob] = new(cachedDigest)
	}
	return h.digests[blob]
}

func readDigest(t Tree, path string) (string, error) {
	data, err := t.ReadFile(path)
	if err != nil {
		return "", err
	}
	if isPointer(data) {
		return "", ErrLFS
	}
	return document.SHA256Hex(data), nil
}

// hashMode writes a mode for the input hash, in octal. A Tree has normalized it: any execute bit gives ModeExecutable.
func hashMode(mode uint32) string { return strconv.FormatUint(uint64(mode), 8) }
