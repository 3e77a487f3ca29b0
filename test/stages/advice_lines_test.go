package stages

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// A line is a command on a page, with the version that orders runs once it was pasted.
type line struct {
	operation string
	orders    ledger.Number
}

// advisingPages have the kinds of lines. Each starts where orders and billing run v2 in eu, and v3 in the source. Its last job writes the page.
var advisingPages = []struct {
	name  string
	write func(*company)
	lines []line
}{
	{"status", func(c *company) {
		c.runJob(c.newRun(formOf("status", "environment=eu", "service=orders"), nil), "operation=route", "source-branch=main")
	}, []line{{"plan-promotion", 3}}},
	{"drift", func(c *company) {
		unit := "eu/" + c.layout.units["orders"][0]
		_, variables, _ := strings.Cut(c.Live(unit), " ")
		c.Do("drift " + unit + " edited " + variables)
		c.runEventJob("schedule", map[string]any{}, 1, "operation=verify", "environment=eu")
	}, []line{{"reapply", 2}, {"plan-promotion", 3}}},
	{"stopped plan", func(c *company) {
		c.freezeAll("eu")
		c.readPlan("eu", "orders")
	}, []line{{"lift-hold", 2}, {"plan-promotion", 3}}},
	{"stopped release", func(c *company) {
		plan := c.readPlan("eu", "orders")
		c.freezeAll("eu")
		c.release(plan)
	}, []line{{"lift-hold", 2}, {"promote", 3}}},
	{"lift", func(c *company) {
		c.freezeAll("eu")
		c.follow(formOf("lift-hold", "environment=eu", "service=orders"), 2)
	}, []line{{"plan-promotion", 3}}},
	{"failed promotion", func(c *company) {
		c.approveAll(c.promote("eu", "orders"), "break")
	}, []line{{"plan-promotion", 3}, {"rollback", 2}}},
	{"unfinished promotion", func(c *company) {
		c.approveAll(c.promote("eu", "orders"), "break")
		c.runUnattended("schedule", ledger.Request{})
	}, []line{{"converge", 3}, {"rollback", 2}}},
	{"failed rollback", func(c *company) {
		c.approveAll(c.promote("eu", "orders"), noFault)
		c.approveAll(c.rollBack("eu", "orders"), "break")
	}, []line{{"rollback", 2}, {"rollback", 1}}},
}

// TestLinesReleaseNothingUnread pastes all lines of a page about orders in their order, and the ledger judges every job. The seed chooses
// one layout for each page, and the level full takes both.
func TestLinesReleaseNothingUnread(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	starts := []*company{newCompany(t, stackServices), newCompany(t, directServices)}
	random := rand.New(rand.NewPCG(*firstSeed, 0))
	for _, row := range advisingPages {
		for _, layout := range random.Perm(len(starts))[:hosttest.Sized(t, 1, 1, 2)] {
			t.Run(fmt.Sprint(row.name, "/layout=", layout), func(t *testing.T) {
				t.Parallel()
				c := starts[layout].fork(t, *firstSeed)
				c.merge("orders", "billing")
				row.write(c)
				c.pasteAll(c.Summary(), row.lines)
				c.assertRuns("eu", "billing", 2)
			})
		}
	}
}

func (c *company) pasteAll(page string, want []line) {
	commands := pastedCommand.FindAllString(page, -1)
	if len(commands) != len(want) {
		c.T.Fatalf("want the lines %v:\n%s", want, page)
	}
	for i, command := range commands {
		form := c.paste(command)
		if form["operation"] != want[i].operation {
			c.T.Fatalf("want the lines %v:\n%s", want, page)
		}
		c.follow(form, want[i].orders)
		c.assertRuns("eu", "orders", want[i].orders)
	}
}

// follow starts a run, and the release of its plan. The ledger allows changes only to orders, and a promotion only with the ID of a plan.
// restored is the version that a rollback may restore.
func (c *company) follow(form map[string]string, restored ledger.Number) {
	c.approveAll(c.start(form, func(environment string, _ bool) ledger.Request {
		switch operation := form["operation"]; {
		case operation == "promote" && form["id"] != "":
			return c.askFor("orders")(environment, false)
		case operation == "rollback":
			return c.ledger.Rollback(environment, "orders", restored)
		case operation == "converge", operation == "reapply":
			return c.ledger.Converge(environment, "orders")
		}
		return ledger.Request{}
	}), noFault)
	switch form["operation"] {
	case "plan-promotion":
		_, topic, _ := strings.Cut(c.Summary(), "#### Release")
		c.follow(c.paste(topic), restored)
	case "lift-hold":
		for _, region := range membersOf(form["environment"]) {
			c.ledger.Lift(region, "orders")
		}
	}
}

// TestLiftEndsTheRunOfAStage takes the lift from the page of the first member, which was written before the second had its hold.
func TestLiftEndsTheRunOfAStage(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	start := newCompany(t, stackServices)
	for name, place := range map[string]func(*company) []*deployJob{
		"rollback": func(c *company) []*deployJob { return c.rollBack(regionStage, "orders") },
		"hold": func(c *company) []*deployJob {
			form := formOf("hold", "environment="+regionStage, "service=orders", "reason=errors")
			return c.start(form, func(string, bool) ledger.Request { return ledger.Request{} })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := start.fork(t, 1)
			c.approveAll(place(c), noFault)
			page, err := reporttest.ReadPage(c.pages[1])
			c.Check(err)
			if pastedCommand.MatchString(c.pages[1]) {
				t.Errorf("a standing notice has a line:\n%s", page.Text)
			}
			c.Do("hold -e eu --reason freeze; hold -e us --service orders --reason later")
			lift := page.FirstAdvice()
			c.follow(formOf(lift.Operation, append(lift.Fields, "environment="+lift.Environment)...), 0)
			for region, kept := range map[string]string{"eu": "freeze", "us": "later"} {
				if holds := c.At("holds/" + region).Files["hold.json"]; strings.Contains(holds, "errors") || !strings.Contains(holds, kept) {
					t.Errorf("want only the hold %q in %s, got %s after:\n%s", kept, region, holds, page.Text)
				}
			}
		})
	}
}
