package providercache

import (
	"archive/zip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A lock file has two kinds of checksums. Those of a provider's archives (zh:) cover all platforms. That of its unpacked files (h1:) is
// there only for the platforms on which the user ran init, which often excludes that of the CI job. The tool accepts a cached package
// only by its h1: checksum.
//
// If that checksum is missing, this file keeps the provider's archive between runs in place of its files. A later run verifies the
// archive by its zh: checksum, unpacks it, and adds the h1: checksum to the checkout's lock file, as init does after a download.

const (
	archiveFile   = "package.zip"
	catchInterval = 5 * time.Millisecond
)

// catchArchives runs init with its temporary files below dir, and polls for the archives that it downloads. For each one it
// returns a directory with a hard link named archiveFile. The tool deletes an archive once it is unpacked, and has no option to
// keep it. Errors while polling are ignored, because a missed archive only costs a download in the next run.
func catchArchives(dir string, init func(env ...string) error) (archives []string, err error) {
	temp := filepath.Join(dir, "tmp")
	if err := os.Mkdir(temp, privateDir); err != nil {
		return nil, err
	}
	catch := func() {
		entries, _ := os.ReadDir(temp)
		for _, e := range entries {
			to := filepath.Join(dir, "caught-"+e.Name())
			if !e.Type().IsRegular() || os.Mkdir(to, privateDir) != nil {
				continue
			}
			if os.Link(filepath.Join(temp, e.Name()), filepath.Join(to, archiveFile)) == nil {
				archives = append(archives, to)
			}
		}
	}
	running, stop := context.WithCancel(context.Background())
	var catcher sync.WaitGroup
	catcher.Go(func() {
		for ; running.Err() == nil; time.Sleep(catchInterval) {
			catch()
		}
	})
	err = init("TMPDIR="+temp, "TMP="+temp)
	stop()
	catcher.Wait()
	return archives, err
}

// keepArchive looks for the archive of a package in dirs, which catchArchives returned, and saves it for later runs. It reports whether
// it found the archive.
func (c *Cache) keepArchive(p lockedPackage, dirs []string) bool {
	i := slices.IndexFunc(dirs, func(dir string) bool { return c.verifyArchive(p, dir) })
	if i >= 0 {
		c.kept.Save(p.name+".zip", dirs[i])
	}
	return i >= 0
}

// restoreArchive reports whether an archive of the package was kept and the lock file verifies it. If unpack is set, it also unpacks
// the archive into the cache.
func (c *Cache) restoreArchive(in Installation, p lockedPackage, unpack bool) bool {
	known := slices.ContainsFunc(p.Hashes, func(hash string) bool { return c.archives()[hash] != "" })
	if known && !unpack {
		return true
	}
	dir := filepath.Join(in.Private, "kept-archive")
	defer func() { _ = os.RemoveAll(dir) }()
	return c.kept.Restore(p.name+".zip", dir, func() bool {
		return c.verifyArchive(p, dir) && (!unpack || c.unpack(in, p, filepath.Join(dir, archiveFile)))
	})
}

// unpack unpacks a verified archive into the cache, and reports whether the files there have the checksum of those in the archive.
func (c *Cache) unpack(in Installation, p lockedPackage, archive string) bool {
	var checksums []string
	for packed, unpacked := range c.archives() {
		if slices.Contains(p.Hashes, packed) {
			checksums = append(checksums, unpacked)
		}
	}
	if unzip(archive, p.dir) != nil || !in.verify(p, checksums) {
		_ = os.RemoveAll(p.dir) // if that fails, init rejects the package
		return false
	}
	return true
}

// verifyArchive reports whether the lock file has the checksum of the archive in dir. If so, it records the checksum of its files.
func (c *Cache) verifyArchive(p lockedPackage, dir string) bool {
	file := filepath.Join(dir, archiveFile)
	packed, err := archiveChecksum(file)
	if err != nil || !slices.Contains(p.Hashes, packed) {
		return false
	}
	unpacked, err := dirhash.HashZip(file, dirhash.Hash1)
	if err != nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.checksums[packed] = unpacked
	return true
}

func archiveChecksum(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return fmt.Sprintf("zh:%x", hash.Sum(nil)), errors.Join(err, f.Close())
}

// unzip unpacks an archive into a new directory.
func unzip(file, dir string) error {
	archive, err := zip.OpenReader(file)
	if err != nil {
		return err
	}
	return errors.Join(os.CopyFS(dir, archive), archive.Close())
}

// completeLockFile adds the checksums of unpacked files to the lock file in dir, for each verified archive that it lists.
func (c *Cache) completeLockFile(dir string) error {
	file := filepath.Join(dir, tools.LockFile)
	data, _ := os.ReadFile(file) // a module need not have one
	text := string(data)
	for packed, unpacked := range c.archives() {
		if !strings.Contains(text, unpacked) {
			text = strings.ReplaceAll(text, `"`+packed+`"`, `"`+unpacked+`", "`+packed+`"`)
		}
	}
	if text == string(data) {
		return nil
	}
	if err := os.Remove(file); err != nil { // it may be a link to the file of other modules
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}
