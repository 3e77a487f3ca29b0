package terraform

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A waitWatcher notes that a Unit waits.
type waitWatcher struct {
	driver.Scheduler
	waits *bool
}

func (w waitWatcher) Waiting() { *w.waits = true }

func TestAUnitWaitsOnceAResourceChanges(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]bool{
		`aws_db_instance.main: Creating...`:                                  true,
		`module.a["b c"].aws_instance.web[0]: Modifying... [id=i-1]`:         true,
		`aws_instance.web: Destroying... [id=i-1]`:                           true,
		`aws_instance.web (deposed object 1a2b3c4d): Destroying... [id=i-1]`: true,
		`aws_instance.web: Refreshing state... [id=i-1]`:                     false,
		`data.aws_ami.base: Reading...`:                                      false,
		`Acquiring state lock. This may take a few moments...`:               false,
	} {
		got := false
		p := &progress{unit: driver.Unit{Scheduler: waitWatcher{waits: &got}}}
		if _, err := p.Write([]byte(line + "\n")); err != nil || got != want {
			t.Errorf("%s: want waiting %t, got %t, %v", line, want, got, err)
		}
	}
}

func TestAUnitWaitsOnceItsPlanReads(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]bool{
		`module.a["b c"].aws_instance.web[0]: Refreshing state... [id=i-1]`: true,
		`data.aws_ami.base: Reading...`:                                     true,
		`Acquiring state lock. This may take a few moments...`:              false,
		`      + input = "a.b: Reading..."`:                                 false,
	} {
		got := false
		p := planProgress{waitWatcher{waits: &got}}
		if _, err := p.Write([]byte(line + "\n")); err != nil || got != want {
			t.Errorf("%s: want waiting %t, got %t, %v", line, want, got, err)
		}
	}
}
