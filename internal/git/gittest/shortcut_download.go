package gittest

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/objfile"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
)

// downloadFromDirectory returns a pack with the objects that Git would send from a bare repository. It fails unless all objects are
// loose, the request wants only commits, and the client declares only trees as known.
func downloadFromDirectory(dir string, request *packp.UploadPackRequest) (io.ReadCloser, error) {
	depth, byCommits := request.Depth.(packp.DepthCommits)
	isSimple := byCommits && len(request.Shallows) == 0 && !request.IsEmpty() && request.Validate() == nil
	if !isSimple || !hasOnlyLooseObjects(dir) {
		return nil, errNeedsGit
	}
	objects := newObjectSet(looseObjects(dir))
	for _, tree := range request.Haves {
		if _, err := os.Stat(loosePath(dir, tree)); err != nil {
			continue // Git ignores it too
		}
		if err := objects.addTree(tree); err != nil {
			return nil, err
		}
	}
	known := maps.Clone(objects.ids)
	if _, err := objects.addHistory(request.Wants, int(depth)); err != nil {
		return nil, err
	}
	maps.DeleteFunc(objects.ids, func(id plumbing.Hash, _ bool) bool { return known[id] })
	var pack bytes.Buffer
	err := writePack(&pack, objects.ids, objects.read.packEntry)
	return io.NopCloser(&pack), err
}

// hasOnlyLooseObjects reports whether a repository has no packs or alternates, and its whole history.
func hasOnlyLooseObjects(dir string) bool {
	packs, _ := os.ReadDir(filepath.Join(dir, "objects", "pack"))
	return len(packs) == 0 && readLine(dir, "objects/info/alternates") == "" && readLine(dir, "shallow") == ""
}

// decoded caches loose objects by ID. A command downloads several times, and names the same known trees each time.
var decoded sync.Map

// looseObjects reads the loose objects of a repository.
func looseObjects(dir string) objectReader {
	return func(id plumbing.Hash) (plumbing.EncodedObject, error) {
		path := loosePath(dir, id)
		if _, err := os.Stat(path); err != nil {
			return nil, err
		}
		cached, _ := decoded.Load(id)
		if o, ok := cached.(plumbing.EncodedObject); ok {
			return o, nil
		}
		o, err := readLoose(path)
		if err != nil {
			return nil, err
		}
		_ = o.Hash() // computed here, so that concurrent readers do not race on it
		decoded.Store(id, o)
		return o, nil
	}
}

func readLoose(path string) (plumbing.EncodedObject, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	content, err := objfile.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	kind, size, err := content.Header()
	if err != nil {
		return nil, err
	}
	o := &plumbing.MemoryObject{}
	o.SetType(kind)
	_, err = io.CopyN(o, content, size)
	return o, errors.Join(err, content.Close())
}
