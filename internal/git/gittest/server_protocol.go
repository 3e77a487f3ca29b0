package gittest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/plumbing/format/pktline"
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
	var wants []plumbing.Hash
	depth := 0
	for lines := pktline.NewScanner(body); lines.Scan(); {
		switch f := strings.Fields(string(lines.Bytes())); {
		case len(f) < 2:
		case f[0] == "want":
			wants = append(wants, plumbing.NewHash(f[1]))
		case f[0] == "deepen":
			if depth, err = strconv.Atoi(f[1]); err != nil {
				return err
			}
		}
	}
	send := newObjectSet(s.read)
	boundary, err := send.addHistory(wants, depth)
	if missing, ok := errors.AsType[missingCommitError](err); ok {
		out.line("ERR upload-pack: not our ref " + missing.id.String())
		return nil
	}
	if err != nil {
		return err
	}
	for _, id := range boundary {
		out.line("shallow " + id.String())
	}
	if depth > 0 {
		out.flush()
	}
	out.line("NAK")
	return writePack(&out.Buffer, send.ids, s.packEntry)
}

func (s *Server) read(id plumbing.Hash) (plumbing.EncodedObject, error) {
	return s.objects.EncodedObject(plumbing.AnyObject, id)
}

// packEntry encodes each object once, however often it is fetched.
func (s *Server) packEntry(id plumbing.Hash) (entry []byte, err error) {
	if s.packed[id] == nil {
		s.packed[id], err = objectReader(s.read).packEntry(id)
	}
	return s.packed[id], err
}
