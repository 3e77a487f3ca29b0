package desired

import (
	"context"
	"errors"
	"testing"
)

// An interrupted rendering has no place in the Unit's document.
func TestErrorWithoutAPlaceNamesTheUnit(t *testing.T) {
	t.Parallel()
	const want = "Unit site: context canceled"
	err := (&unitInput{name: "site"}).locate(context.Canceled)
	if !errors.Is(err, context.Canceled) || err.Error() != want {
		t.Errorf("want the error %q, got %v", want, err)
	}
}
