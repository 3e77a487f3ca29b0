package gitstate_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// No kind of fetch downloads a file again that the checkout has.
func TestDownloadsOmitTheCheckout(t *testing.T) {
	t.Parallel()
	video := make([]byte, 64<<10)
	_, _ = rand.Read(video) // never fails
	for _, byID := range []string{"true", "false"} {
		remote, work := gittest.Bare(t), t.TempDir()
		gittest.Run(t, remote, "config", "uploadpack.allowReachableSHA1InWant", byID)
		gittest.Clone(t, work, remote)
		gittest.Write(t, filepath.Join(work, "video"), string(video))
		var ids []string
		for i := range 4 {
			gittest.Write(t, filepath.Join(work, "n"), fmt.Sprint(i))
			gittest.Commit(t, work, "Change n")
			ids = append(ids, gittest.Run(t, work, "rev-parse", "HEAD"))
		}
		gittest.Run(t, work, "push", "--quiet", "origin", ids[2]+":refs/heads/main", "HEAD:refs/heads/next")
		clone := storetest.ShallowClone(t, remote)

		for name, first := range map[string]func(*storetest.Store) error{
			"commits":  func(*storetest.Store) error { return nil },
			"prefetch": func(s *storetest.Store) error { s.Remote.Prefetch(t.Context(), ids); return nil },
			"branch": func(s *storetest.Store) error {
				_, err := s.Remote.Fetch(t.Context(), "next")
				return err
			},
			"walk through the checkout": func(s *storetest.Store) error {
				return s.History.Walk(t.Context(), ids[3], func(*gitstate.Snapshot) (bool, error) { return true, nil })
			},
			"ancestry without filters": func(s *storetest.Store) error {
				_, err := s.History.IsAncestor(t.Context(), ids[0], ids[3])
				return err
			},
		} {
			t.Run(name+"/byID="+byID, func(t *testing.T) {
				url, sent := serveCounting(t, remote)
				s := storetest.Open(t, gitstate.Options{Workspace: clone, RemoteURL: url, Credentials: tokenFor(url)})
				if err := first(s); err != nil {
					t.Fatal(err)
				}
				for i, id := range ids {
					commit, err := s.SourceSnapshot(t.Context(), id)
					if err != nil {
						t.Fatal(err)
					}
					if files := storetest.Contents(t, commit); files["n"] != fmt.Sprint(i) || files["video"] != string(video) {
						t.Errorf("commit %d has the wrong files", i)
					}
				}
				if got := sent.Load(); got >= int64(len(video)) {
					t.Errorf("want less than the %d bytes of the unchanged file, got %d", len(video), got)
				}
			})
		}
	}
}

// A server that serves only the heads of its branches sends no other branch for the history of one.
func TestHeaderInFetchesOneBranch(t *testing.T) {
	t.Parallel()
	remote, work := gittest.Bare(t), t.TempDir()
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "false")
	gittest.Clone(t, work, remote)
	video := make([]byte, 64<<10)
	_, _ = rand.Read(video) // never fails
	var ids []string
	for i, content := range []string{"first", "second", string(video)} {
		gittest.Write(t, filepath.Join(work, "file"), content)
		gittest.Commit(t, work, fmt.Sprint("Change ", i))
		ids = append(ids, gittest.Run(t, work, "rev-parse", "HEAD"))
	}
	gittest.Run(t, work, "push", "--quiet", "origin", ids[1]+":refs/heads/main", "HEAD:refs/heads/other")
	url, sent := serveCounting(t, remote)
	s := storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote), RemoteURL: url, Credentials: tokenFor(url)})

	header, err := s.History.HeaderIn(t.Context(), ids[1], ids[0])
	if err != nil || header.Message != "Change 0\n" {
		t.Fatalf("want the first commit, got %+v, %v", header, err)
	}
	if got := sent.Load(); got >= int64(len(video)) {
		t.Errorf("want less than the %d bytes of the other branch, got %d", len(video), got)
	}
}

// A server may require multi_ack, as Azure Repos does, or accept only commits in have lines.
func TestDownloadsFromStricterServers(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 4)
	clone := storetest.ShallowClone(t, remote)
	tree := gittest.Run(t, remote, "rev-parse", "main^{tree}")
	hasTree := func(request string) bool { return strings.Contains(request, "have "+tree) }
	for name, c := range map[string]struct {
		refuses         func(request string) bool
		status, refused int
	}{
		"multi_ack":           {func(request string) bool { return !strings.Contains(request, "multi_ack") }, http.StatusBadRequest, 0},
		"trees are refused":   {hasTree, http.StatusBadRequest, 1},
		"trees cause a crash": {hasTree, http.StatusInternalServerError, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var refused atomic.Int32
			url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				body, _ := io.ReadAll(r.Body) // the server refuses an incomplete one
				r.Body = io.NopCloser(bytes.NewReader(body))
				if r.Method == http.MethodPost && c.refuses(string(body)) {
					refused.Add(1)
					http.Error(w, "unsupported request", c.status)
					return
				}
				next.ServeHTTP(w, r)
			})
			s := storetest.Open(t, gitstate.Options{Workspace: clone, RemoteURL: url, Credentials: tokenFor(url)})
			for i, id := range ids {
				commit, err := s.SourceSnapshot(t.Context(), id)
				if err != nil {
					t.Fatal(err)
				}
				if files := storetest.Contents(t, commit); files["n"] != fmt.Sprintln(i) || files["dir/stable"] != "stable\n" {
					t.Errorf("commit %d has the files %q", i, files)
				}
			}
			if got := int(refused.Load()); got != c.refused {
				t.Errorf("want %d refused requests, got %d", c.refused, got)
			}
		})
	}
}

// serveCounting serves a repository, and counts the bytes of the responses.
func serveCounting(t *testing.T, remote string) (url string, sent *atomic.Int64) {
	t.Helper()
	sent = &atomic.Int64{}
	return serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		response := httptest.NewRecorder()
		next.ServeHTTP(response, r)
		sent.Add(int64(response.Body.Len()))
		w.Header().Set("Content-Type", response.Header().Get("Content-Type"))
		w.WriteHeader(response.Code)
		_, _ = response.Body.WriteTo(w)
	}), sent
}
