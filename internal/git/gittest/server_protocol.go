package gittest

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

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/format/pktline"
	"github.com/go-git/go-git/v5/plumbing/hash"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// ServeHTTP implements the smart HTTP protocol, at any path.
func (s *Server) ServeHTTP(out http.ResponseWriter, req *http.Request) {
	contentType, body, err := s.answer(req)
	if err != nil {
		http.Error(out, err.Error(), http.StatusNotFound)
		return
	}
	out.Header().Set("Content-Type", contentType)
	_, _ = bytes.NewReader(body).WriteTo(out) // a cancelled client does not wait for it
}

// IsPush reports whether a request may move a branch.
func IsPush(req *http.Request) bool { return strings.HasSuffix(req.URL.Path, "/git-receive-pack") }

// answer handles one request and returns the content type and body of the response.
func (s *Server) answer(req *http.Request) (contentType string, body []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out packets
	switch service := req.URL.Query().Get("service"); {
	case service != "":
		contentType = "application/x-" + service + "-advertisement"
		s.advertise(&out, service)
	case IsPush(req):
		contentType, err = "application/x-git-receive-pack-result", s.receive(&out, req.Body)
	default:
		contentType, err = "application/x-git-upload-pack-result", s.upload(&out, req.Body)
	}
	return contentType, out.Bytes(), err
}

type packets struct{ bytes.Buffer }

func (p *packets) line(text string) { fmt.Fprintf(&p.Buffer, "%04x%s\n", len(text)+5, text) }
func (p *packets) flush()           { p.WriteString("0000") }

func (s *Server) advertise(out *packets, service string) {
	capabilities := "\x00report-status delete-refs atomic shallow allow-reachable-sha1-in-want symref=HEAD:" + s.head
	out.line("# service=" + service)
	out.flush()
	if head, ok := s.refs[s.head]; ok {
		out.line(head.String() + " HEAD" + capabilities)
	} else {
		out.line(plumbing.ZeroHash.String() + " capabilities^{}" + capabilities)
	}
	for _, ref := range slices.Sorted(maps.Keys(s.refs)) {
		out.line(s.refs[ref].String() + " " + ref)
	}
	out.flush()
}

// receive applies all commands of a push or none.
func (s *Server) receive(out *packets, body io.Reader) error {
	updates, stale := map[string]plumbing.Hash{}, ""
	for lines := pktline.NewScanner(body); lines.Scan() && len(lines.Bytes()) > 0; {
		command, _, _ := strings.Cut(string(lines.Bytes()), "\x00")
		if f := strings.Fields(command); len(f) == 3 {
			updates[f[2]] = plumbing.NewHash(f[1])
			if s.refs[f[2]].String() != f[0] {
				stale = fmt.Sprintf("cannot lock ref '%s': is at %s but expected %s", f[2], s.refs[f[2]], f[0])
			}
		}
	}
	pack, err := io.ReadAll(body)
	if err == nil && len(pack) > 0 {
		err = packfile.UpdateObjectStorage(s.objects, bytes.NewReader(pack))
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
		if s.refs[ref] = id; id.IsZero() {
			delete(s.refs, ref)
		}
	}
	out.flush()
	return nil
}

// upload sends the wanted commits down to the requested depth. It ignores what the client already has.
func (s *Server) upload(out *packets, body io.Reader) (err error) {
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
			if send[id] {
				continue
			}
			commit, err := object.GetCommit(s.objects, id)
			if errors.Is(err, plumbing.ErrObjectNotFound) {
				out.Reset()
				out.line("ERR upload-pack: not our ref " + id.String())
				return nil
			}
			if err != nil {
				return err
			}
			send[id] = true
			if err := s.addTree(send, commit.TreeHash); err != nil {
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
	return s.writePack(&out.Buffer, send)
}

func (s *Server) addTree(send map[plumbing.Hash]bool, id plumbing.Hash) error {
	if send[id] {
		return nil
	}
	send[id] = true
	tree, err := object.GetTree(s.objects, id)
	if err != nil {
		return err
	}
	for _, entry := range tree.Entries {
		if entry.Mode == filemode.Submodule {
			continue
		}
		if entry.Mode.IsFile() {
			send[entry.Hash] = true
		} else if err := s.addTree(send, entry.Hash); err != nil {
			return err
		}
	}
	return nil
}

// writePack encodes each object once, however often it is fetched.
func (s *Server) writePack(out *bytes.Buffer, ids map[plumbing.Hash]bool) error {
	var entries []byte
	var count uint32
	for id := range ids {
		if s.packed[id] == nil {
			if err := s.pack(id); err != nil {
				return err
			}
		}
		entries = append(entries, s.packed[id]...)
		count++
	}
	pack := append(binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), count), entries...)
	sum := hash.New(hash.CryptoType)
	_, err := sum.Write(pack)
	out.Write(sum.Sum(pack))
	return err
}

func (s *Server) pack(id plumbing.Hash) error {
	o, err := s.objects.EncodedObject(plumbing.AnyObject, id)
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
	err = deflate(&entry, "", o)
	s.packed[id] = entry.Bytes()
	return err
}

// deflaters are reused, because each allocates about a megabyte.
var deflaters = sync.Pool{New: func() any {
	w, _ := zlib.NewWriterLevel(nil, zlib.NoCompression) // the level is valid
	return w
}}

// deflate writes a header and an object's content as one zlib stream.
func deflate(out io.Writer, header string, o plumbing.EncodedObject) error {
	content, err := o.Reader()
	if err != nil {
		return err
	}
	w, _ := deflaters.Get().(*zlib.Writer)
	defer deflaters.Put(w)
	w.Reset(out)
	_, err = io.Copy(w, io.MultiReader(strings.NewReader(header), content))
	return errors.Join(err, w.Close(), content.Close())
}
