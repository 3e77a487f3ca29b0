//go:build light

package scripts

import (
	"errors"
	"os/exec"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

const isLight = true

// TestLightBuild runs the scripts about the limits of the light build. They may run the go command, with the caller's caches.
func TestLightBuild(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	params := scriptParams(t)
	params.Dir = "light"
	setup := params.Setup
	params.Setup = func(env *testscript.Env) error {
		names := []string{"GOCACHE", "GOMODCACHE", "GOFLAGS"}
		values, err := exec.CommandContext(t.Context(), "go", append([]string{"env"}, names...)...).Output()
		for i, value := range strings.Split(strings.TrimSuffix(string(values), "\n"), "\n") {
			env.Setenv(names[i], value)
		}
		return errors.Join(err, setup(env))
	}
	testscript.Run(t, params)
}
