//go:build light

package scripts

import (
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

const isLight = true

// TestLightBuild runs the scripts about the limits of the light build.
func TestLightBuild(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	params := scriptParams(t)
	params.Dir = "light"
	testscript.Run(t, params)
}
