package model

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/format/pktline"
	"github.com/go-git/go-git/v5/plumbing/hash"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/memory"
)

// A remote is a Git repository in memory that speaks the smart HTTP protocol. A sequence makes hundreds of requests, and
// a Git process for each would dominate its cost. go-git's own server has neither compare-and-swap nor shallow fetches.
type remote struct {
	mu      sync.Mutex
	objects *memory.Storage
	refs    map[string]plumbing.Hash
	packed  map[plumbing.Hash][]byte // cached pack entries
	zlib    *zlib.Writer
}

func newRemote() *remote {
	return &remote{objects: memory.NewStorage(), refs: map[string]plumbing.Hash{}, packed: map[plumbing.Hash][]byte{},
		zlib: zlib.NewWriter(nil)}
}

// branches returns the heads by short name.
func (r *remote) branches() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := map[string]string{}
	for ref, id := range r.refs {
		out[strings.TrimPrefix(ref, "refs/heads/")] = id.String()
	}
	return out
}

// set moves a branch without any check, as a forge does.
func (r *remote) set(branch, revision string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refs["refs/heads/"+branch] = plumbing.NewHash(revision)
}

// export copies one commit with its files into a Git directory.
func (r *remote) export(revision, dir string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	commit, err := object.GetCommit(r.objects, plumbing.NewHash(revision))
	if err != nil {
		return err
	}
	ids, clone := map[plumbing.Hash]bool{commit.Hash: true}, filesystem.NewStorage(osfs.New(dir), cache.NewObjectLRUDefault())
	err = r.addTree(ids, commit.TreeHash)
	for id := range ids {
		if err == nil && clone.HasEncodedObject(id) != nil {
			_, err = clone.SetEncodedObject(r.objects.Objects[id])
		}
	}
	return err
}

func isPush(req *http.Request) bool { return strings.HasSuffix(req.URL.Path, "/git-receive-pack") }

// answer handles one request and returns the content type and body of the response.
func (r *remote) answer(req *http.Request) (contentType string, body []byte, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out packets
	switch service := req.URL.Query().Get("service"); {
	case service != "":
		contentType = "application/x-" + service + "-advertisement"
		r.advertise(&out, service)
	case isPush(req):
		contentType, err = "application/x-git-receive-pack-result", r.receive(&out, req.Body)
	default:
		contentType, err = "application/x-git-upload-pack-result", r.upload(&out, req.Body)
	}
	return contentType, out.Bytes(), err
}

type packets struct{ bytes.Buffer }

func (p *packets) line(text string) { fmt.Fprintf(&p.Buffer, "%04x%s\n", len(text)+5, text) }
func (p *packets) flush()           { p.WriteString("0000") }

func (r *remote) advertise(out *packets, service string) {
	const capabilities = "\x00report-status delete-refs atomic shallow allow-reachable-sha1-in-want symref=HEAD:refs/heads/main"
	out.line("# service=" + service)
	out.flush()
	if head, ok := r.refs["refs/heads/main"]; ok {
		out.line(head.String() + " HEAD" + capabilities)
	} else {
		out.line(plumbing.ZeroHash.String() + " capabilities^{}" + capabilities)
	}
	for _, ref := range slices.Sorted(maps.Keys(r.refs)) {
		out.line(r.refs[ref].String() + " " + ref)
	}
	out.flush()
}

// receive applies all commands of a push or none.
func (r *remote) receive(out *packets, body io.Reader) error {
	updates, stale := map[string]plumbing.Hash{}, ""
	for lines := pktline.NewScanner(body); lines.Scan() && len(lines.Bytes()) > 0; {
		command, _, _ := strings.Cut(string(lines.Bytes()), "\x00")
		if f := strings.Fields(command); len(f) == 3 {
			updates[f[2]] = plumbing.NewHash(f[1])
			if r.refs[f[2]].String() != f[0] {
				stale = fmt.Sprintf("cannot lock ref '%s': is at %s but expected %s", f[2], r.refs[f[2]], f[0])
			}
		}
	}
	pack, err := io.ReadAll(body)
	if err == nil && len(pack) > 0 {
		err = packfile.UpdateObjectStorage(r.objects, bytes.NewReader(pack))
	}
	if err != nil {
		return err
	}
	out.line("unpack ok")
	for ref, id := range updates {
		if stale != "" {
			out.line("ng " + ref + " " + stale)
			continue
		}
		out.line("ok " + ref)
		if r.refs[ref] = id; id.IsZero() {
			delete(r.refs, ref)
		}
	}
	out.flush()
	return nil
}

// upload sends the wanted commits down to the requested depth. It ignores what the client already has.
func (r *remote) upload(out *packets, body io.Reader) (err error) {
	var level []plumbing.Hash
	depth := 0
	for lines := pktline.NewScanner(body); lines.Scan(); {
		switch f := strings.Fields(string(lines.Bytes())); {
		case len(f) < 2:
		case f[0] == "want":
			level = append(level, plumbing.NewHash(f[1]))
		case f[0] == "deepen":
			if depth, err = strconv.Atoi(f[1]); err != nil {
				return err
			}
		}
	}
	send := map[plumbing.Hash]bool{}
	for n := 1; len(level) > 0; n++ {
		var parents []plumbing.Hash
		for _, id := range level {
			commit, err := object.GetCommit(r.objects, id)
			if err != nil {
				return err
			}
			send[id] = true
			if err := r.addTree(send, commit.TreeHash); err != nil {
				return err
			}
			if n == depth {
				out.line("shallow " + id.String())
			} else {
				parents = append(parents, commit.ParentHashes...)
			}
		}
		level = parents
	}
	if depth > 0 {
		out.flush()
	}
	out.line("NAK")
	return r.writePack(&out.Buffer, send)
}

func (r *remote) addTree(send map[plumbing.Hash]bool, id plumbing.Hash) error {
	if send[id] {
		return nil
	}
	send[id] = true
	tree, err := object.GetTree(r.objects, id)
	if err != nil {
		return err
	}
	for _, entry := range tree.Entries {
		if entry.Mode.IsFile() {
			send[entry.Hash] = true
		} else if err := r.addTree(send, entry.Hash); err != nil {
			return err
		}
	}
	return nil
}

// writePack compresses each object once, however often it is fetched.
func (r *remote) writePack(out *bytes.Buffer, ids map[plumbing.Hash]bool) error {
	var entries []byte
	var count uint32
	for id := range ids {
		if r.packed[id] == nil {
			if err := r.pack(id); err != nil {
				return err
			}
		}
		entries = append(entries, r.packed[id]...)
		count++
	}
	pack := append(binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), count), entries...)
	sum := hash.New(hash.CryptoType)
	_, err := sum.Write(pack)
	out.Write(sum.Sum(pack))
	return err
}

func (r *remote) pack(id plumbing.Hash) error {
	o, err := r.objects.EncodedObject(plumbing.AnyObject, id)
	if err != nil {
		return err
	}
	content, err := o.Reader()
	if err != nil {
		return err
	}
	var entry bytes.Buffer
	next := byte(o.Type()&7)<<4 | byte(o.Size()&15)
	for size := o.Size() >> 4; size > 0; size >>= 7 {
		entry.WriteByte(next | 0x80)
		next = byte(size & 0x7f)
	}
	entry.WriteByte(next)
	r.zlib.Reset(&entry)
	_, err = io.Copy(r.zlib, content)
	err = errors.Join(err, r.zlib.Close(), content.Close())
	r.packed[id] = entry.Bytes()
	return err
}
