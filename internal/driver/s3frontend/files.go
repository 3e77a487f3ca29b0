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
	"path"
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

// A stage is when a file is uploaded: those of one stage at the same time, after all of the stage before.
type stage int

const (
	assets stage = iota
	others
	index
	runtimeConfig
	stages
)

func (f file) stage() stage {
	switch {
	case f.Key == runtimeName:
		return runtimeConfig
	case f.Key == indexName:
		return index
	case strings.HasPrefix(f.Key, "assets/"):
		return assets
	}
	return others
}

// cacheControl returns "" for the default caching. A file's name does not prove that it is immutable.
func (f file) cacheControl() string {
	switch f.stage() {
	case runtimeConfig:
		return "no-store"
	case index:
		return "no-cache"
	}
	if strings.HasSuffix(f.Key, ".html") {
		return "no-cache"
	}
	return ""
}

// contentTypes does not depend on the machine, as the table of the standard library does.
var contentTypes = map[string]string{
	".avif": "image/avif", ".bmp": "image/bmp", ".css": "text/css; charset=utf-8", ".csv": "text/csv; charset=utf-8",
	".eot": "application/vnd.ms-fontobject",
	".gif": "image/gif", ".gz": "application/gzip", ".htm": "text/html", ".html": "text/html", ".ico": "image/x-icon",
	".jpeg": "image/jpeg", ".jpg": "image/jpeg",
	".js": "text/javascript; charset=utf-8", ".json": "application/json", ".jsonld": "application/ld+json", ".map": "application/json",
	".md": "text/markdown; charset=utf-8", ".mjs": "text/javascript; charset=utf-8", ".mp3": "audio/mpeg",
	".mp4": "video/mp4", ".ogg": "audio/ogg",
	".otf": "font/otf", ".pdf": "application/pdf", ".png": "image/png", ".svg": "image/svg+xml", ".ttf": "font/ttf",
	".txt":  "text/plain; charset=utf-8",
	".wasm": "application/wasm", ".wav": "audio/wav", ".webm": "video/webm",
	".webmanifest": "application/manifest+json", ".webp": "image/webp",
	".woff": "font/woff", ".woff2": "font/woff2", ".xml": "application/xml", ".zip": "application/zip",
}

func (f file) contentType() string {
	if t, ok := contentTypes[strings.ToLower(path.Ext(f.Key))]; ok {
		return t
	}
	return "application/octet-stream"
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
