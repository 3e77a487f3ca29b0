package drivertest

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// ErrBegan is the error of a RefusingJournal.
var ErrBegan = errors.New("the driver began a change")

// A RefusingJournal stops a driver when it announces its first change.
type RefusingJournal struct{ driver.Journal }

// BeginChange implements driver.Journal.
func (RefusingJournal) BeginChange(context.Context, driver.Change) error { return ErrBegan }
