package command

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Programs implements driver.ProgramLister.
func (*Driver) Programs(subject driver.Subject) driver.Programs {
	c := document.As[spec](subject.Spec).Commands
	return driver.Programs{Scripts: slices.DeleteFunc([]string{c.Apply, c.Plan, c.Verify, c.Destroy}, func(script string) bool { return script == "" })}
}
