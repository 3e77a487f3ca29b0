package ociimages

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/attestation"
)

// checkSBOMTool returns an error if SBOMs are enabled and syft is not installed. It runs before the build, which may take long.
func (s *session) checkSBOMTool() error {
	if !s.driver.options.Attestations.SBOM() {
		return nil
	}
	if _, err := driver.LookPath(s.env(), "syft"); err != nil {
		return &driver.Error{Op: "make an SBOM", Detail: err.Error(), Err: err, Fix: installSyftFix}
	}
	return nil
}

const installSyftFix = "install syft (anchore/sbom-action/download-syft in a workflow), or take sbom out of GITOPSCTR_ATTEST_IMAGES"

// createSBOMs makes an SBOM for each platform of the image.
func (a *attester) createSBOMs(ctx context.Context) error {
	targets, err := a.scanTargets()
	if err != nil {
		return err
	}
	for _, target := range targets {
		sbom, err := a.listPackages(ctx, target.source)
		if err != nil {
			return err
		}
		if err := a.add(ctx, "an SBOM", target.digest, attestation.SPDX, sbom); err != nil {
			return err
		}
	}
	return nil
}

// A scanTarget is the image for one platform. source is its location on disk, in syft's notation.
type scanTarget struct{ digest, source string }

// scanTargets returns the image for each platform. It writes each one that is not on disk yet to an OCI layout of its own.
func (a *attester) scanTargets() ([]scanTarget, error) {
	fail := func(err error) ([]scanTarget, error) {
		return nil, &driver.Error{Op: "read the image", Detail: a.access.Redact(err.Error()), Err: err}
	}
	switch {
	case a.image.archive != "":
		return []scanTarget{{a.digest, "docker-archive:" + a.image.archive}}, nil
	case a.image.layoutDir != "" && !a.image.multiple:
		return []scanTarget{{a.digest, "oci-dir:" + a.image.layoutDir}}, nil
	}
	platforms, err := a.image.platforms()
	if err != nil {
		return fail(err)
	}
	var all []scanTarget
	for _, single := range platforms {
		digest, err := single.Digest()
		if err != nil {
			return fail(err)
		}
		dir := a.temp(digest.Hex)
		to, err := layout.Write(dir, empty.Index)
		if err != nil {
			return fail(err)
		}
		if err := to.AppendImage(single); err != nil {
			return fail(err)
		}
		all = append(all, scanTarget{digest.String(), "oci-dir:" + dir})
	}
	return all, nil
}

// listPackages runs syft to produce an SPDX document.
func (a *attester) listPackages(ctx context.Context, source string) (json.RawMessage, error) {
	file := a.temp("sbom.json")
	c := a.command("syft", "syft", "scan", source, "--quiet", "--output", "spdx-json="+file)
	c.Env = slices.Concat(c.Env, []string{"SYFT_CHECK_FOR_APP_UPDATE=false"})
	c.Install = installSyftFix
	if err := c.Run(ctx); err != nil {
		return nil, err
	}
	fail := func(err error) (json.RawMessage, error) {
		return nil, &driver.Error{Op: "read the SBOM of syft", Detail: err.Error(), Err: err}
	}
	sbom, err := os.ReadFile(file)
	if err != nil {
		return fail(err)
	}
	if !json.Valid(sbom) {
		return fail(errors.New("it is not JSON"))
	}
	return sbom, nil
}
