package scenarios

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

func TestAFailedFetchIsNoVerdictOnAPlan(t *testing.T) {
	start := enginetest.New(t)
	start.Do(`unit dev/db; unit prod/db; push; checkout side main; write notes.txt side; deploy dev; promote -e prod; deploy prod
		checkout main; var prod/db size 9; push; mark read HEAD; var prod/db size 10; push`)
	read := dispatch.NewPlanID(start.Revision("desired/dev"), start.Revision("read"), nil)
	for name, unreachable := range map[string]string{"the documents of the plan": "", "those of the last promotion": start.Revision("side")} {
		t.Run(name, func(t *testing.T) {
			w := start.Fork(t)
			w.Check(os.RemoveAll(filepath.Join(w.Dir, ".git", "objects"))) // the clone gets only the head, as in a job
			w.Do("checkout main")
			w.BeforeRequest = func(r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				r.Body = io.NopCloser(bytes.NewReader(body))
				if bytes.Contains(body, []byte("want "+unreachable)) {
					r.Body = http.NoBody // the remote refuses it
				}
			}
			_, err := w.Engine().Promote(t.Context(), promote.Request{To: "prod", Read: read, Dry: true})
			if !errors.As(err, new(*transport.FetchError)) || strings.Contains(err.Error(), "withdrawn") {
				t.Errorf("want the error of the fetch, got %v", err)
			}
		})
	}
}
