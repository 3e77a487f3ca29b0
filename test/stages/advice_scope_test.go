package stages

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// TestAdviceKeepsTheRequest lets holds stop the fix of orders, while a release of billing waits. The person on call pastes the first
// command of the first page, and then repeats the run as that page says. The ledger frees only orders, and judges every job.
func TestAdviceKeepsTheRequest(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	rollBack := func(c *company, target string) { c.approveAll(c.rollBack(target, "orders"), noFault) }
	for name, layout := range map[string]serviceLayout{"Stacks": stackServices, "direct Units": directServices,
		"listed Stacks": stackServices.listed()} {
		start := newCompany(t, layout)
		for _, row := range []struct {
			name, target string
			stop         func(*company, string)
			// freezes is set if billing must stay on hold.
			freezes bool
		}{
			{"freeze", "eu", (*company).freezeAll, true},
			{"freeze of a stage", regionStage, (*company).freezeAll, true},
			{"rollback of a stage", regionStage, rollBack, false},
		} {
			t.Run(name+"/"+row.name, func(t *testing.T) {
				t.Parallel()
				c := start.fork(t, 1)
				row.stop(c, row.target)
				c.merge("orders", "billing")
				c.promote(row.target, "orders")
				afterwards := c.liftAsAdvised(row.target)
				c.approveAll(c.start(afterwards, c.askFor("orders")), noFault)
				c.assertRuns(row.target, "orders", c.newest)
				if row.freezes {
					c.approveAll(c.promote(row.target, "billing"), noFault)
				}
				c.assertRuns(row.target, "billing", 2)
			})
		}
	}
}

// TestStatusLevelsAStage pastes the run that the status of a stage offers for a service whose fix has reached only one member.
func TestStatusLevelsAStage(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices).fork(t, 1)
	differences := func() string {
		c.runJob(c.newRun(formOf("status", "environment="+regionStage), nil), "operation=route", "source-branch=main")
		_, topic, _ := strings.Cut(c.Summary(), "The environments of the stage differ")
		return topic
	}
	c.approveAll(c.rollBack(regionStage, "orders"), noFault)
	c.merge("orders", "billing")
	c.lift("eu")
	c.approveAll(c.promote("eu", "orders"), noFault)
	offer := c.paste(differences())
	c.lift("us")
	c.follow(offer, 3)
	c.assertRuns(regionStage, "orders", 3)
	c.assertRuns(regionStage, "billing", 2)
	if topic := differences(); topic != "" {
		t.Fatalf("the stage is level, but its status says: %s", topic)
	}
}

func (c *company) freezeAll(target string) {
	for _, region := range membersOf(target) {
		c.Do("hold -e " + region + " --reason freeze")
		c.ledger.Hold(region)
	}
}

func (c *company) askFor(service string) asker {
	return func(environment string, _ bool) ledger.Request {
		return c.ledger.Promotion(environment, []string{service}, c.ledger.Services())
	}
}

// liftAsAdvised runs the first advice of the last run, which must be a lift. It returns the form of the run that the page advises next.
func (c *company) liftAsAdvised(target string) (afterwards map[string]string) {
	page := c.pages[slices.IndexFunc(c.pages, pastedCommand.MatchString)]
	read, err := reporttest.ReadPage(page)
	c.Check(err)
	lift, advice := c.paste(page), read.FirstAdvice()
	if lift["operation"] != "lift-hold" || advice.Afterwards == nil {
		c.T.Fatalf("want a lift and a repetition:\n%s", page)
	}
	c.approveAll(c.start(lift, func(string, bool) ledger.Request { return ledger.Request{} }), noFault)
	for _, region := range membersOf(target) {
		c.ledger.Lift(region, "orders")
	}
	read, err = reporttest.ReadPage(c.Summary())
	c.Check(err)
	if next := read.FirstAdvice(); next.Operation != "plan-promotion" || next.Environment != target || !strings.Contains(strings.Join(next.Fields, " "), "orders") {
		c.T.Fatalf("want the page of the lift to advise the promotion of orders first:\n%s", c.Summary())
	}
	return formOf(advice.Afterwards.Operation, append(advice.Afterwards.Fields, "environment="+advice.Afterwards.Environment)...)
}

func (c *company) assertRuns(target, service string, want ledger.Number) {
	c.T.Helper()
	for _, region := range membersOf(target) {
		if live := c.Live(region + "/" + c.layout.units[service][0]); !strings.HasPrefix(live, versionName(want)+" ") {
			c.T.Fatalf("%s runs %s of %s, want %s", region, live, service, versionName(want))
		}
	}
}

var pastedCommand = regexp.MustCompile(`(?m)^ *(gh workflow run .*)$`)

// standInGH accepts only the workflow of a company, and prints the submitted fields.
const standInGH = `#!/bin/sh
[ "$1 $2 $3 $4 $5 $6 $7" = "workflow run gitopsctr.yml --repo acme/shop --ref main" ] || exit 1
shift 7
while [ "$1" = --raw-field ]; do printf '%s\n' "$2"; shift 2; done
[ $# = 0 ]
`

// paste runs the first command of a page in a shell, and returns the form that it submits.
func (c *company) paste(page string) map[string]string {
	c.T.Helper()
	command := pastedCommand.FindStringSubmatch(page)
	if command == nil {
		c.T.Fatalf("the page has no command to paste:\n%s", page)
	}
	program := filepath.Join(c.T.TempDir(), "gh")
	gittest.Write(c.T, program, standInGH)
	shell := exec.CommandContext(c.T.Context(), "sh", "-c", `gh() { sh "$GH" "$@"; }; `+command[1])
	shell.Env = append(os.Environ(), "GH="+program)
	fields, err := shell.Output()
	c.Check(err)
	return formOf("", strings.Split(strings.TrimSpace(string(fields)), "\n")...)
}
