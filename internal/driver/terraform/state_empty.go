package terraform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
)

// The backends gcs and azurerm create a missing state on first access, and s3 does so for a workspace. An identity that may only read
// cannot, so the plan of a new Unit replaces the backend with an empty local one.

// openState initializes the working directory for the Unit's state, or for an empty one in its place. extra holds Terragrunt's arguments.
func (s *session) openState(ctx context.Context, extra ...string) error {
	if s.missingState == nil { // Terragrunt may repeat init
		err := s.initOwnState(ctx, extra)
		// Only a Unit's own setting makes the deployment create a workspace that init rejects.
		unlisted := errors.Is(err, errUnlistedWorkspace) && s.spec.Terraform.Workspace != ""
		mayBeMissing := unlisted || errors.Is(err, errCreationRefused)
		if !s.unit.Mode.New || !mayBeMissing {
			return err
		}
		missing, err := s.cli.confirmMissing(ctx, s.driver, extra, err)
		if err != nil {
			return err
		}
		s.missingState = &missing
		s.cli.note("The state does not exist yet. Initializing again with an empty one.")
	}
	local, extra, err := s.cli.withEmptyState(extra)
	if err != nil {
		return err
	}
	return s.init(ctx, local, extra)
}

// initOwnState runs init with the real backend. If its error has errCreationRefused, that is about the Unit's own state, and neither
// about the default workspace nor about the state of a data source.
func (s *session) initOwnState(ctx context.Context, extra []string) error {
	c := s.cli
	err := s.init(ctx, c, extra)
	switch {
	case c.spec.Terraform.Workspace == "":
		return err
	case errors.Is(err, errCreationRefused): // init ran in the default workspace, whose state the Unit does not need
		c.note("The default workspace has no state. Initializing again in the workspace " + c.spec.Terraform.Workspace + ".")
		own := *c
		own.spec.Terraform.Workspace = "" // runInit then keeps TF_WORKSPACE
		return s.init(ctx, &own, extra)
	case err != nil, !s.unit.Mode.New, c.module.Backend == nil, !backend.CreatesWorkspaces(c.module.Backend.Type):
		return err
	}
	pull := c.pullStateStep()
	pull.stdout = io.Discard
	pull.quiet = true
	if _, err := c.run(ctx, pull); errors.Is(err, errCreationRefused) {
		return err
	}
	return nil // the plan reports any other failure
}

// confirmMissing returns the state that a command has failed to find or create, or an error if that state may exist.
//
// The backends gcs and azurerm create a state only after reading has shown that it is missing. s3 creates every workspace that it does not
// list, and takes a refused listing for an empty one. For s3, the object of the workspace is therefore read as a default workspace.
func (c *cli) confirmMissing(ctx context.Context, d *Driver, extra []string, failure error) (backend.State, error) {
	st, err := backend.Read(c.dataDir(), c.env)
	if err != nil || !backend.CreatesWorkspaces(st.Type) {
		return st, failure
	}
	if st.Type != "s3" || errors.Is(failure, errUnlistedWorkspace) {
		return st, nil
	}
	exists, err := c.s3ObjectWasUsed(ctx, d, extra, st.S3Key())
	switch {
	case err != nil: // without the right to list, S3 refuses to say that an object is missing
		return st, failure
	case exists:
		return st, &driver.Error{Op: "find the state", Detail: fmt.Sprintf("the workspace %s exists, but the backend does not list it", st.Workspace),
			Fix: lacks("the permission s3:ListBucket") + ": grant it for the prefix of the workspaces"}
	}
	return st, nil
}

// s3ObjectWasUsed is stateWasUsed for another key of the module's s3 backend. It leaves the backend uninitialized.
func (c *cli) s3ObjectWasUsed(ctx context.Context, d *Driver, extra []string, key string) (used bool, err error) {
	probe := *c
	probe.unit = c.unit.WithLog(io.Discard).WithoutReport()
	probe.env = append(slices.Clip(c.env), "TF_WORKSPACE=default")
	probe.spec.Terraform.Backend = append(slices.Clip(c.spec.Terraform.Backend), document.Entry[*document.Node]{Name: "key", Value: document.NewString(key)})
	if err := c.forgetBackend(); err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, c.forgetBackend()) }()
	if _, err := probe.runInit(ctx, d, extra); err != nil {
		return false, err
	}
	return probe.stateWasUsed(ctx)
}

