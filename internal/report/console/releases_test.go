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
	prod := report.EnvironmentStatus{Name: "prod", Promotion: &report.PendingPromotion{Source: "dev"}, Units: []report.UnitOverview{
		{Unit: "orders/app", LeftOut: true, Deployed: &report.Deployment{Release: report.ReleaseName{Version: "app:1"}}},
		{Unit: "orders/smoke", LeftOut: true, Deployed: &report.Deployment{}},
	}}
	s := Screen{Width: 100, Brief: true, Now: time.Now()}
	rollback := report.ReleaseRow{Revision: name.Revision, Time: s.Now, State: report.ReleaseLive, Names: []report.ReleaseName{name, name},
		Prefix: "rollback to ", Suffix: ": loses\norders"}
	for _, c := range []struct{ name, got, want string }{
		{"history keeps the reason", s.Releases([]report.ReleaseRow{rollback}, false), `…": loses orders`},
		{"control characters are escaped", s.render(s.status(dev)), `timeout\x1b[2J of`},
		{"a wait names the failure", s.render(s.status(dev)), "waits for orders/app, which failed"},
		{"two environments", s.Overview(report.Overview{dev, dev}), `aaaaaaaaaaaa "Raise the`},
		{"four environments need a second line", s.Overview(report.Overview{dev, dev, dev, dev}), "FAILED\n              \"Raise the"},
		{"a Unit without files", s.Overview(report.Overview{dev}), "orders/smoke  ran"},
		{"a left-out Unit with another release", s.Overview(report.Overview{dev, prod}), "app:1 BEHIND\n"},
		{"a left-out Unit with the same release", s.Overview(report.Overview{dev, prod}), " ran\n"},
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
