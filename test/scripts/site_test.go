//go:build !light

package scripts

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestSites runs the scripts in sites, with the servers of the frontend's contract fixture and the build tools of the bundle's.
func TestSites(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	scripts, err := filepath.Glob("sites/*.txtar")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, script := range scripts {
		t.Run(filepath.Base(script), func(t *testing.T) {
			t.Parallel()
			r := &contractRun{T: t, vars: map[string]string{"HIDDEN": contractSecret}}
			r.registry()
			r.bucket()
			params := scriptParams(t)
			params.Dir, params.Files = "", []string{script}
			setup := params.Setup
			params.Setup = func(env *testscript.Env) error { return errors.Join(setup(env), r.install(env, "ViteOciBundle")) }
			testscript.Run(t, params)
		})
	}
}
