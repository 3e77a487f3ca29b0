package app

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/lease"
)

// OpenEngine builds the engine of one command, with its drivers and Git access, from the settings and the environment. done
// closes the engine and removes its temporary directory.
func OpenEngine(ctx context.Context, s *cli.IO, settings cli.Settings) (_ *engine.Engine, done func() error, err error) {
	parent := tempParent(s)
	sweepWarnings := sweepTemp(parent)
	temp, remove, err := makeTemp(parent)
	if err != nil {
		return nil, nil, err
	}
	if err := driver.CheckAllowed(settings.DriverEnv); err != nil {
		return nil, nil, errors.Join(&operation.UsageError{Message: "driver-env: " + err.Error()}, remove())
	}
	directory, err := s.Getwd()
	if err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	repository := platform.Absolute(directory, cmp.Or(settings.Directory, s.Getenv("GITOPSCTR_REPOSITORY"), directory))
	settings.Terraform = toolPath(directory, settings.Terraform)
	token := cmp.Or(settings.Token.Reveal(), s.Getenv("GITOPSCTR_TOKEN"), s.Getenv("GH_TOKEN"), s.Getenv("GITHUB_TOKEN"))
	templateToken := cmp.Or(settings.TemplateToken.Reveal(), s.Getenv("GITOPSCTR_TEMPLATE_TOKEN"))
	masker := driver.NewMasker(append(driver.SecretsFromEnv(s.Environ), token, templateToken)...)
	applications, images, err := applicationDrivers(s, settings, directory, token, masker)
	if err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	key, err := signingKey(s, settings)
	if err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	installer := install.NewInstaller(filepath.Join(temp, "tools"), cmp.Or(s.Getenv("GITOPSCTR_GITHUB_MIRROR"), install.GitHub))
	installer.Cache = cacheDir(s)
	e, err := engine.Open(ctx, engine.Config{
		Repository: repository,
		Directory:  directory,
		Git: gitstate.Options{
			RemoteName:  settings.Remote,
			Credentials: credentials(s, settings, token),
			ExternalCredentials: transport.Credentials{
				Token: templateToken, TokenURLs: []string{cmp.Or(s.Getenv("GITOPSCTR_TEMPLATE_TOKEN_URL"), tokenScopeOf(s).Below)},
				SSHKeyFile: s.Getenv("GITOPSCTR_TEMPLATE_SSH_KEY"), SSHKeyPassphrase: s.Getenv("GITOPSCTR_TEMPLATE_SSH_KEY_PASSPHRASE"),
			},
			Identity:   identity(s, settings),
			SigningKey: key,
			// Credential helpers may need the forge's token.
			Environ: driver.Environment(s.Environ, "GITHUB_TOKEN", "GH_TOKEN", "GITHUB_ENTERPRISE_TOKEN",
				"GH_ENTERPRISE_TOKEN", "GITEA_TOKEN", "FORGEJO_TOKEN"),
		},
		Job:          settings.Job,
		InstallSops:  sopsInstaller(installer),
		Sink:         settings.Sink,
		Stdin:        s.In,
		OpenForge:    pullRequestForge(s, token),
		Confirm:      settings.Confirm,
		ConfirmPlans: settings.ConfirmPlans,
		Offline:      settings.Offline,
		Warnings:     sweepWarnings,
		Settings: runner.Settings{
			Workspace:         s.Getenv("GITHUB_WORKSPACE"),
			Temp:              temp,
			Drivers:           driver.NewRegistry(append(coreDrivers(s, settings, temp, masker, installer), applications...)...),
			Env:               toolEnvironment(s, settings.DriverEnv),
			WorkflowSecrets:   workflowSecrets(s, repository),
			WorkflowSecretsIn: workflowSecretsIn(s),
			Images:            images,
			PublicLog:         hasPublicLog(s),
			Controller:        controller(s),
			LeaseOwner:        leaseOwner(s).String(),
			LockDir:           os.TempDir(),
			StateDir:          stateDir(s),
			WorkflowRun:       workflowRun(s, token),
			Artifacts:         artifacts(s, token),
			MaxParallel:       settings.MaxParallel,
			Masker:            masker,
		},
	})
	if err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	return e, func() error {
		err := e.Close()
		if failure := remove(); failure != nil && settings.Sink != nil {
			settings.Sink.Event(leftoverWarning(temp, masker.String(failure.Error())))
		}
		return err
	}, nil
}

