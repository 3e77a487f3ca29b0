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

// listFiles reads every file once.
func listFiles(ctx context.Context, root *os.Root) (all []file, err error) {
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil {
			err = ctx.Err()
		}
		if err != nil || entry.IsDir() {
			return err
		}
		f, err := describe(root, name)
		all = append(all, f)
		return err
	})
	return all, err
}

func describe(root *os.Root, name string) (file, error) {
	f, err := root.Open(name)
	if err != nil {
		return file{}, err
	}
	defer func() { _ = f.Close() }()
	m, s := md5.New(), sha256.New()
	size, err := io.Copy(io.MultiWriter(m, s), f)
	return file{Key: name, Size: size, MD5: hex.EncodeToString(m.Sum(nil)), SHA256: hex.EncodeToString(s.Sum(nil))}, err
}

// A stage is a group of files that are uploaded together. No file refers to a missing one of a later stage.
type stage int

const (
	assets stage = iota
	others
	pages
	index
	workers // they cache the index when they are installed
	runtimeConfig
	stages
)

func (f file) stage() stage {
	switch {
	case f.Key == runtimeName:
		return runtimeConfig
	case f.Key == indexName:
		return index
	case isWorker(f.Key):
		return workers
	case isPage(f.Key):
		return pages
	case strings.HasPrefix(f.Key, "assets/"):
		return assets
	}
	return others
}

func bytesText(n int64) string {
	switch {
	case n >= 10<<20:
		return fmt.Sprintf("%d MiB", n>>20)
	case n >= 10<<10:
		return fmt.Sprintf("%d KiB", n>>10)
	}
	return fmt.Sprintf("%d bytes", n)
}
