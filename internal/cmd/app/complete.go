//go:build !light

package app

import (
	"cmp"
	"net/url"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/driver/ociimages"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
	"github.com/gitopsctr/gitopsctr/internal/driver/vitebundle"
)

const edition = cli.Complete

// applicationDrivers returns the drivers for images, clusters and sites, and the registry client with which the controller checks
// pinned images. Relative paths of signing keys start at dir.
func applicationDrivers(s *cli.IO, settings cli.Settings, dir, token string, masker *driver.Masker) ([]driver.Driver, runner.Images, error) {
	policy, err := attestations(s, dir)
	if err != nil {
		return nil, nil, err
	}
	env := toolEnvironment(s, settings.DriverEnv)
	logins := registryLogins(s, token)
	registries := registry.Options{Env: env, Logins: logins, Mask: masker}
	images := attestation.Images{Policy: policy, Client: registry.New(registries)}
	return []driver.Driver{helm.New(helm.Options{
		Env:           env,
		Logins:        logins,
		DeleteObjects: s.Getenv("GITOPSCTR_DELETE_OBJECTS") == "true",
		Mask:          masker,
	}), ociimages.New(ociimages.Options{
		Options:      registries,
		PlanBuild:    settings.BuildImages,
		Timeouts:     driver.Timeouts{Grace: grace},
		Attestations: policy,
	}), vitebundle.New(vitebundle.Options{
		Options:      registries,
		PlanBuild:    settings.BuildImages,
		Timeouts:     driver.Timeouts{Grace: grace},
		Attestations: policy,
	}), s3frontend.New(s3frontend.Options{
		Options:     registries,
		EmptyBucket: s.Getenv("GITOPSCTR_EMPTY_BUCKETS") == "true",
	}), manifests.New(manifests.Options{
		Program:       program(),
		Env:           env,
		Logins:        logins,
		DeleteObjects: s.Getenv("GITOPSCTR_DELETE_OBJECTS") == "true",
		Mask:          masker,
	})}, images, nil
}

// renderChart renders a chart and returns true if a driver has started this process for that.
func renderChart() (code int, rendered bool) {
	if len(os.Args) != 2 || os.Args[1] != manifests.RenderArgument {
		return 0, false
	}
	return manifests.RenderChild(os.Stdin, os.Stdout, os.Stderr), true
}

// program returns the path of this executable.
func program() string {
	path, err := os.Executable()
	if err != nil {
		return os.Args[0]
	}
	return path
}

// registryLogins returns the container registry logins that use the job's token. They cover only the registry of the forge that
// issued the token.
func registryLogins(s *cli.IO, token string) []registry.Login {
	const public = "https://github.com"
	server := cmp.Or(s.Getenv("GITHUB_SERVER_URL"), public)
	u, err := url.Parse(cmp.Or(s.Getenv("GITOPSCTR_TOKEN_URL"), server))
	if token == "" || err != nil || u.Scheme != "https" {
		return nil
	}
	// Gitea and Forgejo serve images on their own host, github.com on ghcr.io, and Enterprise Server on containers.HOST.
	hosts := []string{u.Host}
	switch from, err := url.Parse(server); {
	case u.Host == "github.com":
		hosts = []string{"ghcr.io"}
	case err == nil && from.Host == u.Host:
		hosts = append(hosts, "containers."+u.Host)
	}
	var logins []registry.Login
	for _, host := range hosts {
		logins = append(logins, registry.Login{Registry: host, Source: "the job's token",
			Username: cmp.Or(s.Getenv("GITHUB_ACTOR"), "gitopsctr"), Password: token})
	}
	return logins
}
