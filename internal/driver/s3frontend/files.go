package s3frontend

import (
	"context"
	"crypto/md5" //nolint:gosec // S3 uses MD5 for ETags
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
)

const (
	indexName   = "index.html"
	runtimeName = "runtime-config.json"
)

// A file is one file of the site. Its content stays on disk.
type file struct {
	// Key is its path in the bundle and its key in the bucket.
	Key  string
	Size int64
	// MD5 and SHA256 are hexadecimal hashes of the content.
	MD5, SHA256 string
}

// listFiles returns all files below root, with their sizes and hashes.
func listFiles(ctx context.Context, root *os.Root) (all []file, err error) {
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if entry.IsDir() {
			return nil
		}
		f, err := hashFile(root, name)
		all = append(all, f)
		return err
	})
	return all, err
}

func hashFile(root *os.Root, name string) (file, error) {
	f, err := root.Open(name)
	if err != nil {
		return file{}, err
	}
	defer func() { _ = f.Close() }()
	md5Hash := md5.New()
	sha256Hash := sha256.New()
	size, err := io.Copy(io.MultiWriter(md5Hash, sha256Hash), f)
	return file{Key: name, Size: size, MD5: hex.EncodeToString(md5Hash.Sum(nil)), SHA256: hex.EncodeToString(sha256Hash.Sum(nil))}, err
}

// A stage is a group of files that are uploaded together. The stages are uploaded in order, so that a file arrives after the
// files that it refers to.
type stage int

const (
	stageAssets stage = iota
	stageOthers
	stagePages
	stageIndex
	stageWorkers // after the index, because service workers cache it when they are installed
	stageRuntimeConfig
	stageCount
)

func (f file) stage() stage {
	switch {
	case f.Key == runtimeName:
		return stageRuntimeConfig
	case f.Key == indexName:
		return stageIndex
	case isWorker(f.Key):
		return stageWorkers
	case isPage(f.Key):
		return stagePages
	case strings.HasPrefix(f.Key, "assets/"):
		return stageAssets
	}
	return stageOthers
}

// bytesText formats a size for the log and for plans.
func bytesText(n int64) string {
	switch {
	case n >= 10<<20:
		return fmt.Sprintf("%d MiB", n>>20)
	case n >= 10<<10:
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%d bytes", n)
}
