// Package download fetches exact versions of Terraform and OpenTofu and verifies their signed checksums, using the
// vendors' libraries hc-install and tofudl.
package download

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/hashicorp/go-version"
	"github.com/hashicorp/hc-install/product"
	"github.com/hashicorp/hc-install/releases"
	"github.com/opentofu/tofudl"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// timeout limits one download of about 30 MB.
const timeout = 5 * time.Minute

// Releases installs from the vendors' release sites, or from mirrors of them.
type Releases struct {
	// Dir is an absolute directory for the programs, created on demand. Anyone who can write to it can run code as the driver.
	Dir string
	// Cache keeps the archives between runs.
	Cache cache.Dir
	// HTTPClient does the requests; nil is a plain client.
	HTTPClient *http.Client
	// Terraform and OpenTofu are optional mirrors of the release sites.
	Terraform TerraformMirror
	OpenTofu  OpenTofuMirror
}

// A TerraformMirror is a site with the layout of the terraform release site.
type TerraformMirror struct {
	URL string
	// PublicKey is the armored key that signs the checksums, "" for the vendor's.
	PublicKey string
}

// An OpenTofuMirror is a site with the layout of the OpenTofu release site.
type OpenTofuMirror struct {
	// APIURL lists the versions; DownloadTemplate is the URL of a file with {{ .Version }} and {{ .Artifact }}.
	APIURL, DownloadTemplate string
	// PublicKey is the armored key that signs the checksums, "" for the vendor's.
	PublicKey string
}

var _ tools.Installer = Releases{}

// Install downloads and verifies one version into a new directory below Dir and returns the program's path. A failed or
// refused download leaves nothing behind.
func (r Releases) Install(ctx context.Context, p tools.Product, version string) (path string, err error) {
	if err := os.MkdirAll(r.Dir, 0o700); err != nil {
		return "", fmt.Errorf("create the directory for tools: %w", err)
	}
	dir, err := os.MkdirTemp(r.Dir, fmt.Sprintf("%s-%s-", p, version))
	if err != nil {
		return "", fmt.Errorf("create the directory for %s: %w", p, err)
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(dir)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var install func(r Releases, ctx context.Context, version, dir string) (string, error)
	var suffix string
	switch p {
	case tools.Terraform:
		install = Releases.terraform
		suffix = ".zip"
	case tools.OpenTofu:
		install = Releases.openTofu
		suffix = ".tar.gz"
	default:
		return "", fmt.Errorf("unknown product %q", p)
	}
	// The client is never nil, because tofudl's default would modify the process-wide transport.
	err = r.Cache.Install(cache.Download{Name: fmt.Sprintf("%s_%s_%s_%s", p, version, runtime.GOOS, runtime.GOARCH), Suffix: suffix,
		Temp: r.Dir, Client: cmp.Or(r.HTTPClient, &http.Client{}), Install: func(client *http.Client) (err error) {
			r.HTTPClient = client
			path, err = install(r, ctx, version, dir)
			return err
		}})
	return path, err
}

func (r Releases) terraform(ctx context.Context, exact, dir string) (string, error) {
	v, err := version.NewVersion(exact)
	if err != nil {
		return "", err
	}
	source := &releases.ExactVersion{
		Product: product.Terraform, Version: v, InstallDir: dir, Timeout: timeout,
		ApiBaseURL: r.Terraform.URL, ArmoredPublicKey: r.Terraform.PublicKey, HTTPClient: r.HTTPClient,
	}
	path, err := source.Install(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		// hc-install 0.10 drops the error of a rejected archive and then looks for the program, so it must not find one
		// from an earlier download.
		return "", errors.New("the archive was refused: its checksum does not match the signed one, or it holds no program")
	}
	return path, err
}

func (r Releases) openTofu(ctx context.Context, exact, dir string) (string, error) {
	// tofudl uses its default for an empty setting.
	downloader, err := tofudl.New(
		tofudl.ConfigHTTPClient(r.HTTPClient),
		tofudl.ConfigAPIURL(r.OpenTofu.APIURL),
		tofudl.ConfigDownloadMirrorURLTemplate(r.OpenTofu.DownloadTemplate),
		tofudl.ConfigGPGKey(r.OpenTofu.PublicKey),
	)
	if err != nil {
		return "", err
	}
	binary, err := downloader.Download(ctx, tofudl.DownloadOptVersion(tofudl.Version(exact)))
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, string(tools.OpenTofu)+platform.ProgramSuffix)
	if err := os.WriteFile(path, binary, 0o700); err != nil {
		return "", err
	}
	return path, nil
}
