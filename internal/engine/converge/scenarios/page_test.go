package scenarios

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// A run applies db, which destroys its disk. While it applies web, another run publishes the next document of db.
func TestPageOfAUnitThatRunsTwice(t *testing.T) {
	t.Parallel()
	const (
		publish = "; push; apply -e dev --authored; "
		lost    = "`db` destroyed `disk` (holds data)."
		earlier = "Earlier in this run, `db` destroyed 1 resource, updated 1 resource."
	)
	for name, test := range map[string]struct {
		next, meanwhile, live string
		want                  []string
	}{
		"the second apply succeeds": {next: "release db v3", live: "v3", want: []string{lost}},
		"it creates the disk again": {next: "var dev/db disk 2", live: "v2 disk=2", want: []string{"`db` replaced `disk` (holds data)."}},
		"it fails":                  {next: "release db v3", meanwhile: "break dev/db", live: "v2", want: []string{lost, earlier}},
		"it fails to destroy more": {next: "release db v3", meanwhile: "break dev/db; drift dev/db v2 log=1", live: "v2 log=1",
			want: []string{lost + " `db` was to destroy `log`.", earlier}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := enginetest.New(t)
			w.Do("set dev spec.policy.destroy allow; unit dev/db; unit dev/web; deploy dev")
			w.Do("drift dev/db v1 disk=1; release db v2; release web v2" + publish)
			first := w.Revision("desired/dev")
			w.Do(test.next + publish)
			second := w.Revision("desired/dev")
			w.Remote.SetBranch("gitopsctr/desired/dev", first)
			interfere := sync.OnceFunc(func() {
				w.Remote.SetBranch("gitopsctr/desired/dev", second)
				w.Do(test.meanwhile)
			})
			w.BeforeRequest = func(*http.Request) {
				if w.Live("dev/web") == "v2" {
					interfere()
				}
			}

			request := converge.Request{MaxSteps: 3} // so that each Receipt is pushed at once
			request.Environment = "dev"
			out, err := w.Engine().Converge(t.Context(), request)
			if (err != nil) != (test.meanwhile != "") {
				t.Errorf("unexpected result: %v", err)
			}
			w.Do("live dev/db " + test.live)
			page, err := reporttest.ReadPage(markdown.Comment(out.Run, markdown.Options{}))
			w.Check(err)
			for _, want := range test.want {
				if !strings.Contains(page.Text, want) {
					t.Errorf("want %q in:\n%s", want, page.Text)
				}
			}
		})
	}
}
