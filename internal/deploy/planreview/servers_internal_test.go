package planreview

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

func TestAdviceForStatelessServers(t *testing.T) {
	t.Parallel()
	server := changeset.Resource{Type: "aws_instance", Action: changeset.Replace, HoldsData: true, Server: true}
	stranded := server
	stranded.Stranded = "it was imported"
	database := changeset.Resource{Type: "aws_db_instance", Action: changeset.Replace, HoldsData: true}
	for name, c := range map[string]struct {
		lost       []changeset.Resource
		disposable []string
		want       string
	}{
		"two servers":           {lost: []changeset.Resource{server, server}, want: "aws_instance"},
		"beside a database":     {lost: []changeset.Resource{database, server}, want: "aws_instance"},
		"beside the other list": {lost: []changeset.Resource{server}, disposable: []string{"Job"}, want: "Job, aws_instance"},
		"only a database":       {lost: []changeset.Resource{database}},
		"a stranded server":     {lost: []changeset.Resource{stranded}},
	} {
		r := &Reviewer{policy: Policy{Disposable: c.disposable}}
		_, line, _ := strings.Cut(strings.Join(r.serverAdvice(loss{resources: c.lost}), ""), "disposable: [")
		if got, _, _ := strings.Cut(line, "]"); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
