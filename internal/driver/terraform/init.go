package terraform

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// init initializes the working directory and checks that the state is durable and belongs to this Unit.
func (s *session) init(ctx context.Context) error {
	output, err := s.runInit(ctx)
	if err != nil {
		return err
	}
	if output == "" { // a wrapper may silence the tool, so look for its files too
		if _, err := os.Stat(s.dataDir()); err != nil {
			return s.wrongProgram("init", s.tool.Path+" said nothing and initialized nothing", nil)
		}
	}
	if strings.Contains(output, "OpenTofu has been successfully initialized") {
		s.tool.product = OpenTofu // it may be installed under any name
	}
	s.features = config.ReadFeatures(workingDirectory{os.DirFS(s.dir)}, ".", s.tool.product == OpenTofu)
	if settings, _ := driver.Lookup(s.env, "TF_ENCRYPTION"); settings != "" && s.tool.product == OpenTofu {
		s.features.Encryption = true
	}
	if err := s.detectEarlyVariables(ctx); err != nil {
		return err
	}
	return s.claimState()
}

// runInit runs init with the shared provider cache, and again without it if the lock file rejects a cached package.
func (s *session) runInit(ctx context.Context) (string, error) {
	args := []string{"-input=false", "-no-color"}
	for _, entry := range s.spec.backendConfig() {
		args = append(args, "-backend-config="+entry)
	}
	args = append(args, s.variableFlags("init")...)
	var workspace []string
	if b := s.module.Backend; s.spec.Workspace != "" && (b == nil || !isHCP(b.Type)) {
		workspace = []string{"TF_WORKSPACE="} // init rejects a workspace that does not exist yet; later commands create it
	}
	var output tailBuffer
	init := func(cache []string) error {
		output = tailBuffer{}
		_, err := s.run(ctx, step{name: "init", args: args, env: slices.Concat(workspace, cache), quiet: true, progress: &output})
		return err
	}
	cache := s.driver.providers.of(s.env)
	err := cache.install(ctx, installation{
		dir: s.dir, id: s.tool.Path + " " + s.spec.SourceRevision + " " + s.spec.Path,
		private: filepath.Join(s.unit.TempDir, "provider-links"), init: init,
	})
	if err != nil && cache != nil && ctx.Err() == nil && checksumMismatch.MatchString(output.String()) {
		s.note("The lock file has no checksum for a cached provider, so this Unit downloads its own copy. " +
			"Run `" + string(s.tool.product) + " providers lock` for this platform to use the cache.")
		err = initWithPrivateCache(filepath.Join(s.unit.TempDir, "providers"), nil, init)
	}
	for line := range strings.Lines(output.String()) {
		_, _ = io.WriteString(s.unit.Log, line)
	}
	return output.String(), err
}
