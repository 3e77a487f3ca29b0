// Package install installs programs that are published as single files of a GitHub release, such as Terragrunt and sops.
//
// A program is used only if its SHA-256 digest is the one in the release's checksum file.
package install

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// GitHub is the site that publishes the releases.
const GitHub = "https://github.com"

const (
	timeout = 5 * time.Minute
	// maxChecksums and maxProgram limit the downloads, in bytes.
	maxChecksums = 1 << 20
	maxProgram   = 1 << 30
)

// A Program is one executable file of a release.
type Program struct {
	// Name is the name of the installed file, without a suffix for the platform.
	Name string
	// Repository is "OWNER/NAME".
	Repository, Tag string
	// Asset is the executable for this platform, and Checksums the asset that lists its digest, in the format of sha256sum.
	Asset, Checksums string
}

// An Installer downloads each Program once. It is safe for concurrent use.
type Installer struct {
	// Cache keeps the programs between runs.
	Cache cache.Dir

	dir, site string
	client    *http.Client

	// busy allows one installation at a time, and guards installed, which maps each Program to its path.
	busy      *semaphore.Weighted
	installed map[Program]string
}

// NewInstaller returns an Installer that keeps programs below the absolute directory dir, which it creates on demand. site is
// GitHub, or the URL of a mirror that serves OWNER/NAME/releases/download/TAG/ASSET.
func NewInstaller(dir, site string) *Installer {
	return &Installer{dir: dir, site: strings.TrimSuffix(site, "/"), client: &http.Client{Timeout: timeout},
		busy: semaphore.NewWeighted(1), installed: map[Program]string{}}
}

// Install returns the path of the verified program, alone in its directory. A failure leaves no file behind.
func (i *Installer) Install(ctx context.Context, p Program) (string, error) {
	if err := i.busy.Acquire(ctx, 1); err != nil {
		return "", err
	}
	defer i.busy.Release(1)
	if path, ok := i.installed[p]; ok {
		return path, nil
	}
	digest, err := i.publishedDigest(ctx, p)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(i.dir, 0o700); err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(i.dir, p.Name+"-")
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, p.Name+platform.ProgramSuffix)
	entry := p.Asset + "_" + p.Tag
	if !i.Cache.Restore(entry, dir, func() bool { return acceptCached(dir, path, digest) }) {
		if err := i.save(ctx, p, digest, path); err != nil {
			return "", errors.Join(err, os.RemoveAll(dir))
		}
		i.Cache.Save(entry, dir)
	}
	i.installed[p] = path
	return path, nil
}

// publishedDigest downloads the release's checksum file and returns the program's SHA-256 digest from it.
func (i *Installer) publishedDigest(ctx context.Context, p Program) (string, error) {
	var list strings.Builder
	if err := i.download(ctx, p, p.Checksums, &list, maxChecksums); err != nil {
		return "", err
	}
	for line := range strings.Lines(list.String()) {
		if fields := strings.Fields(line); len(fields) == 2 && strings.TrimPrefix(fields[1], "*") == p.Asset {
			return fields[0], nil
		}
	}
	return "", fmt.Errorf("%s of release %s has no checksum for %s", p.Checksums, p.Tag, p.Asset)
}

// acceptCached reports whether a directory from the cache contains only the program at path, with the expected digest. If so, it
// makes the program executable.
func acceptCached(dir, path, digest string) bool {
	entries, _ := os.ReadDir(dir) // an unreadable directory has no entries
	data, err := os.ReadFile(path)
	if err != nil || len(entries) != 1 {
		return false
	}
	if !strings.EqualFold(fmt.Sprintf("%x", sha256.Sum256(data)), digest) {
		return false
	}
	return os.Chmod(path, 0o700) == nil
}

// save downloads the program to path. It makes the file executable only after its digest is verified.
func (i *Installer) save(ctx context.Context, p Program, digest, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	hash := sha256.New()
	if err := errors.Join(i.download(ctx, p, p.Asset, io.MultiWriter(file, hash), maxProgram), file.Close()); err != nil {
		return err
	}
	if got := hex.EncodeToString(hash.Sum(nil)); !strings.EqualFold(got, digest) {
		return fmt.Errorf("%s has the checksum %s, but %s lists %s", p.Asset, got, p.Checksums, digest)
	}
	return os.Chmod(path, 0o700)
}

// download writes an asset of the release to a writer. An asset longer than limit bytes is truncated, and then fails
// verification.
func (i *Installer) download(ctx context.Context, p Program, asset string, to io.Writer, limit int64) error {
	url := strings.Join([]string{i.site, p.Repository, "releases/download", p.Tag, asset}, "/")
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return errors.New("the address of the release site is not a valid URL") // the error would repeat its password
	}
	response, err := i.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", request.URL.Redacted(), response.Status)
	}
	if _, err := io.Copy(to, io.LimitReader(response.Body, limit)); err != nil {
		return fmt.Errorf("GET %s: %w", request.URL.Redacted(), err)
	}
	return nil
}
