package console

import (
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

func TestReleaseNamesFitTheScreen(t *testing.T) {
	t.Parallel()
	name := report.ReleaseName{Revision: strings.Repeat("a", 40), Subject: "Raise the timeout\x1b[2J of the checkout, which is slow on Mondays and on Fridays"}
	dev := report.EnvironmentStatus{Name: "dev", Units: []report.UnitOverview{
		{Unit: "orders/app", State: report.Ready, Flags: []report.Flag{report.FlagFailed}, Deployed: &report.Deployment{Version: "old", Release: name}},
		{Unit: "orders/smoke", State: report.Wait, Deployed: &report.Deployment{}, Details: []report.Detail{{Kind: "reason", Text: "receipt is stale: orders/app", Reason: reason.Parse("receipt is stale: orders/app")}}},
	}}
	change := report.Change{Commit: name.Revision, Title: name.Subject,
		Places: []report.Place{{Service: "orders", Environment: "dev", State: report.ChangeWaiting}}}
	changes := report.Changes{Commits: []report.Change{change}, Environments: []string{"dev", "staging", "prod-eu", "prod-us"}}
	for i, environment := range changes.Environments {
		runs := []report.Change{change, change}[:2-i/3]
		changes.Cells = append(changes.Cells, report.Cell{Service: "orders", Environment: environment, Runs: runs, Flag: report.FlagBehind})
	}
	s := Screen{Width: 100, Brief: true, Now: time.Now()}
	rollback := report.ReleaseRow{Revision: name.Revision, Time: s.Now, State: report.ReleaseLive, Names: []report.ReleaseName{name, name},
		Prefix: "rollback to ", Suffix: ": loses\norders"}
	for _, c := range []struct{ name, got, want string }{
		{"history keeps the reason", s.Releases([]report.ReleaseRow{rollback}, false), `…": loses orders`},
		{"control characters are escaped", s.render(s.status(dev)), `timeout\x1b[2J of`},
		{"a wait names the failure", s.render(s.status(dev)), "waits for orders/app, which failed"},
		{"shorter commits keep four environments in one table", s.Changes(changes, nil), "PROD-US\norders   aaaaaaa+aaaaaaa BEHIND"},
		{"the title of a change is escaped", s.Changes(changes, nil), `timeout\x1b[2J of`},
		{"a pipe keeps the version", Screen{}.Overview(report.Overview{dev}), "orders/app    old FAILED"},
	} {
		if !strings.Contains(c.got, c.want) {
			t.Errorf("%s: want %q in\n%s", c.name, c.want, c.got)
		}
		for line := range strings.SplitSeq(c.got, "\n") {
			if sanitize.Width(line) > s.Width {
				t.Errorf("%s: want at most %d columns, got %q", c.name, s.Width, line)
			}
		}
	}
}

func TestWideSubjectsLineUp(t *testing.T) {
	t.Parallel()
	dev := report.EnvironmentStatus{Name: "dev"}
	for unit, subject := range map[string]string{"a": `Revert "a\b"`, "b": "注文を直す", "c": "👩\u200d💻 ship", "d": strings.Repeat("長", 30)} {
		dev.Units = append(dev.Units, report.UnitOverview{Unit: unit, State: report.Clean,
			Deployed: &report.Deployment{Release: report.ReleaseName{Revision: "1234", Subject: subject}}})
	}
	const want = "STATE  UNIT  RELEASE               LAST RUN\n" +
		`CLEAN  a     1234 "Revert "a\b""   -` + "\n" +
		"CLEAN  b     1234 \"注文を直す\"     -\n" +
		"CLEAN  c     1234 \"👩\u200d💻 ship\"        -\n" +
		"CLEAN  d     1234 \"長長長長長長…\"  -\n\n"
	s := Screen{Width: 43, Brief: true}
	if got := s.render(s.status(dev)); got != want {
		t.Errorf("want\n%s\ngot\n%s", want, got)
	}
}