const (
	// emptyStateFile sorts after the module's own override files, so that it wins.
	emptyStateFile = "zzzz_gitopsctr_state_override.tf"
	// emptyStateBackend has relative paths, so claimState refuses it in any session that has not asked for it.
	emptyStateBackend = `terraform {
  backend "local" {
    path          = ".terraform/empty/terraform.tfstate"
    workspace_dir = ".terraform/empty"
  }
}
`
)

// backendConfigFlag matches a -backend-config flag and its value in a command line.
var backendConfigFlag = regexp.MustCompile(`(^|\s)("--?backend-config=[^"]*"|'--?backend-config=[^']*'|--?backend-config(=|\s+)("[^"]*"|'[^']*'|\S)*)`)

// withEmptyState overrides the module's backend with an empty local one. It returns the cli and the arguments for its init, which have no
// settings of the real backend.
func (c *cli) withEmptyState(extra []string) (*cli, []string, error) {
	file := filepath.Join(c.dir, emptyStateFile)
	if err := errors.Join(c.forgetBackend(), removeIfExists(file), os.WriteFile(file, []byte(emptyStateBackend), privateFile)); err != nil {
		return nil, nil, &driver.Error{Op: "prepare an empty state", Err: err}
	}
	local := *c
	local.spec.Terraform.Backend = nil
	local.spec.Terraform.BackendFiles = nil
	local.env = slices.Clip(c.env)
	for _, name := range []string{"TF_CLI_ARGS", "TF_CLI_ARGS_init"} {
		if args, set := driver.Lookup(c.env, name); set {
			local.env = append(local.env, name+"="+backendConfigFlag.ReplaceAllString(args, ""))
		}
	}
	return &local, withoutBackendConfig(extra), nil
}

func withoutBackendConfig(args []string) (kept []string) {
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "-backend-config", arg == "--backend-config":
			i++ // its value
		case !backendConfigFlag.MatchString(arg):
			kept = append(kept, arg)
		}
	}
	return kept
}

// forgetBackend removes the metadata in which init has stored the backend, so that the next init migrates no state.
func (c *cli) forgetBackend() error {
	return removeIfExists(filepath.Join(c.dataDir(), "terraform.tfstate"))
}

func removeIfExists(file string) error {
	if err := os.Remove(file); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// closeEmptyState undoes withEmptyState, because other Units may use the same data directory.
func (s *session) closeEmptyState() error {
	if s.missingState == nil {
		return nil
	}
	return errors.Join(s.cli.forgetBackend(), removeIfExists(filepath.Join(s.cli.dir, emptyStateFile)))
}

// ownState returns the Unit's real state, given the one that the working directory selects. If that is the empty state, it adds a warning.
func (s *session) ownState(selected backend.State) (backend.State, error) {
	missing := s.missingState
	if missing == nil {
		return selected, nil
	}
	if selected.Workspace != missing.Workspace {
		return selected, driver.Invalid("/terraform/workspace", "Terragrunt changes the workspace after init, which found no state and may not create one",
			"select the workspace with this field")
	}
	s.warned.add("The Unit has no state yet, so this plan uses an empty state. Its first deployment creates " + missing.Claim(driver.Subject{}).Shown + ".")
	return *missing, nil
}

// initDependency runs the init with which Terragrunt reads the outputs of a dependency during a plan. A state that is missing has no
// outputs, whether or not the identity may create it.
func (c *cli) initDependency(ctx context.Context, d *Driver, extra []string) (string, error) {
	output, err := c.runInit(ctx, d, extra)
	if !errors.Is(err, errCreationRefused) && !errors.Is(err, errUnlistedWorkspace) {
		return output, err
	}
	if _, err := c.confirmMissing(ctx, d, extra, err); err != nil {
		return err.Error(), err
	}
	local, extra, err := c.withEmptyState(extra)
	if err != nil {
		return err.Error(), err
	}
	return local.runInit(ctx, d, extra)
}
