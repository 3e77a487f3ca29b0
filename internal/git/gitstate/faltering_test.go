package gitstate_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/go-git/go-git/v5/plumbing/protocol/packp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// serveRefusing serves a repository, and refuses the pushes that refuses selects by their number of refs. The last ref gets the reason.
func serveRefusing(t *testing.T, remote, reason string, refuses func(refs int) bool) (url string) {
	t.Helper()
	packet := func(text string) string { return fmt.Sprintf("%04x%s", len(text)+4, text) }
	return serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		body, _ := io.ReadAll(r.Body) // the server refuses an incomplete one
		r.Body = io.NopCloser(bytes.NewReader(body))
		push := packp.NewReferenceUpdateRequest()
		if !strings.HasSuffix(r.URL.Path, "git-receive-pack") || push.Decode(bytes.NewReader(body)) != nil || !refuses(len(push.Commands)) {
			next.ServeHTTP(w, r)
			return
		}
		report := packet("unpack ok\n")
		for i, c := range push.Commands {
			status := "atomic push failure"
			if i == len(push.Commands)-1 {
				status = reason
			}
			report += packet(fmt.Sprintf("ng %s %s\n", c.Name, status))
		}
		w.Header().Set("Content-Type", "application/x-git-receive-pack-result")
		_, _ = io.WriteString(w, packet("\x01"+report+"0000")+"0000")
	})
}

func TestAFalteringServerIsTriedAgain(t *testing.T) {
	t.Parallel()
	const slowSearch = "Unable to determine if workflow can be created or updated due to timeout; `workflows` scope may be required."
	for name, c := range map[string]struct {
		reason string
		// The server refuses the first pushes, and all pushes of more than maxRefs.
		pushes, maxRefs int
		candidate       bool
		want            string
	}{
		"a failure":                   {reason: "failure", pushes: 5, maxRefs: 3, want: "b lock"},
		"a slow search":               {reason: slowSearch, pushes: 4, maxRefs: 3, want: "b lock pin"},
		"a candidate":                 {reason: "failure", pushes: 4, maxRefs: 3, candidate: true, want: "b lock pin"},
		"a search that is never done": {reason: slowSearch, maxRefs: 2, want: "b lock"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			var pushes atomic.Int32
			url := serveRefusing(t, remote, c.reason, func(refs int) bool { return int(pushes.Add(1)) <= c.pushes || refs > c.maxRefs })
			s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
			s.Publisher.SetAdditionalRefs("b", func(_ context.Context, head *gitstate.Snapshot) (gitstate.AdditionalRefs, error) {
				refs := []gitstate.RefUpdate{{Ref: "lock", New: head.Revision()}, {Ref: "pin", New: head.Revision()}}
				return gitstate.AdditionalRefs{Updates: refs, Fallbacks: [][]gitstate.RefUpdate{refs[:1]}}, nil
			})

			files := map[string]string{"f": "1"}
			if !c.candidate {
				storetest.Publish(t, s, "b", "m", files)
			} else if _, err := s.Publisher.Publish(t.Context(), "b", next(t, s, gitstate.EmptySnapshot(), files).Revision(), ""); err != nil {
				t.Fatal(err)
			}

			if got := strings.Fields(gittest.Run(t, remote, "for-each-ref", "--format=%(refname:short)")); strings.Join(got, " ") != c.want {
				t.Errorf("want the branches %s, got %s", c.want, got)
			}
		})
	}
}