// workflowSecrets returns the variables that the job's workflow sets from the forge's secrets, or nil outside a workflow.
func workflowSecrets(s *cli.IO, repository string) []string {
	workspace := s.Getenv("GITHUB_WORKSPACE")
	directory, err := filepath.Rel(workspace, repository)
	if workspace == "" || err != nil {
		return nil
	}
	return notify.SecretVariables(workspace, filepath.ToSlash(directory))
}

// workflowSecretsIn returns runner.Settings.WorkflowSecretsIn.
func workflowSecretsIn(s *cli.IO) func(fs.FS) []string {
	if s.Getenv("GITHUB_WORKSPACE") == "" {
		return nil
	}
	return notify.SecretVariablesIn
}

// toolPath resolves the relative path of a tool against dir, if the program is there. A bare name is left to be searched in PATH, and
// any other path to be found in each Unit's directory.
func toolPath(dir, tool string) string {
	if filepath.Base(tool) == tool {
		return tool
	}
	if path := platform.Absolute(dir, tool); platform.IsProgram(path) {
		return path
	}
	return tool
}

// identity returns the author of commits.
func identity(s *cli.IO, settings cli.Settings) gitstate.Identity {
	return gitstate.Identity{
		Name:  cmp.Or(settings.Author.Name, s.Getenv("GITOPSCTR_GIT_AUTHOR_NAME")),
		Email: cmp.Or(settings.Author.Email, s.Getenv("GITOPSCTR_GIT_AUTHOR_EMAIL")),
	}
}

// leaseOwner identifies this process in effect leases.
func leaseOwner(s *cli.IO) lease.Owner {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return lease.Owner{Run: s.Getenv("GITHUB_RUN_ID"), Attempt: s.Getenv("GITHUB_RUN_ATTEMPT"), Host: host, PID: os.Getpid()}
}

// stateDir returns the directory for files that outlive a run, or "".
func stateDir(s *cli.IO) string { return userDir(s, "XDG_STATE_HOME", ".local/state") }

// cacheDir returns the directory for downloads. It is a subdirectory, because old entries are removed from it.
func cacheDir(s *cli.IO) cache.Dir {
	if dir := cmp.Or(s.Getenv("GITOPSCTR_CACHE_DIR"), userDir(s, "XDG_CACHE_HOME", ".cache")); dir != "" {
		return cache.Dir(filepath.Join(dir, "downloads"))
	}
	return ""
}

// userDir returns gitopsctr's subdirectory of the directory that an XDG variable names. Without the variable it uses fallback,
// which is relative to the home directory. It returns "" if there is no home directory either.
func userDir(s *cli.IO, variable, fallback string) string {
	if dir := s.Getenv(variable); filepath.IsAbs(dir) {
		return filepath.Join(dir, "gitopsctr")
	}
	if home := s.Getenv(driver.HomeVariable(s.Environ)); filepath.IsAbs(home) {
		return filepath.Join(home, fallback, "gitopsctr")
	}
	return ""
}

// controller identifies this program in Receipts.
func controller(s *cli.IO) runner.Controller {
	job := currentJob(s)
	c := runner.Controller{Version: cli.Version, Revision: s.Getenv("GITHUB_SHA"), WorkflowURL: job.url}
	c.By = report.Actor{Name: cmp.Or(job.user, s.Getenv("USER"), s.Getenv("LOGNAME")), Run: job.url}.String()
	return c
}
