package faults

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// An operation is one sort of request that Git's HTTP protocol has.
type operation string

// A fetch is the first two, a push the last two.
const (
	readRefs operation = "read refs"
	download operation = "download"
	pushRefs operation = "push: read refs"
	push     operation = "push"
	// record is a push of the observed branch that has attempt records and no evidence. It may take leases too.
	record operation = "push: attempt record"
	// question is a push that cannot succeed: it asks whether one would be let through.
	question operation = "push: question"
)

// A call is one request to the remote.
type call struct {
	operation operation
	refs      []string // the short names of the refs that a push moves
	body      []byte
}

// A fault happens at one request.
type fault struct {
	on  operation
	ref string // that a push moves, "" for any
	nth int    // of those requests, counted from 1; 0 is every one
	// behind counts only requests that arrive when this many pushes of the observed branch have been carried out: what a run
	// does beside the push of a Receipt comes in no certain order.
	behind int
	do     mishap
}

// A mishap answers a request in place of Git's server, which is next.
type mishap func(w http.ResponseWriter, r *http.Request, next http.Handler)

// A remote serves one bare repository with Git's own HTTP server, and fails as it is told.
type remote struct {
	url string

	mu     sync.Mutex
	faults []fault
	seen   map[string]int // requests since the last disturb, by operation and, for pushes, by operation and ref
	late   map[int]int    // requests that a fault, by its place, has counted behind its pushes
	proven int            // pushes of the observed branch that were carried out since the last disturb
	pushes map[string]int // pushes ever, by ref
	moved  []string       // the refs of each push since the last disturb, joined by spaces
}

func newRemote(t *testing.T, bare string) *remote {
	t.Helper()
	path, err := exec.Command("git", "--exec-path").Output()
	if err != nil {
		t.Fatal(err)
	}
	gittest.Run(t, bare, "config", "http.receivepack", "true")
	backend := &cgi.Handler{
		Path:   filepath.Join(strings.TrimSpace(string(path)), "git-http-backend"),
		Env:    []string{"GIT_PROJECT_ROOT=" + filepath.Dir(bare), "GIT_HTTP_EXPORT_ALL=1", "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL=/dev/null"},
		Stderr: io.Discard,
		Logger: log.New(io.Discard, "", 0),
	}
	m := &remote{seen: map[string]int{}, pushes: map[string]int{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, err := callOf(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if do := m.mishapFor(c); do != nil {
			do(w, r, backend)
			return
		}
		backend.ServeHTTP(w, r)
		m.carriedOut(c)
	}))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	m.url = server.URL + "/" + filepath.Base(bare)
	return m
}

// disturb sets what goes wrong from now on; without arguments nothing does.
func (m *remote) disturb(faults ...fault) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.faults, m.seen, m.late, m.proven, m.moved = faults, map[string]int{}, map[int]int{}, 0, nil
}

func (m *remote) carriedOut(c call) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if c.operation == push && slices.Contains(c.refs, observedRef) {
		m.proven++
	}
}

// pushesOf is how often anybody pushed a ref so far.
func (m *remote) pushesOf(ref string) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.pushes[ref]
}

// pushed lists the refs that each push since the last disturb moved.
func (m *remote) pushed() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.moved)
}

func (m *remote) mishapFor(c call) mishap {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seen[string(c.operation)]++
	if c.operation == push || c.operation == record {
		m.moved = append(m.moved, strings.Join(c.refs, " "))
	}
	for _, ref := range c.refs {
		m.seen[string(c.operation)+" "+ref]++
		if c.operation == push || c.operation == record {
			m.pushes[ref]++
		}
	}
	for i, f := range m.faults {
		count := m.seen[string(f.on)]
		if f.ref != "" {
			if !slices.Contains(c.refs, f.ref) {
				continue
			}
			count = m.seen[string(f.on)+" "+f.ref]
		}
		if f.behind > 0 {
			if f.on != c.operation || m.proven < f.behind {
				continue
			}
			m.late[i]++
			count = m.late[i]
		}
		if f.on == c.operation && (f.nth == 0 || f.nth == count) {
			return f.do
		}
	}
	return nil
}

// callOf reads what a request is for. The request can be served afterwards.
func callOf(r *http.Request) (call, error) {
	c := call{operation: readRefs}
	receive := strings.HasSuffix(r.URL.Path, "/git-receive-pack") || r.URL.Query().Get("service") == "git-receive-pack"
	switch {
	case r.Method == http.MethodPost && receive:
		c.operation = push
	case r.Method == http.MethodPost:
		c.operation = download
	case receive:
		c.operation = pushRefs
	}
	var err error
	if c.body, err = io.ReadAll(r.Body); err != nil {
		return call{}, err
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(c.body)), int64(len(c.body))
	if c.operation == push {
		c.refs, err = movedRefs(c.body)
		if bytes.Contains(c.body, []byte("PACK\x00\x00\x00\x02\x00\x00\x00\x00")) { // of no objects
			c.operation = question
		} else if slices.Contains(c.refs, observedRef) && onlyAttempts(c.body) {
			c.operation = record
		}
	}
	return c, err
}

var attemptCommit = regexp.MustCompile(`\n\n(Start|Record unsuccessful|Record attempts|Acquire effect lease) `)

// onlyAttempts reports whether every commit of a push writes attempt records or takes a lease.
func onlyAttempts(body []byte) bool {
	pack := packfile.NewScanner(bytes.NewReader(body[max(0, bytes.Index(body, []byte("PACK"))):]))
	_, count, err := pack.Header()
	for range count {
		var content bytes.Buffer
		header, err := pack.NextObjectHeader()
		if err == nil {
			_, _, err = pack.NextObject(&content)
		}
		if err != nil || header.Type == plumbing.CommitObject && !attemptCommit.Match(content.Bytes()) {
			return false
		}
	}
	return err == nil
}

// movedRefs reads the commands at the begin of a push: packets of "OLD NEW REF", the first one with capabilities after a
// zero byte, up to a flush packet.
func movedRefs(body []byte) ([]string, error) {
	var refs []string
	for {
		if len(body) < 4 {
			return nil, fmt.Errorf("the push ends in its commands")
		}
		size, err := strconv.ParseUint(string(body[:4]), 16, 16)
		if err != nil || int(size) > len(body) {
			return nil, fmt.Errorf("the push has a bad packet: %q", body[:4])
		}
		if size < 4 {
			return refs, nil
		}
		line, _, _ := strings.Cut(string(body[4:size]), "\x00")
		if fields := strings.Fields(line); len(fields) == 3 && (len(refs) == 0 || fields[0] != fields[1]) { // further ones may be pins
			refs = append(refs, strings.TrimPrefix(fields[2], "refs/heads/"))
		}
		body = body[size:]
	}
}
